//! Random bytes from the program's seeded stream.

use rand_chacha::rand_core::RngCore;

use super::io::buffers;
use super::{Call, Outcome, Run, Step};
use crate::linux::Supervisor;

/// One call gives no more bytes than this. The kernel may also give fewer than were asked for.
const MOST_BYTES: u64 = 32 << 20;
/// The form of a random UUID: `x` is any digit, and `y` is 8, 9, a or b (RFC 9562).
const UUID: &[u8] = b"xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx\n";

impl Supervisor {
    /// Returns the number of bytes that it has written.
    pub(in crate::linux) fn fill(&mut self, call: &Call, address: u64, length: u64) -> Option<i64> {
        let mut bytes = vec![0; length.min(MOST_BYTES) as usize];
        self.programs[call.program.0].random.fill_bytes(&mut bytes);
        call.tracee.write(address, &bytes)?;
        Some(bytes.len() as i64)
    }

    pub(super) fn read_random(&mut self, call: &Call) -> Option<Step> {
        let mut filled = 0;
        for (address, length) in buffers(call, 0)? {
            filled += self.fill(call, address, length)?;
            if length > MOST_BYTES {
                break;
            }
        }
        Some(Step::Answer(filled))
    }

    /// The kernel keeps the position in the file, and the supervisor replaces the digits.
    pub(super) fn read_uuid(call: &Call) -> Step {
        let info = format!("fdinfo/{}", call.arguments[0] as i32);
        let position = call.tracee.proc_number(&info, "pos:", 10).unwrap_or(0) as usize;
        Run::of(call).then(move |it, call, result| {
            let random = &mut it.programs[call.program.0].random;
            let mut text = UUID.iter().skip(position).take(result.max(0) as usize).map(|&place| {
                let digits: &[u8] = match place {
                    b'x' => b"0123456789abcdef",
                    b'y' => b"89ab",
                    _ => return place,
                };
                digits[random.next_u32() as usize % digits.len()]
            });
            for (address, length) in buffers(call, 0).unwrap_or_default() {
                call.tracee
                    .write(address, &text.by_ref().take(length as usize).collect::<Vec<_>>());
            }
            Outcome::Return(result)
        })
    }
}
