//! The most expensive loops that a contract can run, for the gas that they pay.

use quorate_types::contracts::asset_address;
use quorate_types::crypto::ecdsa::{P256Key, Secp256k1Key};
use quorate_types::transaction::signing_digest;
use quorate_types::{Address, AssetId, Word};
use revm::bytecode::opcode::*;
use revm::handler::EthPrecompiles;
use revm::primitives::hardfork::SpecId;

/// The kind of state entry that the counter of a benchmark loop selects. Each run starts at entries that no
/// earlier run has read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Counter {
    /// The loop counter selects a storage slot of the contract, or is not used.
    Slot,
    /// The loop counter selects the address of an account.
    Account,
    /// The loop counter selects the address of a contract with a short code.
    Contract,
    /// The loop counter selects the EVM address of a native account that does not hold the asset, which takes
    /// the most reads.
    Linked,
    /// The loop counter selects the address of one of the largest contracts, after those that the loop loads first.
    Large,
    /// The loop counter selects an unused slot or address.
    Unused,
}

/// The EVM bytecode of a benchmark loop's body, which finds the counter on the stack and the input in memory,
/// and leaves the stack as it is.
pub(crate) struct Loop {
    pub(crate) name: String,
    pub(crate) body: Vec<u8>,
    pub(crate) input: Vec<u8>,
    pub(crate) counter: Counter,
    /// Whether the loop first loads as many of the largest contracts as its gas limit allows.
    pub(crate) loads_code: bool,
}

/// The number of maximum-size contracts that a call with the highest gas limit loads within its allowance (C26).
pub(crate) const LOADED: u128 = 682;

pub(crate) const ASSET: AssetId = AssetId([9; 32]);
pub(crate) const CONTROLLED_ASSET: AssetId = AssetId([10; 32]);

/// The loop ends when less gas than this is left, so that its effects are written.
const RESERVE: u32 = 700_000;

fn push(value: u32) -> Vec<u8> {
    [&[PUSH4][..], &value.to_be_bytes()].concat()
}

impl Loop {
    /// Returns the bytecode of the contract that runs this loop. Its call data is the loop counter's first
    /// value, the first large contract, and the input.
    pub(crate) fn code(&self) -> Vec<u8> {
        let loads =
            [DUP1, EXTCODESIZE, POP, PUSH1, 1, ADD].repeat(if self.loads_code { LOADED as usize } else { 0 });
        let arguments = [POP, CALLDATASIZE, PUSH1, 64, PUSH0, CALLDATACOPY, PUSH0, CALLDATALOAD];
        let start = [&[PUSH1, 32, CALLDATALOAD][..], &loads, &arguments].concat();
        let end = [vec![PUSH1, 1, ADD], push(RESERVE), vec![GAS, GT], push(start.len() as u32), vec![JUMPI]]
            .concat();
        [&start[..], &[JUMPDEST], &self.body, &end].concat()
    }

    fn after_large_code(self) -> Self {
        Self { name: format!("large code, then {}", self.name), loads_code: true, ..self }
    }
}

fn opcodes(name: &str, counter: Counter, body: &[u8]) -> Loop {
    Loop { name: name.into(), body: body.to_vec(), input: Vec::new(), counter, loads_code: false }
}

fn digits(text: &str) -> Vec<u8> {
    hex::decode(text).unwrap()
}

/// Runs a precompile, and returns its output if the input is valid.
fn output(number: u16, input: &[u8]) -> Option<Vec<u8>> {
    let address = Address::from_word(u128::from(number).into()).0.into();
    let output = EthPrecompiles::new(SpecId::OSAKA)
        .precompiles
        .get(&address)?
        .execute(input, RESERVE.into(), 0)
        .ok()?;
    output.halt_reason().is_none().then(|| output.bytes.to_vec())
}

fn calls(name: &str, number: u16, input: Vec<u8>, gas: Vec<u8>) -> Loop {
    let body = [
        vec![PUSH0, PUSH0],
        push(input.len() as u32),
        vec![PUSH0],
        push(number.into()),
        gas,
        vec![STATICCALL, POP],
    ];
    Loop { name: name.into(), body: body.concat(), input, counter: Counter::Slot, loads_code: false }
}

fn precompile(name: &str, number: u16, input: Vec<u8>) -> Loop {
    assert!(
        output(number, &input).is_some_and(|output| !output.is_empty()),
        "the input of {name} is invalid"
    );
    calls(name, number, input, vec![GAS])
}

