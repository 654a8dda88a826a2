//! What JavaScript calls: numbers go in and out one by one, so there are no pointers.

#![allow(unsafe_code, reason = "an export has its own name, which `no_mangle` keeps")]

use std::cell::RefCell;

thread_local! {
    /// The bytes of the saved proof, the genesis document, the pin, what is known, the storage layout and the variable.
    static INPUTS: RefCell<[Vec<u8>; 6]> = const { RefCell::new([const { Vec::new() }; 6]) };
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
    #[cfg_attr(
        not(feature = "v0_5"),
        allow(unused_variables, reason = "only protocol version 3 has contracts")
    )]
    let [saved, genesis, pin, known, layout, path] = INPUTS.take();
    let (pin, known) = (String::from_utf8_lossy(&pin), String::from_utf8_lossy(&known));
    #[cfg(feature = "v0_5")]
    let (layout, path) = (String::from_utf8_lossy(&layout), String::from_utf8_lossy(&path));
    #[cfg(feature = "v0_5")]
    let answer = crate::verify_variable(&saved, &genesis, &pin, &known, &layout, &path);
    #[cfg(not(feature = "v0_5"))]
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
