//! The memory that the supervisor shares with its programs.
//!
//! It is a segment of System V, because a process attaches one with a single call and needs no descriptor.

use std::ptr::{self, NonNull};
use std::sync::atomic::AtomicI64;

/// Readings of the monotonic clock, in nanoseconds. `end` is the first one that a thread may not take.
#[repr(C)]
pub struct Readings {
    pub next: AtomicI64,
    pub end: AtomicI64,
    pub wall_minus_monotonic: AtomicI64,
}

pub struct Page {
    pub id: i32,
    readings: NonNull<Readings>,
}

#[allow(unsafe_code)]
impl Page {
    /// `None` if the system has no such memory.
    pub fn new() -> Option<Self> {
        // SAFETY: the calls touch no memory of this process. The kernel chooses a free address. nix has none of them.
        let (id, address) = unsafe {
            let id = libc::shmget(libc::IPC_PRIVATE, size_of::<Readings>(), 0o600);
            let address = libc::shmat(id, ptr::null(), 0);
            // Linux keeps the segment until its last process ends, and lets further ones attach it.
            libc::shmctl(id, libc::IPC_RMID, ptr::null_mut());
            (id, address)
        };
        let readings = NonNull::new(address.cast()).filter(|_| address as isize != -1)?;
        Some(Self { id, readings })
    }

    pub const fn readings(&self) -> &Readings {
        // SAFETY: the segment stays attached as long as `self` lives, and any bytes are valid atomic numbers.
        unsafe { self.readings.as_ref() }
    }

    /// Lets one more user attach it. Its creator keeps that right.
    pub fn share_with(&self, user: u32) {
        // SAFETY: the structure has only numbers, and the kernel writes to nothing else.
        unsafe {
            let mut segment: libc::shmid_ds = std::mem::zeroed();
            if libc::shmctl(self.id, libc::IPC_STAT, &raw mut segment) == 0 {
                segment.shm_perm.uid = user;
                libc::shmctl(self.id, libc::IPC_SET, &raw mut segment);
            }
        }
    }
}

impl Drop for Page {
    #[allow(unsafe_code)]
    fn drop(&mut self) {
        // SAFETY: no reference into the segment outlives `self`.
        unsafe { libc::shmdt(self.readings.as_ptr().cast()) };
    }
}
