//! The functions that the WebAssembly module exports to JavaScript. Bytes are passed one at a time, so no
//! pointers cross the boundary.

#![allow(unsafe_code, reason = "an export has its own name, which `no_mangle` keeps")]

use std::cell::RefCell;

thread_local! {
    /// The input buffers, in the order of the arguments of [`crate::verify`] and the fields of [`crate::Wanted`].
    static INPUTS: RefCell<[Vec<u8>; 7]> = const { RefCell::new([const { Vec::new() }; 7]) };
    static ANSWER: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Appends a byte to the input buffer with the index `input`.
#[unsafe(no_mangle)]
extern "C" fn put(input: u32, byte: u32) {
    INPUTS.with_borrow_mut(|inputs| {
        if let Some(input) = inputs.get_mut(input as usize) {
            input.push(byte.to_le_bytes()[0]);
        }
    });
}

/// Verifies the buffered inputs and clears them. Returns the length of the JSON result in bytes.
#[unsafe(no_mangle)]
extern "C" fn verify() -> u32 {
    // `saved` is the proof file, `pin` is a trusted checkpoint, and `known` has the validator sets from an earlier result.
    // `layout` and `path` select a Solidity variable, and `assets` has the proofs that give amounts their symbols.
    let [saved, genesis, texts @ ..] = INPUTS.take();
    let [pin, known, layout, path, assets] = texts.each_ref().map(|bytes| String::from_utf8_lossy(bytes));
    let wanted = crate::Wanted { layout: &layout, path: &path, assets: &assets };
    let answer = crate::verify(&saved, &genesis, &pin, &known, wanted);
    let length = answer.len() as u32;
    ANSWER.set(answer);
    length
}

/// Returns the byte of the result at `index`, or 0 beyond its end.
#[unsafe(no_mangle)]
extern "C" fn take(index: u32) -> u32 {
    ANSWER.with_borrow(|answer| answer.as_bytes().get(index as usize).copied().unwrap_or(0).into())
}
