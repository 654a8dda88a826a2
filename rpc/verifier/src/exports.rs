//! What JavaScript calls: numbers go in and out one by one, so there are no pointers.

#![allow(unsafe_code, reason = "an export has its own name, which `no_mangle` keeps")]

use std::cell::RefCell;

thread_local! {
    /// The bytes of the saved proof, the genesis document, the pin, and what is known.
    static INPUTS: RefCell<[Vec<u8>; 4]> = const { RefCell::new([const { Vec::new() }; 4]) };
    static ANSWER: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Appends a byte to an input, by its place among them.
#[unsafe(no_mangle)]
extern "C" fn put(input: u32, byte: u32) {
    INPUTS.with_borrow_mut(|inputs| {
        if let Some(input) = inputs.get_mut(input as usize) {
            input.push(byte.to_le_bytes()[0]);
        }
    });
}

/// Verifies what was put, and forgets it. Gives the length of the answer in bytes.
#[unsafe(no_mangle)]
extern "C" fn verify() -> u32 {
    let [saved, genesis, pin, known] = INPUTS.take();
    let (pin, known) = (String::from_utf8_lossy(&pin), String::from_utf8_lossy(&known));
    let answer = crate::verify_trusting(&saved, &genesis, &pin, &known);
    let length = answer.len() as u32;
    ANSWER.set(answer);
    length
}

/// A byte of the answer; 0 behind its end.
#[unsafe(no_mangle)]
extern "C" fn take(index: u32) -> u32 {
    ANSWER.with_borrow(|answer| answer.as_bytes().get(index as usize).copied().unwrap_or(0).into())
}
