//! Recomputes the golden vectors of the formats that a proof contains.
//!
//! The SDKs have no public function for a single certificate or Merkle path. Their tests use this operation to show that the
//! packaged module, with its 32-bit and SIMD code, agrees with native code on each runtime.

use crate::tasks::{Outcome, argument, bytes};
use quorate_sdk::Error;
use quorate_sdk::types::certificate::PreparedCertificate;
use quorate_sdk::types::codec::decode;
use quorate_sdk::types::crypto::{SignedMessage, check_registrable, verify_zip215};
use quorate_sdk::types::merkle::MerkleProof;
use quorate_sdk::types::receipt::{Event, Receipt};
use quorate_sdk::types::state::{StateKey, StateValue, tree, value_hash};
use quorate_sdk::types::validator::{Card, ValidatorSet};
use quorate_sdk::types::{BlockResult, CertifiedHeader, CommitCertificate, Digest, Header};
use serde_json::{Value, json};

/// Returns the JSON fields of the test vector `vector` that can be computed from its other fields. `kind` is
/// the name of its list in `tests/vectors`.
pub(crate) fn check(arguments: &Value) -> Outcome {
    let vector = &arguments["vector"];
    let member = |name| bytes(vector, name);
    let digest = |name| argument::<Digest>(vector, name).map(|digest| digest.0);
    let set = || Ok::<_, Error>(decode::<ValidatorSet>(&bytes(arguments, "set")?)?);
    let chain = || argument(arguments, "chain");
    Ok(match argument::<String>(arguments, "kind")?.as_str() {
        "keys" => json!({ "registrable": check_registrable(argument(vector, "key")?).is_ok() }),
        "signatures" => {
            let key = argument(vector, "key")?;
            let message = &member("message")?;
            let signature = argument(vector, "signature")?;
            let zip215 = verify_zip215(SignedMessage { key, message, signature });
            // After 32 valid signatures, a key is checked with a precomputed table. The last of 40 rounds therefore tests
            // that code.
            let strict = (0..40).fold(false, |_, _| crate::key_tables::strict(key, message, &signature));
            json!({ "strict": strict, "zip215": zip215 })
        }
        "header" => json!({ "hash": decode::<Header>(&member("bytes")?)?.hash() }),
        "result" => json!({ "hash": decode::<BlockResult>(&member("bytes")?)?.hash() }),
        "receipts" => json!({ "hash": hex::encode(decode::<Receipt>(&member("bytes")?)?.hash()) }),
        "events" => json!({ "event": decode::<Event>(&member("bytes")?)? }),
        "sets" => json!({ "hash": decode::<ValidatorSet>(&member("bytes")?)?.hash() }),
        "cards" => json!({ "holds": decode::<Card>(&member("bytes")?)?.verify().is_ok() }),
        "commits" => {
            json!({ "holds": decode::<CommitCertificate>(&member("bytes")?)?.verify(&set()?, chain()?).is_ok() })
        }
        "prepares" => {
            json!({ "holds": decode::<PreparedCertificate>(&member("bytes")?)?.verify(&set()?, chain()?).is_ok() })
        }
        "headers" => {
            let header = decode::<CertifiedHeader>(&member("bytes")?)?;
            json!({ "holds": header.verify(argument(vector, "epoch")?, &set()?, chain()?).is_ok() })
        }
        "kinds" => {
            let key = decode::<StateKey>(&member("key_bytes")?)?;
            let value = decode::<StateValue>(&member("value_bytes")?)?;
            json!({ "key_hash": hex::encode(key.hash().0), "value_hash": hex::encode(value_hash(&key, &value).0) })
        }
        "lists" => {
            json!({ "holds": decode::<MerkleProof>(&member("bytes")?)?.verify(argument(vector, "root")?, &digest("item")?) })
        }
        "proofs" => {
            let key = decode::<StateKey>(&member("key")?)?.hash();
            let found = decode::<tree::Proof>(&member("bytes")?)?.verify(&digest("root")?, &key);
            json!({ "holds": found.is_ok(), "value_hash": found.ok().flatten().map(|value| hex::encode(value.0)) })
        }
        kind => return Err(Error::invalid(format_args!("there are no vectors of the kind {kind:?}"))),
    })
}
