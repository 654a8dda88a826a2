//! The functions that the WebAssembly module exports to JavaScript. Bytes are passed one at a time, so no
//! pointers cross the boundary.

#![allow(unsafe_code, reason = "an export has its own name, which `no_mangle` keeps")]

use std::cell::RefCell;

thread_local! {
    /// The six input buffers: the saved proof, the genesis document, the trusted checkpoint, the known
    /// validator sets, the storage layout and the path of the Solidity variable.
    static INPUTS: RefCell<[Vec<u8>; 6]> = const { RefCell::new([const { Vec::new() }; 6]) };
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
    let [saved, genesis, pin, known, layout, path] = INPUTS.take();
    let (pin, known) = (String::from_utf8_lossy(&pin), String::from_utf8_lossy(&known));
    let (layout, path) = (String::from_utf8_lossy(&layout), String::from_utf8_lossy(&path));
    let answer = crate::verify(&saved, &genesis, &pin, &known, &layout, &path);
    let length = answer.len() as u32;
    ANSWER.set(answer);
    length
}

/// Returns the byte of the result at `index`, or 0 beyond its end.
#[unsafe(no_mangle)]
extern "C" fn take(index: u32) -> u32 {
    ANSWER.with_borrow(|answer| answer.as_bytes().get(index as usize).copied().unwrap_or(0).into())
}
