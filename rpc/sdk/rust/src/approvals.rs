//! Compares the signatures of a transaction file with the nonce, keys and thresholds of its accounts, and merges copies.

use crate::client::Client;
use crate::error::Error;
use crate::host::Signer;
use crate::multi_party::sign_file;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::key_changes::signing_keys;
use quorate_rpc_types::state::{Account, AccountView};
use quorate_rpc_types::transaction_file::TransactionFile;
use quorate_types::state::AccountKey;
use quorate_types::{AccountId, Address, Height, Instruction, PublicKey, Step, TransactionBody};
use serde::Serialize;
use std::fmt;

/// The signatures that one account has given to a transaction. It is displayed as `1 of 2 for quorate1…`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Approval {
    /// The sender, the sponsor or the actor of a step.
    pub account: AccountId,
    /// The total weight of the account's keys that have a valid signature in the file.
    pub weight: u32,
    /// The weight that the account needs.
    pub threshold: u16,
    /// The account's keys that have signed.
    pub signed: Vec<PublicKey>,
    /// The account's other keys.
    pub missing: Vec<PublicKey>,
    #[serde(skip)]
    keys: Vec<AccountKey>,
}

/// The state of a transaction file on the chain. It has only a warning if the client verifies proofs and the chain has no
/// block yet, because nothing can be proven then.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Approvals {
    /// The accounts that must sign, starting with the sender.
    pub accounts: Vec<Approval>,
    /// The reason why the file cannot be committed any more, if its nonce is used or it has expired.
    pub void: Option<String>,
    /// The keys that have signed the file, but belong to none of its accounts. Nodes reject the transaction until their
    /// signatures are removed.
    pub foreign: Vec<PublicKey>,
    /// The keys that may sign, or `None` if they are not known.
    #[serde(skip)]
    permitted: Option<Vec<PublicKey>>,
    #[serde(skip)]
    notes: Vec<String>,
}

/// Returns a key's name, which for a wallet is its Ethereum address.
#[must_use]
pub fn signer_name(key: PublicKey) -> String {
    AccountId(key.0).wallet_address().map_or_else(|| key.to_string(), Address::checksummed)
}

/// Returns an account's keys. An account that lists none, or does not exist yet, has the key of its address.
pub(crate) fn keys_of(id: AccountId, account: Option<&AccountView>) -> Vec<AccountKey> {
    signing_keys(id, account.map_or(&[], |account| &account.keys))
}

impl fmt::Display for Approval {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} for {}", self.weight, self.threshold, visible(self.account))?;
        if self.weight < u32::from(self.threshold) {
            let missing: Vec<_> = self.missing.iter().copied().map(signer_name).collect();
            write!(f, ", not yet signed by {}", missing.join(", "))?;
        }
        Ok(())
    }
}

impl Approvals {
    /// Counts the file's signatures again after they have changed, without asking a node.
    pub fn recount(&mut self, file: &TransactionFile) {
        let (valid, _) = file.signers();
        for approval in &mut self.accounts {
            let signed = approval.keys.iter().filter(|listed| valid.contains(&listed.key));
            approval.weight = signed.map(|listed| u32::from(listed.weight)).sum();
            (approval.signed, approval.missing) =
                approval.keys.iter().map(|listed| listed.key).partition(|key| valid.contains(key));
        }
        self.foreign = file.keys().into_iter().filter(|key| !self.permits(*key)).collect();
    }

    fn permits(&self, key: PublicKey) -> bool {
        self.permitted.as_ref().is_none_or(|keys| keys.contains(&key))
    }

    /// Checks that a signature by `key` would be of use.
    ///
    /// # Errors
    /// Fails if the file is void, or if the key belongs to none of the transaction's accounts.
    pub fn check_signer(&self, key: PublicKey) -> Result<(), Error> {
        if let Some(void) = &self.void {
            return Err(Error::invalid(format_args!("nothing was signed. {void}")));
        }
        self.permits(key).then_some(()).ok_or_else(|| {
            Error::invalid(format_args!(
                "nothing was signed, because the key {} belongs to none of the transaction's accounts, and nodes would \
                 reject the transaction with its signature. Use another key",
                signer_name(key)
            ))
        })
    }

