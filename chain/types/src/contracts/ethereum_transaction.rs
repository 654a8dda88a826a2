//! Raw Ethereum transactions of the types 0, 1 and 2 (rule C8 in `docs/internals/contracts.md`).

use crate::codec::DecodeError;
use crate::crypto::ecdsa::{Secp256k1Key, recover};
use crate::ids::{Address, Word};
use alloy_rlp::{Decodable, EMPTY_LIST_CODE, EMPTY_STRING_CODE, Encodable, Error, Header};

/// The addresses and storage slots that a transaction declares in advance (EIP-2930).
pub type AccessList = Vec<(Address, Vec<Word>)>;

/// A decoded, canonically encoded Ethereum transaction. It borrows from the raw bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EthereumTransaction<'a> {
    /// The transaction type: 0 for legacy, 1 for EIP-2930 and 2 for EIP-1559.
    pub kind: u8,
    /// The EVM chain id. A legacy transaction without replay protection has none.
    pub chain_id: Option<u64>,
    /// The sender's nonce.
    pub nonce: u64,
    /// The offered priority fee per gas of a type 2 transaction. Quorate charges no fees.
    pub priority_fee: Option<Word>,
    /// The offered gas price, or the maximum fee per gas of a type 2 transaction. Quorate charges no fees.
    pub gas_price: Word,
    /// The gas limit.
    pub gas: u64,
    /// The address to call, or `None` to create a contract.
    pub to: Option<Address>,
    /// The amount of the native asset to send.
    pub value: Word,
    /// The call data or the init code.
    pub input: &'a [u8],
    /// The access list, which is empty in a legacy transaction.
    pub access_list: AccessList,
    /// Whether the y coordinate of the signature's point is odd.
    pub parity: bool,
    /// The signature's `r`.
    pub r: Word,
    /// The signature's `s`.
    pub s: Word,
    /// The encoded fields before the signature.
    unsigned: &'a [u8],
}

impl<'a> EthereumTransaction<'a> {
    /// Decodes the bytes that `eth_sendRawTransaction` takes. It does not verify the signature.
    ///
    /// # Errors
    /// Fails if the type is not 0, 1 or 2, or if the bytes are not the canonical encoding of such a transaction.
    pub fn decode(raw: &'a [u8]) -> Result<Self, DecodeError> {
        let (kind, list) = match raw {
            [kind @ (1 | 2), list @ ..] => (*kind, list),
            [..EMPTY_STRING_CODE, ..] => return Err(DecodeError("transaction type not supported".into())),
            _ => (0, raw),
        };
        Self::decode_list(kind, list).map_err(|error| DecodeError(format!("rlp: {error}")))
    }

    fn decode_list(kind: u8, mut list: &'a [u8]) -> Result<Self, Error> {
        let all = Header::decode_bytes(&mut list, true)?;
        let fields = &mut &*all;
        let mut chain_id = (kind > 0).then(|| u64::decode(fields)).transpose()?;
        let nonce = u64::decode(fields)?;
        let priority_fee = (kind == 2).then(|| number(fields)).transpose()?;
        let gas_price = number(fields)?;
        let gas = u64::decode(fields)?;
        let to = match Header::decode_bytes(fields, false)? {
            [] => None,
            bytes => Some(Address(bytes.try_into().map_err(|_| Error::UnexpectedLength)?)),
        };
        let value = number(fields)?;
        let input = Header::decode_bytes(fields, false)?;
        let access_list = if kind > 0 { access_list(fields)? } else { Vec::new() };
        let unsigned = &all[..all.len() - fields.len()];
        // A legacy `v` is 27 + parity, or 35 + 2 × chain id + parity (EIP-155). The other types store only the parity.
        let parity = match (kind, u64::decode(fields)?) {
            (1.., v @ (0 | 1)) => v == 1,
            (0, v @ (27 | 28)) => v == 28,
            (0, v @ 35..) => {
                chain_id = Some((v - 35) / 2);
                v % 2 == 0
            }
            _ => return Err(Error::Custom("invalid signature value v")),
        };
        let r = number(fields)?;
        let s = number(fields)?;
        if !fields.is_empty() || !list.is_empty() {
            return Err(Error::Custom("unexpected bytes after the signature"));
        }
        Ok(Self {
            kind,
            chain_id,
            nonce,
            priority_fee,
            gas_price,
            gas,
            to,
            value,
            input,
            access_list,
            parity,
            r,
            s,
            unsigned,
        })
    }

    /// Returns the signature's `v` as the transaction encodes it.
    #[must_use]
    pub fn v(&self) -> u64 {
        let base = if self.kind > 0 { 0 } else { self.chain_id.map_or(27, |id| 35 + 2 * id) };
        base + u64::from(self.parity)
    }

    /// Returns whether the transaction is bound to a chain id, or is a keyless deployment. That is a contract
    /// creation with nonce 0 and value 0, and is the only transaction that is valid without a chain id.
    #[must_use]
    pub fn has_replay_protection_or_is_keyless(&self) -> bool {
        self.chain_id.is_some() || (self.to.is_none() && self.nonce == 0 && self.value == Word::ZERO)
    }

