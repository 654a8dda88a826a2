//! The parts of Solidity's storage layout and call encoding that the system contracts of protocol version 4 need.

use crate::ids::Word;

/// Returns the first slot of a key's value in the mapping at slot `mapping`.
pub fn mapped(mapping: u128, key: impl Into<Word>) -> Word {
    Word::keccak([key.into().0, Word::from(mapping).0].as_flattened())
}

/// Returns the slot of an element of the dynamic array whose length is at slot `array`.
pub(crate) fn element(array: Word, index: u64) -> Word {
    offset(Word::keccak(&array.0), index)
}

/// Returns the slot that lies `distance` slots after another.
pub(crate) fn offset(mut slot: Word, distance: u64) -> Word {
    let mut carry = u128::from(distance);
    for byte in slot.0.iter_mut().rev() {
        carry += u128::from(*byte);
        *byte = carry as u8;
        carry >>= 8;
    }
    slot
}

/// Returns a packed number of at most 16 bytes. As in the compiler's storage layouts, `offset` counts from the lowest byte.
pub(crate) fn packed(word: Word, offset: usize, bytes: usize) -> u128 {
    let end = word.0.len() - offset;
    word.0[end - bytes..end].iter().fold(0, |number, byte| number << 8 | u128::from(*byte))
}

/// Returns the four bytes that select the function or error with a signature such as `transfer(address,uint256)`.
#[must_use]
pub fn selector(signature: &str) -> [u8; 4] {
    let [a, b, c, d, ..] = Word::keccak(signature.as_bytes()).0;
    [a, b, c, d]
}

/// Encodes a call whose arguments are single words. `tail` is a further, last argument of the type `bytes` or `string`.
#[must_use]
pub fn encode_call(signature: &str, words: &[Word], tail: Option<&[u8]>) -> Vec<u8> {
    let mut arguments: Vec<u8> = words.iter().flat_map(|word| word.0).collect();
    if let Some(tail) = tail {
        arguments.extend(Word::from(arguments.len() as u128 + 32).0);
        arguments.extend(Word::from(tail.len() as u128).0);
        arguments.extend(tail);
        arguments.resize(arguments.len().next_multiple_of(32), 0);
    }
    [&selector(signature)[..], &arguments].concat()
}

/// Reads the arguments that [`encode_call`] has encoded, in order. It does not check their padding or the tail's offset, so
/// encode the result again and compare it with the input.
#[derive(Debug)]
pub struct Arguments<'a>(&'a [u8]);

impl<'a> Arguments<'a> {
    /// Creates a reader of a call's input after its selector, or of a log's data.
    #[must_use]
    pub const fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// Returns the next word, or `None` at the end.
    pub fn word(&mut self) -> Option<Word> {
        let (word, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(Word(*word))
    }

    /// Returns the next word as a number, or `None` if it does not fit.
    pub fn number<T: TryFrom<u128>>(&mut self) -> Option<T> {
        self.word()?.to_u128()?.try_into().ok()
    }

    /// Returns the last argument, which has the type `bytes` or `string`.
    pub fn tail(&mut self) -> Option<&'a [u8]> {
        self.word()?;
        let length = self.number::<usize>()?;
        self.0.get(..length)
    }
}

#[test]
fn an_offset_carries_and_wraps() {
    assert_eq!(offset(Word::from(0x1ff), 0x102), Word::from(0x301));
    assert_eq!(offset(Word([0xff; 32]), 3), Word::from(2));
}
