//! `fencepost serve`.

use std::io::{self, BufRead, BufReader, Write as _};
use std::os::unix::net::UnixStream;

use fencepost::scenario::{Backend, Deployment, Version};
use fencepost::serve::{self, Serving, Settings};
use miette::{IntoDiagnostic as _, Report, WrapErr as _, miette};
use signal_hook::consts::{SIGINT, SIGTERM};

use super::{Ending, Failed, ServeArguments, output, source};

/// Returns the names of the backends that can be served.
pub fn backends() -> String {
    let served = Backend::list().iter().filter(|it| it.is_served());
    served.map(Backend::as_str).collect::<Vec<_>>().join(", ")
}

pub fn read_backend(name: &str) -> Result<Backend, String> {
    let backend = Backend::named(name).filter(Backend::is_served);
    backend.ok_or_else(|| format!("expected one of: {}", backends()))
}

/// Reads the value of `--release`.
pub fn read_release(name: &str, backend: &Backend) -> Result<Version, Report> {
    let versions = backend.versions();
    Version::named(name).filter(|version| versions.contains(version)).ok_or_else(|| {
        let names: Vec<&str> = versions.iter().map(|version| version.as_str()).collect();
        let (backend, names) = (backend.as_str(), names.join(", "));
        miette!("--release: `{backend}` has no release `{name}`; expected one of: {names}")
    })
}

pub fn main(arguments: &ServeArguments) -> Result<Ending, Failed> {
    let (mut settings, mut deployment) = settings(arguments)?;
    if let Some(name) = &arguments.release {
        deployment.version = Some(read_release(name, &settings.backend)?);
    }
    settings.listen = arguments.listen;
    settings.control = arguments.control;
    let stop = stop_signal().into_diagnostic().wrap_err("cannot listen for Ctrl-C")?;
    let mut serving = Serving::bind(settings, stop).into_diagnostic()?;
    serving.deploy(deployment);
    if let Some(program) = &arguments.with {
        let fencepost = std::env::current_exe().into_diagnostic()?;
        serving.use_real(program.clone(), fencepost).into_diagnostic()?;
    }
    output::to_stdout(|out| print(out, &serving))?;
    let console = listen_on_standard_input().into_diagnostic()?;
    serving.add_console(console).into_diagnostic()?;
    serving
        .run(&mut |line| {
            // Standard output may be closed.
            let _ = writeln!(io::stdout(), "{line}");
        })
        .into_diagnostic()?;
    Ok(Ending::AsExpected)
}

/// Returns the settings of the scenario, or the defaults of the backend without one.
fn settings(arguments: &ServeArguments) -> Result<(Settings, Deployment), Report> {
    let Some(path) = &arguments.scenario else {
        let settings = Settings::new(arguments.backend.clone());
        let seed = arguments.seed.unwrap_or(settings.seed);
        return Ok((Settings { seed, ..settings }, Deployment::default()));
    };
    let (name, text) = source::text(path)?;
    let scenario = serve::read_scenario(&name, &text).map_err(Report::from)?;
    output::warn(&scenario);
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let asked = arguments.backend.as_str();
    let has = scenario.backend.as_ref().map(Backend::as_str);
    let served = Settings::of(&scenario, seed).filter(|_| has == Some(asked));
    let (settings, left_out) = served.ok_or_else(|| {
        let has = has.map_or_else(|| "no backend".to_owned(), |has| format!("the backend `{has}`"));
        miette!("{} has {has}, but the command names `{asked}`", path.display())
    })?;
    for fault in &left_out {
        eprintln!("left out, because `fencepost serve` has no buyers and no shop: {fault}");
    }
    Ok((settings, scenario.deployment))
}

fn print(out: &mut output::Out<'_>, serving: &Serving) -> io::Result<()> {
    for (name, address) in serving.places() {
        writeln!(out, "{name} {address}")?;
    }
    if let Some(address) = serving.control_address() {
        writeln!(out, "control {address}")?;
    }
    Ok(())
}

/// Returns a stream that becomes readable at SIGINT or SIGTERM.
pub fn stop_signal() -> io::Result<UnixStream> {
    let (ours, theirs) = UnixStream::pair()?;
    for signal in [SIGINT, SIGTERM] {
        signal_hook::low_level::pipe::register(signal, theirs.try_clone()?)?;
    }
    Ok(ours)
}

/// Returns a console that reads standard input and answers on standard output.
#[expect(
    clippy::disallowed_methods,
    reason = "standard input may be a file, which no poll waits for: a thread of its own reads it"
)]
fn listen_on_standard_input() -> io::Result<UnixStream> {
    let (ours, mut theirs) = UnixStream::pair()?;
    std::thread::spawn(move || -> io::Result<()> {
        let mut answers = BufReader::new(theirs.try_clone()?);
        for line in io::stdin().lock().lines() {
            let line = line?;
            if line.trim().is_empty() {
                continue;
            }
            writeln!(theirs, "{line}")?;
            let mut answer = String::new();
            if answers.read_line(&mut answer)? == 0 {
                break;
            }
            write!(io::stdout(), "{answer}")?;
        }
        Ok(())
    });
    Ok(ours)
}
