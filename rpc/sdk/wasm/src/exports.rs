//! The functions that the SDK of another language (the host) calls in this WebAssembly module. Its messages (frames) pass
//! through the exported memory.

#![allow(unsafe_code, reason = "an export has its own name, which `no_mangle` keeps")]

use std::cell::RefCell;

thread_local! {
    static INPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static OUTPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static CLAIMED: RefCell<Vec<Vec<u8>>> = const { RefCell::new(Vec::new()) };
}

/// Replaces the input buffer, frees the last output frame, and returns the buffer's address. The address is valid until the
/// next call of this function.
#[unsafe(no_mangle)]
extern "C" fn reserve(capacity: usize) -> *mut u8 {
    OUTPUT.take();
    INPUT.take();
    INPUT.set(vec![0; capacity]);
    INPUT.with_borrow_mut(Vec::as_mut_ptr)
}

/// Allocates unused bytes until the next call of `release`, and returns their address, or 0 if there are not so many.
///
/// WebAssembly's memory cannot shrink. The host finds its free parts this way, and returns their pages to the system.
#[unsafe(no_mangle)]
extern "C" fn claim(bytes: usize) -> *mut u8 {
    CLAIMED.with_borrow_mut(|claimed| {
        let mut block = Vec::new();
        if claimed.try_reserve(1).is_err() || block.try_reserve_exact(bytes).is_err() {
            return std::ptr::null_mut();
        }
        let address = block.as_mut_ptr();
        claimed.push(block);
        address
    })
}

/// Frees everything that `claim` has allocated.
#[unsafe(no_mangle)]
extern "C" fn release() {
    CLAIMED.take();
}

/// Processes and then erases the frame in the input buffer, which follows its length there. Afterwards the buffer starts with
/// the address and the length of the output frame. All three are little-endian `u32`s.
///
/// There are no parameters and no result, because Python takes 13 µs to convert them.
#[unsafe(no_mangle)]
extern "C" fn exchange() {
    INPUT.with_borrow_mut(|input| {
        let Some((length, rest)) = input.split_first_chunk_mut() else { return };
        let frame = rest.get_mut(..usize::from_le_bytes(*length)).unwrap_or_default();
        let output = crate::exchange(frame);
        frame.fill(0);
        let place = [output.as_ptr().expose_provenance(), output.len()].map(usize::to_le_bytes);
        input.iter_mut().zip(place.as_flattened()).for_each(|(byte, value)| *byte = *value);
        OUTPUT.set(output);
    });
}