    /// Returns the obstacles to the transaction's commit, apart from missing signatures.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        let foreign = self.foreign.iter().copied().map(signer_name).map(|key| {
            format!(
                "The key {key} belongs to none of the transaction's accounts, so nodes reject the transaction. Remove its \
                 signature, for example with: quorate tx unsign FILE --signer {key}"
            )
        });
        self.void.iter().chain(&self.notes).cloned().chain(foreign).collect()
    }

    /// Compares a transaction with the state of its sender at `height`, and with the local clock.
    fn check_sender(&mut self, body: &TransactionBody, sender: &AccountView, height: Height, now_ms: u64) {
        let has_passed = |step: &Step| match step.instruction {
            Instruction::RequireTimeBefore { time_ms } => time_ms.0 <= now_ms,
            Instruction::RequireHeightBelow { height: limit } => limit <= height.next(),
            _ => false,
        };
        if body.nonce >= sender.nonce && body.instructions.iter().any(has_passed) {
            self.notes.push("By the chain's height or this machine's clock, the deadline has passed, so the transaction will fail.".to_owned());
        }
        let nonce = body.nonce;
        let next = sender.nonce;
        if nonce < next {
            self.void = Some(format!(
                "The file is void, because the sender has used its nonce {nonce}, for this transaction or for another. Before \
                 you pay again, find out which with: quorate tx status --file FILE"
            ));
        } else if body.valid_until != Height::ZERO && body.valid_until <= height {
            self.void = Some(format!(
                "The file is void, because it has expired at height {}. Ask its author for a new one.",
                body.valid_until
            ));
        } else if nonce > next {
            self.notes.push(format!(
                "The transaction has the nonce {nonce}, so it must wait for earlier ones. The sender's next nonce is {next}."
            ));
        }
    }
}

impl Client {
    /// Checks a transaction file against the current nonce, keys and thresholds of its accounts.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn approvals(&self, file: &TransactionFile) -> Result<Approvals, Error> {
        let mut approvals = match self.read_accounts(&file.body).await {
            Err(error) if error.is_before_first_block() => {
                let note = format!("The nonce and the keys cannot be checked: {error}");
                Approvals { notes: vec![note], ..Approvals::default() }
            }
            read => read?,
        };
        approvals.recount(file);
        Ok(approvals)
    }

    async fn read_accounts(&self, body: &TransactionBody) -> Result<Approvals, Error> {
        let mut approvals = Approvals::default();
        let mut permitted = Vec::new();
        for id in [body.account].into_iter().chain(body.parties()).chain(body.sponsor) {
            if approvals.accounts.iter().any(|approval| approval.account == id) {
                continue;
            }
            let found = self.possibly_stale(Account::new(id)).await?;
            match &found.value {
                Some(sender) if id == body.account => {
                    approvals.check_sender(body, sender, found.height, self.0.host.unix_ms())
                }
                Some(_) => {}
                None => approvals.notes.push(format!("The account {} does not exist yet.", visible(id))),
            }
            let keys = keys_of(id, found.value.as_ref());
            permitted.extend(keys.iter().map(|listed| listed.key));
            let threshold = found.value.map_or(1, |account| account.threshold);
            approvals.accounts.push(Approval {
                account: id,
                weight: 0,
                threshold,
                signed: Vec::new(),
                missing: Vec::new(),
                keys,
            });
        }
        // An account that a step registers or assigns to an organisation may sign to give its consent.
        for step in body.instructions.iter() {
            match step.instruction {
                Instruction::RegisterAccount { account, .. } => permitted.push(PublicKey(account.0)),
                Instruction::SetAccountOrganisation { account, .. } => {
                    let found = self.possibly_stale(Account::new(account)).await?.value;
                    permitted.extend(keys_of(account, found.as_ref()).iter().map(|listed| listed.key));
                }
                _ => {}
            }
        }
        Ok(Approvals { permitted: Some(permitted), ..approvals })
    }

    /// Adds a signature to a transaction file as [`sign_file`] does, but only if it would be of use.
    ///
    /// # Errors
    /// Also fails if the file is void or for another chain, or if the key belongs to none of its accounts.
    pub async fn approve(&self, file: &mut TransactionFile, signer: &dyn Signer) -> Result<(), Error> {
        self.check_file(file).await?;
        self.approvals(file).await?.check_signer(signer.public_key())?;
        self.check_consent(&file.body, &[signer.public_key()]).await?;
        sign_file(file, signer).await
    }
}

