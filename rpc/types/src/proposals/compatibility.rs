//! Decides whether a release of the program can decode a transaction. A validator that cannot would treat a block with that
//! transaction as damaged.

/// Returns whether a program of the given version can decode transactions of the format generation `since`. Each addition
/// to the transaction format starts a generation, and [`quorate_types::Instruction::readable_since`] returns that of an
/// instruction.
#[must_use]
pub fn can_decode(program: &str, since: u16) -> bool {
    // This is the first version (major, minor, patch) that decodes each generation. The versions 0.2.0 and 0.3.0 were only
    // development builds, so the first release with generations 2 and 3 was 0.4.0.
    let first: [u64; 3] = match since {
        0 | 1 => return true,
        2 => [0, 2, 0],
        3 => [0, 3, 0],
        4 => [0, 5, 0],
        _ => [0, 6, 0],
    };
    let numbers = program.split('.').map(|part| part.parse::<u64>().ok());
    numbers.collect::<Option<Vec<_>>>().is_some_and(|version| *version >= first[..])
}
