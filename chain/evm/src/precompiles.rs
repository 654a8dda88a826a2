//! Ethereum's precompiled contracts, set up so that a lack of memory or random numbers on this machine cannot change
//! their results (rule C29 in `docs/internals/contracts.md`).

use p256::EncodedPoint;
use p256::ecdsa::signature::hazmat::PrehashVerifier;
use p256::ecdsa::{Signature, VerifyingKey};
use quorate_types::Word;
use quorate_types::crypto::ecdsa::recover;
use revm::handler::EthPrecompiles;
use revm::precompile::secp256r1::P256VERIFY_OSAKA;
use revm::precompile::{Precompile, PrecompileId, PrecompileOutput, PrecompileResult, Precompiles};
use revm::primitives::B256;
use revm::primitives::hardfork::SpecId;
use std::io;
use std::sync::OnceLock;

/// Returns the precompiles of the Osaka fork. The first call also initialises their libraries.
pub(crate) fn osaka() -> EthPrecompiles {
    static PRECOMPILES: OnceLock<Precompiles> = OnceLock::new();
    let precompiles = PRECOMPILES.get_or_init(|| {
        // The first use of libsecp256k1 needs random numbers. If it gets none, every later use panics.
        let _ = recover(Word::ZERO, Word::ZERO, Word::ZERO, false);
        let mut all = Precompiles::osaka().clone();
        all.extend([Precompile::new(PrecompileId::P256Verify, *P256VERIFY_OSAKA.address(), verify_p256)]);
        all
    });
    EthPrecompiles { precompiles, spec: SpecId::OSAKA }
}

fn verify_p256(input: &[u8], gas_limit: u64, reservoir: u64) -> PrecompileResult {
    P256VERIFY_OSAKA.execute(input, gas_limit, reservoir).map(|output| confirm_rejection(input, output))
}

/// Verifies a rejected P-256 signature again if an allocation has failed, because AWS-LC reports that failure as an
/// invalid signature. `errno` may be left over from an earlier failure, which only costs time.
fn confirm_rejection(input: &[u8], mut output: PrecompileOutput) -> PrecompileOutput {
    let lacked_memory = io::Error::last_os_error().kind() == io::ErrorKind::OutOfMemory;
    let is_rejected = output.is_success() && output.bytes.is_empty();
    if is_rejected && lacked_memory && verify_without_allocating(input).is_some() {
        // The precompile returns the word 1 for a valid signature.
        output.bytes = B256::with_last_byte(1).into();
    }
    output
}

/// Verifies the P-256 precompile's input: a hash, a signature and a key. It is too slow to use for every call (C26).
fn verify_without_allocating(input: &[u8]) -> Option<()> {
    let (hash, rest) = input.split_at_checked(32)?;
    let (signature, key) = rest.split_at_checked(64)?;
    let key: [u8; 64] = key.try_into().ok()?;
    let key = VerifyingKey::from_encoded_point(&EncodedPoint::from_untagged_bytes(&key.into())).ok()?;
    key.verify_prehash(hash, &Signature::from_slice(signature).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use p256::ecdsa::SigningKey;
    use p256::ecdsa::signature::hazmat::PrehashSigner;
    use std::hint::black_box;

    const GAS: u64 = 6_900;

    /// Returns two valid inputs, one with a low `s` and one with a high `s`.
    fn valid_inputs() -> [Vec<u8>; 2] {
        let key = SigningKey::from_slice(&[8; 32]).unwrap();
        let hash = [7; 32];
        let signature: Signature = key.sign_prehash(&hash).unwrap();
        let point = key.verifying_key().to_encoded_point(false);
        let r = signature.r().to_bytes();
        let s = *signature.s();
        [s, -s].map(|s| [&hash[..], &r[..], &s.to_bytes()[..], &point.as_bytes()[1..]].concat())
    }

    fn fail_an_allocation() {
        let mut bytes = Vec::<u8>::new();
        assert!(black_box(&mut bytes).try_reserve_exact(black_box(usize::MAX / 4)).is_err());
        black_box(bytes);
    }

    #[test]
    fn a_failed_allocation_never_changes_the_result_of_a_p256_verification() {
        for valid in valid_inputs() {
            assert_eq!(P256VERIFY_OSAKA.execute(&valid, GAS, 0).unwrap().bytes.last(), Some(&1));
            let mut inputs = vec![valid[..159].to_vec(), [&valid[..], &[0]].concat(), Vec::new()];
            for field in 0..5 {
                for byte in [0, 1, 0xff] {
                    let mut input = valid.clone();
                    input[32 * field..][..32].fill(byte);
                    inputs.push(input);
                }
            }
            inputs.push(valid);
            for input in inputs {
                let expected = P256VERIFY_OSAKA.execute(&input, GAS, 0).unwrap();
                let rejection = PrecompileOutput { bytes: Vec::new().into(), ..expected.clone() };
                fail_an_allocation();
                assert_eq!(confirm_rejection(&input, rejection), expected);
                assert_eq!(verify_p256(&input, GAS - 1, 0), P256VERIFY_OSAKA.execute(&input, GAS - 1, 0));
            }
        }
    }
}