    /// Recovers the sender's address. Returns `None` if the signature is invalid or has a high `s`.
    #[must_use]
    pub fn sender(&self) -> Option<Address> {
        let mut replay_protection = Vec::new();
        if let (0, Some(chain_id)) = (self.kind, self.chain_id) {
            chain_id.encode(&mut replay_protection);
            replay_protection.extend([EMPTY_STRING_CODE; 2]);
        }
        let hash = Word::keccak(&envelope(self.kind, self.unsigned, &replay_protection));
        recover(hash, self.r, self.s, self.parity)
    }
}

fn number(fields: &mut &[u8]) -> Result<Word, Error> {
    let bytes = Header::decode_bytes(fields, false)?;
    if bytes.first() == Some(&0) {
        return Err(Error::LeadingZero);
    }
    let mut word = Word::ZERO;
    word.0[32usize.checked_sub(bytes.len()).ok_or(Error::Overflow)?..].copy_from_slice(bytes);
    Ok(word)
}

fn access_list(fields: &mut &[u8]) -> Result<AccessList, Error> {
    let mut items = Header::decode_bytes(fields, true)?;
    let mut list = Vec::new();
    while !items.is_empty() {
        let item = &mut Header::decode_bytes(&mut items, true)?;
        let address = Address(Decodable::decode(item)?);
        let slots = Vec::<[u8; 32]>::decode(item)?;
        if !item.is_empty() {
            return Err(Error::UnexpectedLength);
        }
        list.push((address, slots.into_iter().map(Word).collect()));
    }
    Ok(list)
}

/// Encodes the type and a list that consists of the encoded fields `first` and `second`.
fn envelope(kind: u8, first: &[u8], second: &[u8]) -> Vec<u8> {
    let payload_length = first.len() + second.len();
    let mut bytes = Vec::with_capacity(payload_length + 8);
    bytes.extend((kind > 0).then_some(kind));
    Header { list: true, payload_length }.encode(&mut bytes);
    bytes.extend_from_slice(first);
    bytes.extend_from_slice(second);
    bytes
}

/// Signs a type 2 transaction that offers no fee, and returns its raw bytes. `to` is `None` to create a contract.
#[must_use]
pub fn sign_ethereum_transaction(
    key: &Secp256k1Key,
    chain_id: u64,
    nonce: u64,
    gas: u64,
    to: Option<Address>,
    value: u128,
    input: &[u8],
) -> Vec<u8> {
    let mut unsigned = Vec::new();
    let mut signature = Vec::new();
    [chain_id, nonce, 0, 0, gas].iter().for_each(|field| field.encode(&mut unsigned));
    to.as_ref().map_or(&[][..], |to| &to.0).encode(&mut unsigned);
    value.encode(&mut unsigned);
    input.encode(&mut unsigned);
    unsigned.push(EMPTY_LIST_CODE);
    let (r, s, parity) = key.sign(Word::keccak(&envelope(2, &unsigned, &[])));
    parity.encode(&mut signature);
    for Word(bytes) in [r, s] {
        bytes[bytes.iter().take_while(|byte| **byte == 0).count()..].encode(&mut signature);
    }
    envelope(2, &unsigned, &signature)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// The example in EIP-155, which the key `46…46` signed.
    const EXAMPLE: &str = "f86c098504a817c800825208943535353535353535353535353535353535353535880de0b6b3a76400008025\
        a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276\
        a067cbe9d8997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83";

    fn key() -> Secp256k1Key {
        Secp256k1Key::from_bytes(&[0x46; 32]).unwrap()
    }

    #[test]
    fn the_example_of_eip_155_decodes_and_no_other_length_does() {
        let raw = hex::decode(EXAMPLE).unwrap();
        let decoded = EthereumTransaction::decode(&raw).unwrap();
        assert_eq!((decoded.chain_id, decoded.nonce, decoded.gas, decoded.v()), (Some(1), 9, 21_000, 37));
        assert_eq!(decoded.value.to_u128(), Some(10u128.pow(18)));
        assert_eq!(decoded.sender(), Some(key().address()));
        assert!((0..raw.len()).all(|cut| EthereumTransaction::decode(&raw[..cut]).is_err()));
        assert!(EthereumTransaction::decode(&[&raw[..], &[0]].concat()).is_err());
        for kind in [0, 3, 4] {
            let error = EthereumTransaction::decode(&[&[kind], &raw[..]].concat()).unwrap_err();
            assert_eq!(error.0, "transaction type not supported");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(47), ..ProptestConfig::with_cases(200) })]

        #[test]
        fn a_changed_byte_never_keeps_the_sender(nonce: u64, value: u128, input: Vec<u8>, at: usize, bit in 0..8u8) {
            let mut raw = sign_ethereum_transaction(&key(), 1337, nonce, 50_000, None, value, &input);
            let decoded = EthereumTransaction::decode(&raw).unwrap();
            prop_assert_eq!((decoded.nonce, decoded.value, decoded.input), (nonce, value.into(), &input[..]));
            prop_assert_eq!(decoded.sender(), Some(key().address()));
            let at = at % raw.len();
            raw[at] ^= 1u8 << bit;
            let sender = EthereumTransaction::decode(&raw).ok().and_then(|changed| changed.sender());
            prop_assert_ne!(sender, Some(key().address()));
        }
    }
}
