//! Decodes the calls that change the escrow or a controlled asset's token, apart from those of ERC-20.
//!
//! The escrow is the built-in contract that keeps *holds*, which are amounts locked until a hash preimage, an arbiter or a
//! deadline decides who gets them. A controlled asset is one whose issuer can pause it or force transfers.

use crate::system_state::deadline_time;
use quorate_types::contracts::{Arguments, ESCROW, account_address, encode_call, selector};
use quorate_types::{AccountId, Address, Instruction, Step, TimestampMs, Word};

/// The arguments of `createHold` are the token, the amount, the beneficiary, the deadline, the digest, the arbiter and a
/// salt.
const ESCROW_FUNCTIONS: &[&str] = &[
    "createHold(address,uint128,address,uint64,bytes32,address,bytes32)",
    "claim(bytes32,bytes32)",
    "release(bytes32)",
    "refund(bytes32)",
    "pay(bytes32)",
    "forget(bytes32)",
];

const TOKEN_FUNCTIONS: &[&str] = &[
    "mint(address,uint256)",
    "burn(uint256)",
    "permit(address,address,uint256,uint256,uint8,bytes32,bytes32)",
    "setApproved(address,bool)",
    "pause()",
    "unpause()",
    "forcedTransfer(address,address,uint256,string)",
    "forcedTransferFromHold(bytes32,address,uint256,string)",
    "setDelegate(address,uint8,uint128)",
    "renounce(uint8)",
    "offerOffice(address)",
    "acceptOffice()",
];

/// A call of the escrow or of a controlled asset's token.
pub(crate) struct SystemCall<'a> {
    pub(crate) contract: Address,
    /// The function's name, such as `createHold`.
    pub(crate) function: &'static str,
    /// The arguments except a string. Each is within the range of its type.
    pub(crate) words: Vec<Word>,
    /// The last argument if it is a string. It need not be UTF-8.
    pub(crate) text: Option<&'a [u8]>,
}

impl<'a> SystemCall<'a> {
    /// Decodes a call whose input starts with its canonical encoding. The contracts ignore trailing bytes, so this function
    /// does too. Otherwise, appending a byte would hide a call from the checks. They also accept a string at another
    /// offset, for which this returns `None`.
    pub(crate) fn of(instruction: &'a Instruction) -> Option<Self> {
        let Instruction::CallContract { address, input, .. } = instruction else { return None };
        let signatures = match *address {
            ESCROW => ESCROW_FUNCTIONS,
            _ if address.is_asset() => TOKEN_FUNCTIONS,
            _ => return None,
        };
        let (called, arguments) = input.split_first_chunk()?;
        let signature = signatures.iter().find(|signature| selector(signature) == *called)?;
        let (function, kinds) = signature.trim_end_matches(')').split_once('(')?;
        let mut arguments = Arguments::new(arguments);
        let mut call = Self { contract: *address, function, words: Vec::new(), text: None };
        for kind in kinds.split_terminator(',') {
            match kind {
                "string" => call.text = Some(arguments.tail()?),
                _ => call.words.push(arguments.word().filter(|word| has_type(*word, kind))?),
            }
        }
        input.starts_with(&encode_call(signature, &call.words, call.text)).then_some(call)
    }
}

/// Checks that a word is a value of a Solidity type. The contracts revert otherwise.
fn has_type(word: Word, kind: &str) -> bool {
    let is_at_most = |limit: u128| word.to_u128().is_some_and(|number| number <= limit);
    match kind {
        "address" => Word::from(Address::from_word(word)) == word,
        "bool" => is_at_most(1),
        "uint8" => is_at_most(u8::MAX.into()),
        "uint64" => is_at_most(u64::MAX.into()),
        "uint128" => is_at_most(u128::MAX),
        _ => true,
    }
}

/// Converts an argument in Unix seconds to a time.
pub(crate) fn time_of(seconds: Word) -> TimestampMs {
    deadline_time(seconds.to_u128().and_then(|seconds| seconds.try_into().ok()).unwrap_or(u64::MAX))
}

/// A call of the escrow that needs care, because a swap with another ledger can depend on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HashLock {
    /// The call creates a hold with a digest.
    #[non_exhaustive]
    Create {
        /// The block time from which the hold can only be refunded.
        deadline_ms: TimestampMs,
        /// Whether an arbiter can decide the hold too.
        has_arbiter: bool,
    },
    /// The call publishes a preimage to claim a hold.
    #[non_exhaustive]
    Claim {
        /// The hold's id.
        hold: Word,
        /// The 32 bytes that should hash to the hold's digest.
        preimage: Word,
    },
}

impl HashLock {
    /// Returns an instruction's use of a hash lock, if it has one.
    #[must_use]
    pub fn of(instruction: &Instruction) -> Option<Self> {
        let call = SystemCall::of(instruction)?;
        match (call.function, &call.words[..]) {
            ("createHold", &[.., deadline, digest, arbiter, _]) if digest != Word::ZERO => {
                Some(Self::Create { deadline_ms: time_of(deadline), has_arbiter: arbiter != Word::ZERO })
            }
            ("claim", &[hold, preimage]) => Some(Self::Claim { hold, preimage }),
            _ => None,
        }
    }
}

/// Returns the id of the hold that a step creates in a transaction from `sender`, or `None` if it creates none.
#[must_use]
pub fn hold_id(step: &Step, sender: AccountId) -> Option<Word> {
    let call = SystemCall::of(&step.instruction).filter(|call| call.function == "createHold")?;
    let payer = Word::from(account_address(step.actor.unwrap_or(sender)));
    let terms: Vec<u8> = [payer].into_iter().chain(call.words).flat_map(|word| word.0).collect();
    Some(Word::keccak(&terms))
}
