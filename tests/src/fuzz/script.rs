//! Bytes as a source of decisions: the fuzzer's input, read from front to back.

/// Reads decisions from a fuzz input. After the end of the input, every decision is zero.
#[derive(Clone, Debug)]
pub(super) struct Script<'a> {
    rest: &'a [u8],
}

impl<'a> Script<'a> {
    pub(super) const fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    /// Returns whether the whole input has been read.
    pub(super) const fn is_empty(&self) -> bool {
        self.rest.is_empty()
    }

    /// Reads the next byte, or 0 after the end of the input.
    pub(super) fn byte(&mut self) -> u8 {
        let (first, rest) = self.rest.split_first().map_or((0, self.rest), |(first, rest)| (*first, rest));
        self.rest = rest;
        first
    }

    /// Reads a number below `bound`, which must be at least 1. Consumes one byte, or two if `bound`
    /// exceeds 256.
    pub(super) fn below(&mut self, bound: usize) -> usize {
        let mut number = usize::from(self.byte());
        if bound > 256 {
            number = number << 8 | usize::from(self.byte());
        }
        number % bound
    }

    /// Picks one of the last `window` elements of a slice, or `None` if it is empty. A zero byte picks the
    /// last.
    pub(super) fn recent<'b, T>(&mut self, of: &'b [T], window: usize) -> Option<&'b T> {
        let back = self.below(of.len().clamp(1, window));
        of.get(of.len().checked_sub(1 + back)?)
    }

    /// Reads the next `count` bytes, or fewer if the input ends first.
    pub(super) fn take(&mut self, count: usize) -> &'a [u8] {
        let (taken, rest) = self.rest.split_at(count.min(self.rest.len()));
        self.rest = rest;
        taken
    }

    /// Reads all remaining bytes.
    pub(super) fn rest(&mut self) -> &'a [u8] {
        std::mem::take(&mut self.rest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decisions_follow_the_bytes_and_end_with_zeros() {
        let mut script = Script::new(&[7, 1, 2, 9]);
        assert_eq!((script.byte(), script.below(300)), (7, 258));
        assert_eq!(script.recent(&[10, 11, 12], 2), Some(&11));
        assert!(script.is_empty());
        assert_eq!((script.byte(), script.take(3)), (0, &[][..]));
        assert_eq!(script.recent::<u8>(&[], 4), None);
    }
}
