//! Tests of a controlled asset's signed allowances, as ERC-2612 and ERC-5267 define them (V11).

use super::prelude::*;
use revm::primitives::U256;

const PERMIT: &str = "permit(address,address,uint256,uint256,uint8,bytes32,bytes32)";
const DEADLINE: u64 = 100_000;
const CURVE_ORDER: &str = "0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141";

fn hash_struct(kind: &str, fields: &[Word]) -> Word {
    let words = [&[Word::keccak(kind.as_bytes())], fields].concat();
    Word::keccak(&words.iter().flat_map(|word| word.0).collect::<Vec<_>>())
}

fn domain(token: Address, chain: u64) -> Word {
    let kind = "EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)";
    hash_struct(kind, &[Word::keccak(b"BOND"), Word::keccak(b"1"), word(chain), token.into()])
}

/// Returns the arguments of a permit with which Alice allows Bob to spend 5 units.
fn signed(signer: u8, domain: Word, nonce: u8) -> [Word; 7] {
    let kind = "Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)";
    let message = hash_struct(kind, &[ALICE.word(), BOB.word(), 5.into(), word(nonce), word(DEADLINE)]);
    let (r, s, parity) =
        wallet_key(signer).sign(Word::keccak(&[&[0x19, 1][..], &domain.0, &message.0].concat()));
    [ALICE.word(), BOB.word(), 5.into(), word(DEADLINE), word(27 + u128::from(parity)), r, s]
}

#[test]
fn the_domain_has_the_symbol_and_version_1() {
    let (world, bond) = with_bond(0);
    assert_eq!(bond.view(&world, "DOMAIN_SEPARATOR()", &[]), domain(bond.address, EVM_CHAIN));
    let head = [
        padded("\x0f"),
        224.into(),
        288.into(),
        word(EVM_CHAIN),
        bond.address.into(),
        Word::ZERO,
        352.into(),
    ];
    let tail = [4.into(), padded("BOND"), 1.into(), padded("1"), Word::ZERO];
    let expected: Vec<_> = head.iter().chain(&tail).flat_map(|word| word.0).collect();
    assert_eq!(bond.read(&world, "eip712Domain()", &[]), expected);
}

#[test]
fn a_permit_works_once_until_its_deadline_and_bypasses_no_control() {
    let (mut world, bond) = with_bond(FREEZE);
    let permit = |nonce| bond.call(PERMIT, &signed(1, domain(bond.address, EVM_CHAIN), nonce));
    world.ok(CAROL, permit(0));
    world.ok(BOB, bond.transfer_from(ALICE, BOB, 5));
    world.check(CAROL, permit(0), "ERC2612InvalidSigner");
    world.check(BOB, bond.transfer_from(ALICE, BOB, 1), "ERC20InsufficientAllowance");
    world.set_next_time_ms(DEADLINE * 1_000 + 999);
    world.ok(CAROL, permit(1));
    world.check(CAROL, permit(2), "ERC2612ExpiredSignature");
    world.ok(CHAIN_ADMIN, set_status(ALICE, AccountStatus::Frozen));
    world.check(BOB, bond.transfer_from(ALICE, BOB, 1), "ERC20InvalidSender");
    assert_eq!(world.account(ALICE.id()).nonce, Nonce(0));
}

#[test]
fn only_the_owners_canonical_signature_for_this_token_counts() {
    let (mut world, bond) = with_bond(0);
    let own = domain(bond.address, EVM_CHAIN);
    let [owner, spender, value, deadline, v, r, s] = signed(1, own, 0);
    let high_s = Word((CURVE_ORDER.parse::<U256>().unwrap() - U256::from_be_bytes(s.0)).to_be_bytes());
    for arguments in [
        signed(2, own, 0),
        signed(1, own, 1),
        signed(1, domain(bond.address, 1), 0),
        signed(1, domain(ESCROW, EVM_CHAIN), 0),
        [owner, spender, 6.into(), deadline, v, r, s],
        [owner, spender, value, deadline, word(27 + 28 - v.0[31]), r, high_s],
        [Word::ZERO, spender, value, deadline, v, Word::ZERO, s],
    ] {
        world.check(BOB, bond.call(PERMIT, &arguments), "ERC2612InvalidSigner");
    }
}
