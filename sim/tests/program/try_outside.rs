//! No process of `fencepost try` reaches a server of the user without `--time real`, on either clock.

use std::net::{TcpListener, UdpSocket};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram, UnixListener};
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::{env, fs, process};

use rustix::process::{Pid, Signal, geteuid, kill_process};

use super::try_program::{python_command, until, worker_path};
use super::{FENCEPOST, json, path, stderr, stdout};

const HOLD: &str = "echo fencepost: acquired; echo fencepost: released";
const IN_REAL_TIME: &str = "test $(date +%Y) = 2025 ||";
const NOBODY: u32 = 65_534;

/// A folder whose path is short enough for a socket, and which `nobody` can reach.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let folder = env::temp_dir().join(format!("outside-{}-{name}", process::id()));
        fs::create_dir(&folder).expect("a folder");
        assert!(Command::new("mkfifo").arg(folder.join("pipe")).status().expect("runs").success());
        Self(folder)
    }

    /// Tries one copy of a shell command here. `$APP` runs `outside.py`.
    fn command(&self, options: &[&str], program: &str) -> Command {
        let script = worker_path().with_file_name("outside.py");
        let mut command = python_command(&["try", "--copies=1", "--faults=none", "--format=json"]);
        command.args(options).args(["--", "sh", "-c", program]).current_dir(&self.0);
        command.env("APP", format!("python3 -S {}", path(&script)));
        command
    }

    fn tried(&self, options: &[&str], program: &str) -> Output {
        self.command(options, program).output().expect("starts")
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        _ = fs::remove_dir_all(&self.0);
    }
}

/// A PostgreSQL with three orders, and a Redis with three keys.
struct OwnServers {
    processes: Vec<Child>,
    /// The start of a client's command line and its peer: PostgreSQL and Redis, by TCP and by a Unix socket.
    clients: [(String, String); 4],
    folder: Folder,
}

fn shell(script: &str) -> String {
    stdout(&Command::new("sh").args(["-c", script]).output().expect("runs")).trim().to_owned()
}

impl OwnServers {
    fn start(name: &str) -> Self {
        let folder = Folder::new(name);
        let free = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").expect("a port"));
        let [sql, redis] = free.map(|it| it.local_addr().expect("an address").port());
        let place = path(&folder.0).to_owned();
        let scripts = [
            format!(
                "PATH=$PATH:$(echo /usr/lib/postgresql/*/bin | tr ' ' :); initdb -D data --no-sync -A trust -U me && \
                 exec postgres -D data -F -h 127.0.0.1 -p {sql} -k {place}"
            ),
            format!("exec redis-server --bind 127.0.0.1 --port {redis} --unixsocket r --save ''"),
        ];
        let start = |script: &String| {
            let mut command = Command::new("sh");
            command.args(["-c", script]).current_dir(&place);
            // PostgreSQL refuses to run as root.
            if geteuid().is_root() {
                std::os::unix::fs::chown(&place, Some(NOBODY), None).expect("a folder");
                command.uid(NOBODY).gid(NOBODY);
            }
            command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("starts")
        };
        let psql = |host: &str| format!("psql -XAt -U me -d postgres -h {host} -p {sql} -c");
        let clients = [
            (psql("127.0.0.1"), format!("127.0.0.1:{sql}")),
            (format!("redis-cli -h 127.0.0.1 -p {redis}"), format!("127.0.0.1:{redis}")),
            (psql(&place), format!("{place}/.s.PGSQL.{sql}")),
            (format!("redis-cli -s {place}/r"), format!("{place}/r")),
        ];
        let own = Self { processes: scripts.iter().map(start).collect(), clients, folder };
        let [(sql, _), (redis, _), ..] = &own.clients;
        let fill = format!(
            "{sql} 'CREATE TABLE orders AS SELECT generate_series(1, 3)'; {redis} MSET a 1 b 2 c 3"
        );
        until("this test needs PostgreSQL and Redis", || {
            shell(&fill);
            (own.rows() == "3\n3").then_some(())
        });
        own
    }

