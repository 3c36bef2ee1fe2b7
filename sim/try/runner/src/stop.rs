//! The stream through which the user ends a trial.

use std::os::unix::net::UnixStream;

use rustix::net::{RecvFlags, recv};

/// Returns whether the user has ended the trial: `stop` has data, or its other end is closed.
pub fn is_stopped(stop: &UnixStream) -> bool {
    recv(stop, &mut [0_u8], RecvFlags::PEEK | RecvFlags::DONTWAIT).is_ok()
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;

    #[test]
    fn a_look_at_the_stream_leaves_its_data() {
        let (stop, mut user) = UnixStream::pair().unwrap();
        assert!(!is_stopped(&stop));
        user.write_all(b"!").unwrap();
        assert!(is_stopped(&stop) && is_stopped(&stop));
        let (stop, _) = UnixStream::pair().unwrap();
        assert!(is_stopped(&stop), "the other end is closed");
    }
}
