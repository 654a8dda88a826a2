//! The addresses and the code of the system contracts that protocol version 4 installs (rule V5 in
//! `docs/internals/version-4.md`).

use super::addresses::literal;
use crate::ids::{Address, Word};

/// The address of the registry, which handles membership and settings from protocol version 4. `Registry.sol` has its
/// interface.
pub const REGISTRY: Address = Address(literal(b"51756f7261746500000000000000000000000001"));
/// The address of the escrow, which keeps holds (amounts that wait for a secret, an arbiter or a deadline) from
/// protocol version 4. Its source is `Escrow.sol`.
pub const ESCROW: Address = Address(literal(b"51756f7261746500000000000000000000000002"));
/// The address that receives the operations of the chain's [service](crate::service), and whose namespace has its data.
/// When the validators enable a service, the address gets code that only reverts.
pub const SERVICE: Address = Address(literal(b"51756f7261746500000000000000000000000003"));

/// The code of the registry and of the service, which only reverts (`PUSH0 PUSH0 REVERT`). Both are native code, which
/// contracts cannot call.
const REVERTING_CODE: &[u8] = &[0x5f, 0x5f, 0xfd];
/// The code that the first block of protocol version 4 installs.
pub(crate) static SYSTEM_CODE: [(Address, &[u8]); 2] =
    [(REGISTRY, REVERTING_CODE), (ESCROW, include_bytes!("escrow.bin"))];
/// The code that is installed when the validators enable a service.
pub(crate) const SERVICE_CODE: [(Address, &[u8]); 1] = [(SERVICE, REVERTING_CODE)];

/// The bytecode of every controlled asset, which is one whose issuer has powers such as pausing it. Its source is
/// `ControlledToken.sol`.
pub(crate) static CONTROLLED_CODE: &[u8] = include_bytes!("controlled_token.bin");
pub(crate) const CONTROLLED_CODE_HASH: Word =
    Word(literal(b"a39e265b6a916f3602097ab714bddb188b1b02282e7a8e82f71045fff5c67076"));

/// Returns the JSON ABI of the registry or the escrow. For an asset's address, it returns the ABI of a controlled asset,
/// which includes that of every other linked asset.
#[must_use]
pub const fn system_abi(address: Address) -> Option<&'static str> {
    match address {
        REGISTRY => Some(include_str!("registry.abi.json")),
        ESCROW => Some(include_str!("escrow.abi.json")),
        _ if address.is_asset() => Some(include_str!("controlled_token.abi.json")),
        _ => None,
    }
}

#[test]
fn the_code_has_its_hashes() {
    assert_eq!(Word::keccak(CONTROLLED_CODE), CONTROLLED_CODE_HASH);
    let escrow = Word::keccak(SYSTEM_CODE[1].1).to_string();
    assert_eq!(escrow, "0x4aee61ae0f8970dada6aa687974589dcbba86a83946636ef2d45ec367628b828");
}