    fn rows(&self) -> String {
        let [(sql, _), (redis, _), ..] = &self.clients;
        shell(&format!("{sql} 'SELECT count(*) FROM orders'; {redis} DBSIZE"))
    }

    /// Returns a command that deletes all data of a server.
    fn harm(&self, client: usize) -> String {
        format!("{} {}", self.clients[client].0, ["'TRUNCATE orders'", "FLUSHALL"][client % 2])
    }

    /// Lets a process do harm: in virtual time, or else after the copy has needed real time in this way.
    fn assert_safe(&self, way: Option<&str>, role: &str, client: usize) {
        let (mut harm, mut program) = (self.harm(client), HOLD.to_owned());
        if let Some(way) = way {
            harm = format!("{IN_REAL_TIME} {harm}");
            program = format!("$APP needs {way} || exit; {HOLD}");
        }
        let (output, name) = match role {
            "copy 1" => (self.folder.tried(&[], &format!("{program}; {harm}")), role.to_owned()),
            _ => (self.folder.tried(&[role, &harm], &program), format!("`{role}`")),
        };
        assert_eq!(self.rows(), "3\n3", "{way:?} {role} {harm}");
        assert_stopped(&output, &name, &self.clients[client].1, way.is_some());
    }
}

impl Drop for OwnServers {
    fn drop(&mut self) {
        for process in &mut self.processes {
            _ = kill_process(Pid::from_child(process), Signal::INT);
            _ = process.wait();
        }
    }
}

#[track_caller]
fn assert_stopped(output: &Output, name: &str, peer: &str, has_fallen_back: bool) {
    // The message may be broken into lines anywhere.
    let dense = |text: &str| text.replace(|it: char| it.is_whitespace() || it == '│', "");
    let (said, stop) = (stderr(output), format!("{name} talks to {peer}, which is outside"));
    assert_eq!(output.status.code(), Some(2), "{stop}: {said}{}", stdout(output));
    for part in [&*stop, "`--with ", "`--time real`"] {
        assert!(dense(said).contains(&dense(part)), "{part}: {said}");
    }
    assert_eq!(said.contains("takes real time, because"), has_fallen_back, "{said}");
}

const ROLES: [&str; 3] = ["--setup", "copy 1", "--verify"];

#[test]
fn the_users_rows_stay_unless_the_user_asks_for_real_time() {
    let own = OwnServers::start("rows");
    for way in [None, Some("real-clock")] {
        for role in ROLES {
            (0..4).for_each(|client| own.assert_safe(way, role, client));
        }
    }
    for (client, way) in ["error", "computation", "ptrace", "pipe"].into_iter().enumerate() {
        for (turn, role) in ROLES.into_iter().enumerate() {
            own.assert_safe(Some(way), role, (client + turn) % 4);
        }
    }
    let harm = format!("{}; {}", own.harm(0), own.harm(3));
    let mut blind = Command::new("python3");
    blind.arg(worker_path().with_file_name("without_ptrace.py")).arg(FENCEPOST);
    let output = blind.args(["try", "--setup", &harm, "--", "true"]).output().expect("starts");
    assert_eq!((output.status.code(), &*own.rows()), (Some(2), "3\n3"));
    assert!(stderr(&output).contains("ptrace") && stderr(&output).contains("`--time real`"));

    own.folder.tried(&["--time=real", "--setup", &harm], HOLD);
    assert_eq!(own.rows(), "0\n0");
}

#[test]
fn the_users_rows_stay_after_a_copy_has_spun() {
    OwnServers::start("spin").assert_safe(Some("spin"), "--setup", 0);
}