fn modexp(base: usize, exponent: usize, modulus: usize, last: u8) -> Loop {
    let lengths = [base, exponent, modulus].map(|length| Word::from(length as u128).0).concat();
    let input =
        [lengths, vec![0xfd; base], vec![0xff; exponent], vec![0xef; modulus - 1], vec![last]].concat();
    let parity = if last % 2 == 1 { "odd" } else { "even" };
    precompile(&format!("modexp, {base}/{exponent}/{modulus} bytes, {parity}"), 5, input)
}

fn signatures() -> Vec<Loop> {
    let hash = Word([7; 32]);
    let one = Word::from(1).0;
    let (r, s, parity) = Secp256k1Key::from_bytes(&one).unwrap().sign(hash);
    let ecrecover = [hash.0, Word::from(27 + u128::from(parity)).0, r.0, s.0].concat();
    let (r, s) = P256Key::from_bytes(&one).unwrap().sign(hash);
    let generator = digits(
        "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296\
         4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5",
    );
    let point = digits(
        "97f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb",
    );
    // A wrong proof that consists of valid points takes the whole pairing check, and gets exactly the gas for it.
    let kzg = [&[1], &signing_digest(&point).0[1..], &[0x55; 64], &point, &point].concat();
    vec![
        precompile("ecrecover", 1, ecrecover),
        precompile("P-256 verification", 0x100, [[hash.0, r.0, s.0].concat(), generator].concat()),
        calls("KZG point evaluation", 10, kzg.clone(), push(50_000)),
        calls("KZG point evaluation", 10, kzg, push(50_000)).after_large_code(),
    ]
}

fn curves() -> Vec<Loop> {
    let scalar = vec![0x2f; 32];
    let bn1 = output(7, &[&Word::from(1).0[..], &Word::from(2).0, &scalar].concat()).unwrap();
    let bn2 = digits(
        "198e9393920d483a7260bfb731fb5d25f1aa493335a9e71297e485b7aef312c2\
         1800deef121f1e76426a00665e5c4479674322d4f75edadd46debd5cd992f6ed\
         090689d0585ff075ec9e99ad690c3395bc4b313370b38ef355acdadcd122975b\
         12c85ea5db8c6deb4aab71808dcb408fe3d1e7690c43d37b4ce6cc0166fa7daa",
    );
    let field = [vec![0; 17], vec![0x5a; 47]].concat();
    let g1 = output(0x10, &field).unwrap();
    let g2 = output(0x11, &field.repeat(2)).unwrap();
    let pair = |one: &[u8], other: &[u8], count| [one, other].concat().repeat(count);
    vec![
        precompile("BN254 addition", 6, bn1.repeat(2)),
        precompile("BN254 multiplication", 7, pair(&bn1, &scalar, 1)),
        precompile("BN254 pairing, 1 pair", 8, pair(&bn1, &bn2, 1)),
        precompile("BN254 pairing, 8 pairs", 8, pair(&bn1, &bn2, 8)),
        precompile("BLS G1 addition", 0x0b, g1.repeat(2)),
        precompile("BLS G1 MSM, 1 point", 0x0c, pair(&g1, &scalar, 1)),
        precompile("BLS G1 MSM, 64 points", 0x0c, pair(&g1, &scalar, 64)),
        precompile("BLS G2 addition", 0x0d, g2.repeat(2)),
        precompile("BLS G2 MSM, 1 point", 0x0e, pair(&g2, &scalar, 1)),
        precompile("BLS G2 MSM, 32 points", 0x0e, pair(&g2, &scalar, 32)),
        precompile("BLS pairing, 1 pair", 0x0f, pair(&g1, &g2, 1)),
        precompile("BLS pairing, 8 pairs", 0x0f, pair(&g1, &g2, 8)),
        precompile("BLS map to G1", 0x10, field.clone()),
        precompile("BLS map to G2", 0x11, field.repeat(2)),
    ]
}

