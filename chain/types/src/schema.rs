//! JSON Schemas for the types with a custom JSON form. All other types derive their schemas.

use crate::codec::{Bytes, List, Text};
use crate::ids::{
    AccountId, Address, Amount, AssetId, BlockHash, ChainId, CollectionId, Commitment, Digest, MerkleRoot,
    OrganisationId, PublicKey, ResultHash, Signature, StateRoot, TransactionId, ValidatorSetHash, Word,
};
use crate::proof::HexEncoded;
use crate::service::ServiceId;
use crate::state::Roles;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use std::borrow::Cow;

macro_rules! text {
    ($($name:ident: $pattern:literal, $what:literal;)*) => {$(
        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!({ "type": "string", "pattern": $pattern, "description": $what })
            }
        }
    )*};
}

text! {
    Amount: "^[0-9]{1,39}$",
        "An amount of an asset in its smallest unit, as a decimal string.";
    AssetId: "^[0-9a-f]{64}$",
        "The id of an asset, in hexadecimal. The native asset has the all-zero id.";
    BlockHash: "^[0-9a-f]{64}$",
        "The hash of a block's header, in hexadecimal. At height 0, it is the chain id.";
    ChainId: "^[0-9a-f]{64}$",
        "The id of a chain, which is the hash of its genesis document, in hexadecimal.";
    Digest: "^[0-9a-f]{64}$",
        "A 32-byte hash, in hexadecimal.";
    MerkleRoot: "^[0-9a-f]{64}$",
        "The root of the Merkle tree of a block's transactions or receipts, or a node of that tree, in \
         hexadecimal.";
    OrganisationId: "^[0-9a-f]{64}$",
        "The id of an organisation, which is its public identity key, in hexadecimal.";
    PublicKey: "^[0-9a-f]{64}$",
        "An Ed25519 public key, in hexadecimal.";
    ResultHash: "^[0-9a-f]{64}$",
        "The hash of a block's execution result, in hexadecimal.";
    StateRoot: "^[0-9a-f]{64}$",
        "The Merkle root of the entire state, in hexadecimal.";
    TransactionId: "^[0-9a-f]{64}$",
        "The id of a transaction, which is the BLAKE3 hash of all its bytes, in hexadecimal.";
    ValidatorSetHash: "^[0-9a-f]{64}$",
        "The hash of a validator set, in hexadecimal.";
    Signature: "^[0-9a-f]{128}$",
        "An Ed25519 signature, in hexadecimal.";
    AccountId: "^([0-9a-f]{64}|quorate1[02-9ac-hj-np-z]{58}|0x[0-9a-fA-F]{40})$",
        "The address of an account, which is its first public key, in hexadecimal. Requests can also use \
         the bech32m form (quorate1…), or the Ethereum address of a wallet account.";
    ServiceId: "^[a-z0-9_-]{1,28}:[0-9]{1,10}$",
        "The name and version of a service, such as kv:1.";
    Address: "^0x[0-9a-fA-F]{40}$",
        "A 20-byte Ethereum address.";
    Word: "^0x[0-9a-fA-F]{64}$",
        "A 32-byte big-endian EVM word.";
    CollectionId: "^[0-9a-f]{64}$",
        "The id of a collection of private records, in hexadecimal.";
    Commitment: "^[0-9a-f]{64}$",
        "The salted hash that identifies a private record, in hexadecimal.";
}

impl<T: JsonSchema, const MIN: usize, const MAX: usize> JsonSchema for List<T, MIN, MAX> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        format!("List_{MIN}_{MAX}_of_{}", T::schema_name()).into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let items = generator.subschema_for::<T>();
        json_schema!({ "type": "array", "items": items, "minItems": MIN, "maxItems": MAX })
    }
}

impl<const MAX: usize> JsonSchema for Bytes<MAX> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        format!("Bytes_{MAX}").into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "pattern": "^([0-9a-fA-F]{2})*$", "maxLength": 2 * MAX })
    }
}

impl<const MAX: usize> JsonSchema for Text<MAX> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        format!("Text_{MAX}").into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "minLength": 1, "maxLength": MAX })
    }
}

impl<T> JsonSchema for HexEncoded<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Hexed".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "type": "string",
            "pattern": "^([0-9a-fA-F]{2})*$",
            "description": "A value in its canonical binary encoding, in hexadecimal."
        })
    }
}

impl JsonSchema for Roles {
    fn schema_name() -> Cow<'static, str> {
        "Roles".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let names: Vec<_> = Self::KNOWN.names().collect();
        json_schema!({ "type": "array", "items": { "type": "string", "enum": names } })
    }
}
