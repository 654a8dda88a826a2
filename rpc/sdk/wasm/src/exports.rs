//! The two functions that the host calls. Frames pass through the module's exported memory.

#![allow(unsafe_code, reason = "an export has its own name, which `no_mangle` keeps")]

use std::cell::RefCell;

thread_local! {
    static INPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static OUTPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Resizes the input buffer, and returns its address. The address is valid until the next call of this function.
#[unsafe(no_mangle)]
extern "C" fn reserve(capacity: usize) -> *mut u8 {
    INPUT.with_borrow_mut(|input| {
        input.resize(capacity, 0);
        input.as_mut_ptr()
    })
}

/// Processes and then erases the frame in the input buffer. Returns the address of the output frame, which is preceded by
/// its length as a little-endian `u32`.
#[unsafe(no_mangle)]
extern "C" fn exchange(length: usize) -> *const u8 {
    let frame = INPUT.with_borrow_mut(|input| {
        let input = input.get_mut(..length).unwrap_or_default();
        let frame = crate::exchange(input);
        input.fill(0);
        frame
    });
    OUTPUT.with_borrow_mut(|output| {
        *output = [&(frame.len() as u32).to_le_bytes()[..], &frame].concat();
        output.as_ptr()
    })
}
