//! Decodes Solidity's standard revert data, `Error(string)` and `Panic(uint256)`.

use quorate_types::Word;

const ERROR_SELECTOR: [u8; 4] = [0x08, 0xc3, 0x79, 0xa0];
const PANIC_SELECTOR: [u8; 4] = [0x4e, 0x48, 0x7b, 0x71];

/// Returns the reason as geth words it, or `None` for a custom error or malformed data.
pub(crate) fn decode(data: &[u8]) -> Option<String> {
    let (selector, arguments) = data.split_first_chunk()?;
    match *selector {
        ERROR_SELECTOR => {
            let string = arguments.get(number(arguments)?..)?;
            Some(String::from_utf8_lossy(string.get(32..)?.get(..number(string)?)?).into_owned())
        }
        PANIC_SELECTOR => Some(panic_reason(number(arguments)?)),
        _ => None,
    }
}

/// Reads the 32-byte word at the start of `bytes`, which is an offset, a length or a panic code.
fn number(bytes: &[u8]) -> Option<usize> {
    usize::try_from(Word(*bytes.first_chunk()?).to_u128()?).ok()
}

fn panic_reason(code: usize) -> String {
    match code {
        0x00 => "generic panic",
        0x01 => "assert(false)",
        0x11 => "arithmetic underflow or overflow",
        0x12 => "division or modulo by zero",
        0x21 => "enum overflow",
        0x22 => "invalid encoded storage byte array accessed",
        0x31 => "out-of-bounds array access; popping on an empty array",
        0x32 => "out-of-bounds access of an array or bytesN",
        0x41 => "out of memory",
        0x51 => "uninitialized function",
        _ => return format!("unknown panic code: {code:#x}"),
    }
    .to_owned()
}
