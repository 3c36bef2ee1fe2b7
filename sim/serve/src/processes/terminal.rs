//! Pseudo-terminals. Many languages keep a program's output back if it goes to a pipe, and write
//! each line at once if it goes to a terminal.

use std::ffi::OsStr;
use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::OpenOptionsExt as _;

use rustix::fs::OFlags;
use rustix::io::{FdFlags, fcntl_setfd, ioctl_fionbio};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{OptionalActions, Winsize, tcgetattr, tcsetattr, tcsetwinsize};

/// Wide enough that programs do not break their lines.
const SIZE: Winsize = Winsize { ws_row: 50, ws_col: 250, ws_xpixel: 0, ws_ypixel: 0 };

/// Opens a terminal. Returns the end for fencepost, which never blocks, and the end for a program.
pub fn open() -> io::Result<(File, File)> {
    let ours = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY)?;
    fcntl_setfd(&ours, FdFlags::CLOEXEC)?;
    grantpt(&ours)?;
    unlockpt(&ours)?;
    let name = ptsname(&ours, Vec::new())?;
    // Without this flag it could become the terminal of fencepost itself.
    let no_control = i32::try_from(OFlags::NOCTTY.bits()).unwrap_or_default();
    let theirs = OpenOptions::new()
        .read(true)
        .write(true)
        .custom_flags(no_control)
        .open(OsStr::from_bytes(name.as_bytes()))?;
    let mut modes = tcgetattr(&theirs)?;
    modes.make_raw();
    tcsetattr(&theirs, OptionalActions::Now, &modes)?;
    tcsetwinsize(&theirs, SIZE)?;
    ioctl_fionbio(&ours, true)?;
    Ok((File::from(ours), theirs))
}
