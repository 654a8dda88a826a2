//! A transaction on its way from one signer to the next: a JSON file with the body's bytes, the signatures so far,
//! and what the body says. Who signs believes the bytes, and is shown what they say.

use super::arguments::bad;
use crate::cli::amounts::Units;
use crate::error::CliError;
use quorate_genesis::KeyFile;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_json, replace, write_out};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::Client;
use quorate_types::codec::{List, decode, encode};
use quorate_types::crypto::{Domain, SignedMessage, signed_bytes, verify_zip215};
use quorate_types::state::Account;
use quorate_types::transaction::ChainTag;
use quorate_types::{ChainId, PublicKey, Signature, Transaction, TransactionBody};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;

/// A body and who has signed it.
pub(super) struct Draft {
    chain: ChainId,
    body: TransactionBody,
    signatures: BTreeMap<PublicKey, Signature>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    chain_id: ChainId,
    body: String,
    signatures: BTreeMap<String, Signature>,
    /// For people; nothing is done by it.
    says: Value,
}

impl Draft {
    pub(super) const fn new(chain: ChainId, body: TransactionBody) -> Self {
        Self { chain, body, signatures: BTreeMap::new() }
    }

    /// Each time it is signed it becomes another transaction, though it says the same: what is made anew is never taken for
    /// what somebody made before.
    pub(super) fn sign(&mut self, key: &KeyFile) {
        let signature = key.secret().sign_anew(Domain::Transaction, self.chain, &self.body);
        self.signatures.insert(key.public(), signature);
    }

    /// Whose signatures hold, and whose do not.
    fn signers(&self) -> (Vec<PublicKey>, Vec<PublicKey>) {
        let message = signed_bytes(Domain::Transaction, self.chain, &self.body);
        let holds = |(key, signature): &(&PublicKey, &Signature)| {
            verify_zip215(SignedMessage { key: **key, message: &message, signature: **signature })
        };
        let (sound, unsound): (Vec<_>, Vec<_>) = self.signatures.iter().partition(holds);
        (sound.into_iter().map(|(key, _)| *key).collect(), unsound.into_iter().map(|(key, _)| *key).collect())
    }

    /// Without signatures that are not needed: whoever passes the transaction on could cut them off, and so change its id.
    pub(super) fn needed(mut self, node: &Client) -> Result<Self, CliError> {
        if self.signatures.len() < 2 {
            return Ok(self);
        }
        let mut accounts = Vec::new();
        for id in [self.body.account].into_iter().chain(self.body.parties()).chain(self.body.sponsor) {
            // What is wrong with an account the node says when it gets the transaction.
            let Ok(found) = node.account(id) else { return Ok(self) };
            let keys = List::new(found.keys).map_err(bad("the account's keys"))?;
            accounts.push((id, Account { keys, threshold: found.threshold, ..Account::default() }));
        }
        for key in self.signatures.keys().copied().collect::<Vec<_>>() {
            let rest = || self.signatures.keys().copied().filter(|other| *other != key);
            // Whoever acts for none of them agrees to something by its signature.
            let acts = accounts.iter().any(|(id, account)| account.acts(*id, key));
            if acts && accounts.iter().all(|(id, account)| account.authorises(*id, rest())) {
                self.signatures.remove(&key);
            }
        }
        Ok(self)
    }

    /// Refuses to go on with a signature that does not hold: the transaction was changed after it.
    fn check(&self) -> Result<(), CliError> {
        match self.signers().1.first() {
            None => Ok(()),
            Some(key) => Err(CliError::Usage(format!(
                "the signature of {key} is not valid: the transaction was changed after it was signed. Ask for a new signature"
            ))),
        }
    }

    /// The transaction with the signatures that it has.
    pub(super) fn signed(&self) -> Result<Transaction, CliError> {
        let signatures = self.signatures.iter().map(|(key, signature)| (*key, *signature)).collect();
        Transaction::with_signatures(self.body.clone(), signatures).map_err(bad("the transaction"))
    }

    fn says(&self) -> Value {
        let body = &self.body;
        json!({
            "account": body.account,
            "nonce": body.nonce,
            "valid_until": body.valid_until,
            "sponsor": body.sponsor,
            "instructions": body.instructions.to_vec(),
        })
    }
}