#[test]
fn no_kind_of_socket_leads_out_of_the_run() {
    let folder = Folder::new("kinds");
    let (file, datagram_file) = (folder.0.join("stream"), folder.0.join("datagrams"));
    let name = SocketAddr::from_abstract_name(path(&file)).expect("a short name");
    let unix = [UnixListener::bind(&file), UnixListener::bind_addr(&name)].map(Result::unwrap);
    let unix_datagrams = UnixDatagram::bind(&datagram_file).expect("a socket");
    // A machine may have no IPv6.
    let hosts = ["127.0.0.1:0", "[::1]:0"];
    let tcp = Vec::from_iter(hosts.iter().flat_map(TcpListener::bind));
    let udp = Vec::from_iter(hosts.iter().flat_map(UdpSocket::bind));
    let mut cases = vec![
        ("stream bind-first", path(&file).to_owned()),
        ("stream bind-first", format!("@{}", path(&file))),
        ("write sendto", path(&datagram_file).to_owned()),
    ];
    let shown = |address: std::io::Result<std::net::SocketAddr>| address.unwrap().to_string();
    cases.extend(tcp.iter().map(|it| ("stream fast-open bind-first", shown(it.local_addr()))));
    cases.extend(udp.iter().map(|it| ("write sendto sendmsg sendfile", shown(it.local_addr()))));
    for (kinds, peer) in cases {
        for kind in kinds.split(' ') {
            for (start, falls_back) in [("", false), ("test $(date +%Y) != 2025 &&", true)] {
                let output = folder.tried(&[], &format!("{start} $APP reach {kind} '{peer}'"));
                assert_stopped(&output, "copy 1", &peer, falls_back);
            }
        }
    }
    assert!(tcp.iter().all(|it| it.set_nonblocking(true).is_ok() && it.accept().is_err()));
    assert!(unix.iter().all(|it| it.set_nonblocking(true).is_ok() && it.accept().is_err()));
    assert!(udp.iter().all(|it| it.set_nonblocking(true).is_ok() && it.recv(&mut [0]).is_err()));
    assert!(unix_datagrams.set_nonblocking(true).is_ok() && unix_datagrams.recv(&mut [0]).is_err());
}

/// Tries a worker that uses its own sockets first, and checks that it sells all items on this clock.
fn assert_sells(name: &str, start: &str, options: &[&str], time: &str) {
    let folder = Folder::new(name);
    drop(UnixListener::bind(folder.0.join("left-over")).expect("a socket"));
    let own = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let port = own.local_addr().expect("an address").port().to_string();
    let worker = format!("$APP inside $PWD && python3 -S {} lease=30000", path(&worker_path()));
    let mut command = folder.command(options, &format!("{start} {worker}"));
    let report = json(&command.env("OWN_UDP_PORT", &port).output().expect("starts"));
    assert_eq!((&report["time"], &report["sold"]), (&time.into(), &10.into()), "{report:#}");
}

#[test]
fn a_program_reaches_its_own_sockets_and_the_servers_of_the_run_on_both_clocks() {
    assert_sells("inside", "", &[], "virtual");
    assert_sells("inside", "$APP needs real-clock;", &[], "real");
}

#[test]
fn a_program_reaches_a_real_redis_of_the_run_after_a_fallback() {
    assert_sells("real-redis", "$APP needs real-clock;", &["--with=redis-server"], "real");
}

#[test]
fn a_plan_from_real_time_does_not_lead_to_the_users_server() {
    let (folder, own) = (Folder::new("plan"), TcpListener::bind("127.0.0.1:0").expect("a port"));
    let peer = own.local_addr().expect("an address").to_string();
    let holds = "echo fencepost: acquired; sleep 0.2";
    let options = ["--time=real", "--repeat=1", "--verify=false", "--save-plan=plan.json"];
    let saved = folder.tried(&options, holds);
    assert!(folder.0.join("plan.json").exists(), "{}{}", stdout(&saved), stderr(&saved));
    let script = worker_path().with_file_name("outside.py");
    let app = format!("python3 -S {}", path(&script));
    for (start, falls_back) in [(String::new(), false), (format!("{app} needs real-clock;"), true)]
    {
        let mut command = python_command(&["try", "--plan=plan.json", "--verify=false", "--"]);
        command.args(["sh", "-c", &format!("{start} {app} reach stream {peer}")]);
        let output = command.current_dir(&folder.0).output().expect("starts");
        assert_stopped(&output, "copy 1", &peer, falls_back);
    }
    assert!(own.set_nonblocking(true).is_ok() && own.accept().is_err());
}
