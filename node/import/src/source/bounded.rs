//! Limits the size of each *piece* of input that is held in memory, such as one account or one response. A whole state
//! can be larger than the memory, so it is streamed to disk.

use std::cell::Cell;
use std::io::{self, Read};

/// Maximum size of the response to one call, and of the text between two accounts or slots of a state, in bytes. It holds the
/// trace of a block that changes about a million slots.
const PIECE_BYTES_MAX: usize = 256 * 1024 * 1024;

/// The number of bytes that have been read for the current piece.
#[derive(Default)]
pub(super) struct Piece(Cell<usize>);

impl Piece {
    /// Starts the next piece, after the last one has been stored.
    pub(super) fn next(&self) {
        self.0.set(0);
    }

    /// Returns a reader that fails once the current piece is too large.
    pub(super) fn limit(&self, input: impl Read) -> impl Read {
        Limited { input, piece: self }
    }
}

struct Limited<'a, R> {
    input: R,
    piece: &'a Piece,
}

impl<R: Read> Read for Limited<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.input.read(buffer)?;
        self.piece.0.update(|bytes| bytes + count);
        if self.piece.0.get() > PIECE_BYTES_MAX {
            let mebibytes = PIECE_BYTES_MAX >> 20;
            return Err(io::Error::other(format!(
                "one account, field or result has more than {mebibytes} MiB"
            )));
        }
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_piece_is_limited_and_their_sum_is_not() {
        let piece = Piece::default();
        let mut input = piece.limit(io::repeat(b' '));
        for _ in 0..2 {
            piece.next();
            io::copy(&mut input.by_ref().take(PIECE_BYTES_MAX as u64), &mut io::sink()).unwrap();
        }
        assert!(input.read(&mut [0]).unwrap_err().to_string().contains("more than 256 MiB"));
    }
}