pub(super) fn read(path: &Path) -> Result<Draft, CliError> {
    Ok(read_with_words(path)?.0)
}

/// With what the file says beside the bytes.
fn read_with_words(path: &Path) -> Result<(Draft, Value), CliError> {
    let unsound = |message: String| CliError::in_file(path, message);
    let form: Form = read_json(path, FileKind::TRANSACTION)?;
    let bytes = hex::decode(&form.body).map_err(|error| unsound(format!("body: {error}")))?;
    let body: TransactionBody = decode(&bytes).map_err(|error| unsound(format!("body: {error}")))?;
    if body.chain != ChainTag::from(form.chain_id) {
        return Err(unsound(
            "chain_id: the transaction in `body` is for another chain than this field names".to_owned(),
        ));
    }
    let mut draft = Draft::new(form.chain_id, body);
    for (key, signature) in form.signatures {
        let key = key.parse().map_err(|error| unsound(format!("signatures: {error}")))?;
        if draft.signatures.insert(key, signature).is_some() {
            return Err(unsound(format!("signatures: the key {key} is listed twice. Keep only one")));
        }
    }
    Ok((draft, form.says))
}

/// The file's text.
fn text(draft: &Draft) -> Result<String, CliError> {
    let form = Form {
        chain_id: draft.chain,
        body: hex::encode(encode(&draft.body)),
        signatures: draft.signatures.iter().map(|(key, signature)| (key.to_string(), *signature)).collect(),
        says: draft.says(),
    };
    Ok(serde_json::to_string_pretty(&form).map_err(|error| CliError::Usage(error.to_string()))? + "\n")
}

/// Makes the file, and says what is in it and what to do next.
pub(super) fn write(path: &Path, draft: &Draft, units: &Units, output: Output) -> Result<(), CliError> {
    // An older one may have signatures that nobody else has.
    write_out(path, text(draft)?.as_bytes(), |_| false)?;
    show(path, draft, units, output)
}

/// Adds signatures; without any, shows what the file says.
pub(super) fn sign(path: &Path, keys: &[KeyFile], output: Output) -> Result<(), CliError> {
    let ((mut draft, says), units) = (read_with_words(path)?, Units::unknown());
    if says != draft.says() {
        output.progress(&format!(
            "warning: the description in the `says` field of {} does not match the actual transaction, \
             which is shown below",
            path.display()
        ));
    }
    if !keys.is_empty() {
        draft.check()?;
        keys.iter().for_each(|key| draft.sign(key));
        replace(path, text(&draft)?.as_bytes())?;
    }
    show(path, &draft, &units, output)?;
    draft.check()
}

fn show(path: &Path, draft: &Draft, units: &Units, output: Output) -> Result<(), CliError> {
    let (says, file) = (draft.says(), path.display());
    let (sound, unsound) = draft.signers();
    let names = |keys: &[PublicKey]| keys.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n");
    let content = format!("{:#}", units.in_words(&says));
    let has_raw_amounts = content.contains(" units\"");
    let mut rows = vec![("chain", draft.chain.to_string()), ("content", content)];
    if has_raw_amounts {
        let note = "amounts in \"units\" count the asset's smallest unit, so with two decimals, 525 units \
                    are 5.25.\n\
                    `quorate query asset ID` shows the asset's symbol and decimals";
        rows.push(("note", note.to_owned()));
    }
    rows.push(("signed by", if sound.is_empty() { "nobody".to_owned() } else { names(&sound) }));
    let next = if unsound.is_empty() {
        format!(
            "\nTo add a signature:  quorate tx sign {file} --key FILE\n\
             To submit it:        quorate tx submit {file} --rpc URL --wait\n"
        )
    } else {
        rows.push(("NOT signed", names(&unsound)));
        String::new()
    };
    let mut json = json!({ "file": path, "chain_id": draft.chain, "says": says, "signed_by": sound });
    if !unsound.is_empty() {
        json["not_signed_by"] = json!(unsound);
    }
    Ok(output.answer(&(table(&rows) + &next), &json)?)
}