fn state_and_opcodes() -> Vec<Loop> {
    use Counter::*;
    let large = |byte: u8, length: usize| [vec![PUSH1 + length as u8 - 1], vec![byte; length]].concat();
    let arithmetic =
        |opcode| [large(0xd7, 25), large(0xfb, 32), vec![DUP1, opcode, POP, PUSH0, POP]].concat().repeat(50);
    let exp = [large(0xff, 32), vec![DUP1, EXP, POP]].concat();
    let call = |value| [PUSH0, PUSH0, PUSH0, PUSH0, PUSH1, value, DUP6, PUSH0, CALL, POP];
    let log = |bytes| [push(bytes), vec![PUSH0, LOG0]].concat();
    let create = |bytes| [vec![DUP1], push(bytes), vec![PUSH0, PUSH0, CREATE2, POP]].concat();
    vec![
        opcodes("cold SLOAD", Slot, &[DUP1, SLOAD, POP]),
        opcodes("cold SLOAD, absent", Unused, &[DUP1, SLOAD, POP]),
        opcodes("SSTORE, overwriting", Slot, &[GAS, DUP2, SSTORE]),
        opcodes("SSTORE, clearing", Slot, &[PUSH0, DUP2, SSTORE]),
        opcodes("SSTORE, new", Unused, &[GAS, DUP2, SSTORE]),
        opcodes("cold BALANCE", Account, &[DUP1, BALANCE, POP]),
        opcodes("cold BALANCE, absent", Unused, &[DUP1, BALANCE, POP]),
        opcodes("cold CALL of a contract", Contract, &call(0)),
        opcodes("cold SLOAD", Slot, &[DUP1, SLOAD, POP]).after_large_code(),
        opcodes("code beyond the allowance", Large, &[DUP1, EXTCODESIZE, POP]).after_large_code(),
        opcodes("CALL with value", Account, &call(1)),
        opcodes("CALL that creates an account", Unused, &call(1)),
        opcodes("CREATE2, empty", Unused, &create(0)),
        opcodes("CREATE2, largest init code", Unused, &create(49_152)),
        opcodes("BLOCKHASH", Slot, &[DUP1, PUSH1, 255, AND, NUMBER, SUB, BLOCKHASH, POP]),
        opcodes("LOG0, empty", Slot, &log(0)),
        opcodes("LOG0, 32 KiB", Slot, &log(32_768)),
        opcodes("TSTORE", Unused, &[DUP1, DUP1, TSTORE]),
        opcodes("KECCAK256, empty", Slot, &[PUSH0, PUSH0, KECCAK256, POP].repeat(50)),
        opcodes("KECCAK256, 136 bytes", Slot, &[PUSH1, 136, PUSH0, KECCAK256, POP].repeat(50)),
        opcodes("MULMOD", Slot, &arithmetic(MULMOD)),
        opcodes("EXP", Slot, &exp.repeat(50)),
        opcodes("JUMPDEST", Slot, &[JUMPDEST; 1_000]),
    ]
}

/// Returns a benchmark loop that calls a native asset at its ERC-20 address. `arguments` stores the arguments
/// from offset 32, and the others are 0.
fn asset(name: &str, id: AssetId, signature: &str, arguments: &[u8]) -> Loop {
    let selector = [&[PUSH4][..], &Word::keccak(signature.as_bytes()).0[..4], &[PUSH0, MSTORE]].concat();
    let call =
        [&[PUSH0, PUSH0, PUSH1, 100, PUSH1, 28, PUSH0, PUSH20][..], &asset_address(id).0, &[GAS, CALL]]
            .concat();
    // Halts unless the call succeeded, by copying more return data than there is.
    let check = [ISZERO, PUSH1, 64, MUL, PUSH0, PUSH0, RETURNDATACOPY];
    opcodes(name, Counter::Linked, &[&selector[..], arguments, &call, &check].concat())
}

fn assets() -> Vec<Loop> {
    let one = [DUP1, PUSH1, 32, MSTORE];
    let two = [&one[..], &[PUSH1, 1, ADD, DUP1, PUSH1, 64, MSTORE]].concat();
    vec![
        asset("asset, cold balanceOf", ASSET, "balanceOf(address)", &one),
        asset("asset, cold transferFrom", ASSET, "transferFrom(address,address,uint256)", &two),
        asset("controlled asset, cold canSend", CONTROLLED_ASSET, "canSend(address)", &one),
        asset("controlled asset, cold canReceive", CONTROLLED_ASSET, "canReceive(address)", &one),
    ]
}

pub(crate) fn all() -> Vec<Loop> {
    let blake2 = [&65_536u32.to_be_bytes()[..], &[1; 209]].concat();
    let hashes = [(2, "SHA-256"), (3, "RIPEMD-160"), (4, "identity")]
        .map(|(number, name)| precompile(name, number, vec![1; 8_192]));
    let sizes = [(8, 1_024, 8), (32, 32, 32), (32, 64, 32), (40, 32, 40), (256, 3, 256), (1_024, 1, 1_024)];
    let modexps = sizes
        .into_iter()
        .flat_map(|(base, exponent, modulus)| [1, 0].map(|last| modexp(base, exponent, modulus, last)));
    let others =
        [state_and_opcodes(), assets(), signatures(), curves(), vec![precompile("BLAKE2 F", 9, blake2)]];
    others.into_iter().flatten().chain(hashes).chain(modexps).collect()
}
