//! Finds the instructions that a contract can execute, without running it.

pub(crate) const GASPRICE: u8 = 0x3a;
pub(crate) const BLOCKHASH: u8 = 0x40;
pub(crate) const COINBASE: u8 = 0x41;
pub(crate) const TIMESTAMP: u8 = 0x42;
pub(crate) const NUMBER: u8 = 0x43;
pub(crate) const PREVRANDAO: u8 = 0x44;
pub(crate) const BASEFEE: u8 = 0x48;
pub(crate) const SELFDESTRUCT: u8 = 0xff;

const STOP: u8 = 0x00;
const JUMP: u8 = 0x56;
const JUMPDEST: u8 = 0x5b;
const PUSH0: u8 = 0x5f;
const PUSH32: u8 = 0x7f;
const RETURN: u8 = 0xf3;
const REVERT: u8 = 0xfd;
const INVALID: u8 = 0xfe;

/// Removes the CBOR map that compilers append, whose length is in the last two bytes. A map of 1 to 5 entries starts
/// with a byte from 0xa1 to 0xa5.
fn without_metadata(code: &[u8]) -> &[u8] {
    let Some((rest, length)) = code.split_last_chunk() else { return code };
    let start = rest.len().checked_sub(u16::from_be_bytes(*length).into());
    let start = start.filter(|start| matches!(rest.get(*start), Some(0xa1..=0xa5)));
    start.map_or(code, |start| &code[..start])
}

/// Returns the opcodes that follow the start of the code or a jump destination, each once. Data in the code can still look like
/// instructions.
pub(crate) fn reachable(code: &[u8]) -> Vec<u8> {
    let mut is_used = [false; 256];
    let mut is_reachable = true;
    let mut bytes = without_metadata(code).iter();
    while let Some(&opcode) = bytes.next() {
        is_reachable |= opcode == JUMPDEST;
        is_used[usize::from(opcode)] |= is_reachable;
        match opcode {
            PUSH0..=PUSH32 => bytes.by_ref().take((opcode - PUSH0).into()).for_each(drop),
            STOP | JUMP | RETURN | REVERT | INVALID | SELFDESTRUCT => is_reachable = false,
            _ => {}
        }
    }
    (0..=u8::MAX).filter(|opcode| is_used[usize::from(*opcode)]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn constants_dead_code_and_metadata_are_not_instructions() {
        let code =
            [0x60, SELFDESTRUCT, STOP, COINBASE, JUMPDEST, NUMBER, INVALID, 0xa1, JUMPDEST, BLOCKHASH, 0, 3];
        assert_eq!(reachable(&code), [STOP, NUMBER, JUMPDEST, 0x60, INVALID]);
        assert_eq!(reachable(&[PUSH32, 1]), [PUSH32]);
    }
}