/// Adds the signatures of a copy that was signed in parallel to `file`. This needs no node.
///
/// # Errors
/// Fails, and leaves `file` unchanged, if the copy has another transaction, or if the signatures are invalid or too many.
pub fn merge_files(file: &mut TransactionFile, copy: &TransactionFile) -> Result<(), Error> {
    if (file.chain, &file.body) != (copy.chain, &copy.body) {
        return Err(Error::invalid(
            "the files contain different transactions, so their signatures cannot be merged. Sign copies of one file",
        ));
    }
    copy.check_signatures().map_err(Error::invalid)?;
    let mut merged = file.clone();
    merged.add_missing(copy);
    merged.check_signatures().map_err(Error::invalid)?;
    *file = merged;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_types::idempotency::unique_marker;
    use quorate_types::crypto::{Domain, SecretKey};
    use quorate_types::transaction::KeyWitness;
    use quorate_types::{ChainId, Nonce};

    fn key(seed: u8) -> SecretKey {
        SecretKey::from_seed(&[seed; 32])
    }

    fn signed_by(seeds: &[u8]) -> TransactionFile {
        let chain = ChainId([1; 32]);
        let steps = vec![unique_marker(0).instruction];
        let mut file = TransactionFile::new(
            chain,
            TransactionBody::new(chain, AccountId([9; 32]), Nonce(4), steps).unwrap(),
        );
        for key in seeds.iter().copied().map(key) {
            file.add(KeyWitness::Ed25519 {
                key: key.public(),
                signature: key.sign(Domain::Transaction, chain, &file.body),
            });
        }
        file
    }

    #[test]
    fn only_valid_signatures_of_an_accounts_keys_count_with_their_weights() {
        let keys =
            [(1, 2), (2, 1), (3, 1)].map(|(seed, weight)| AccountKey { key: key(seed).public(), weight });
        let account = AccountId([9; 32]);
        let signed = Vec::new();
        let missing = Vec::new();
        let mut approvals = Approvals {
            accounts: vec![Approval {
                account,
                weight: 0,
                threshold: 3,
                signed,
                missing,
                keys: keys.to_vec(),
            }],
            permitted: Some(keys.iter().map(|listed| listed.key).collect()),
            ..Approvals::default()
        };
        let mut file = signed_by(&[1, 4]);
        file.add(KeyWitness::Ed25519 {
            key: key(2).public(),
            signature: key(2).sign_bytes(b"something else"),
        });
        approvals.recount(&file);
        assert!(approvals.accounts[0].to_string().starts_with("2 of 3 for quorate1"));
        assert_eq!(approvals.accounts[0].missing, [key(2).public(), key(3).public()]);
        assert_eq!(approvals.foreign, [key(4).public()]);
        assert!(
            approvals.check_signer(key(3).public()).is_ok()
                && approvals.check_signer(key(4).public()).is_err()
        );
    }

    #[test]
    fn a_merge_takes_only_valid_signatures_of_the_same_transaction() {
        let mut file = signed_by(&[1, 2]);
        merge_files(&mut file, &signed_by(&[1, 3])).unwrap();
        assert_eq!(file, signed_by(&[1, 2, 3]));
        let mut other = signed_by(&[4]);
        let mut forged = signed_by(&[]);
        other.body.nonce = Nonce(5);
        forged.add(KeyWitness::Ed25519 {
            key: key(4).public(),
            signature: key(4).sign_bytes(b"something else"),
        });
        for copy in [other, forged, signed_by(&Vec::from_iter(4..=100))] {
            assert!(merge_files(&mut file, &copy).is_err());
            assert_eq!(file, signed_by(&[1, 2, 3]));
        }
    }
}
