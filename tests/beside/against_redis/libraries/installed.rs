//! Reads the scripts of the real libraries, in the versions that `sim/drivers` pins.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::output;

const DRIVERS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../sim/drivers");

/// The place of a script in its library.
#[derive(Clone, Copy)]
pub enum Origin {
    /// A class, and the number of scripts before this one among its constants.
    Redisson(&'static str, usize),
    /// A folder of redis-semaphore.
    Semaphore(&'static str),
}

impl Origin {
    /// Installs the library if it is missing.
    pub fn script(self) -> String {
        match self {
            Self::Redisson(class, place) => {
                let class = format!("org/redisson/{class}.class");
                let bytes = output(Command::new("unzip").arg("-p").arg(jar()).arg(&class));
                let script = scripts_in(&bytes).nth(place);
                script.unwrap_or_else(|| panic!("{class} has no script {place}")).to_owned()
            }
            Self::Semaphore(folder) => {
                let file = format!("package/lib/semaphore/{folder}/lua.js");
                let bytes = output(Command::new("tar").arg("-xzOf").arg(tarball()).arg(file));
                let source = String::from_utf8_lossy(&bytes);
                source.split('`').nth(1).expect("the script is a template literal").to_owned()
            }
        }
    }
}

/// A string in a class file is the tag 1, a length of two bytes and the text. Source: the JVM specification, 4.4.7.
fn scripts_in(class: &[u8]) -> impl Iterator<Item = &str> {
    let strings = (0..class.len()).filter_map(|at| {
        let [1, high, low, rest @ ..] = &class[at..] else { return None };
        str::from_utf8(rest.get(..usize::from(u16::from_be_bytes([*high, *low])))?).ok()
    });
    strings.filter(|text| text.contains("redis.call") && !text.contains(char::is_control))
}

fn jar() -> PathBuf {
    let version = version("redisson");
    let mut maven = Command::new("mvn");
    maven.args(["--quiet", "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy"]);
    maven.arg(format!("-Dartifact=org.redisson:redisson:{version}")).arg("-DoutputDirectory=.");
    fetched(&format!("redisson-{version}.jar"), &mut maven)
}

fn tarball() -> PathBuf {
    let version = version("redis-semaphore");
    let mut npm = Command::new("npm");
    npm.arg("pack").arg(format!("redis-semaphore@{version}"));
    fetched(&format!("redis-semaphore-{version}.tgz"), &mut npm)
}

fn fetched(file: &str, fetch: &mut Command) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    if !folder.join(file).exists() {
        output(fetch.current_dir(folder));
    }
    folder.join(file)
}

fn version(driver: &str) -> String {
    let text = fs::read_to_string(format!("{DRIVERS}/{driver}/driver.toml")).expect("is there");
    let version = text.lines().find_map(|line| line.strip_prefix("version = "));
    version.expect("a driver has a version").trim_matches('"').to_owned()
}
