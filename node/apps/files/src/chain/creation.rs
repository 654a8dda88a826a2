//! Creates a shared folder. Its account is derived from a temporary key, which is discarded once the writers'
//! keys have replaced it.

use super::nodes::{Node, Nodes};
use super::sender::unsendable;
use crate::error::{FileError, Result};
use crate::folder::Folder;
use quorate_sdk::delivery::Nonces;
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::proof::LightClient;
use quorate_types::state::{AccountKey, Roles};
use quorate_types::{AccountId, Instruction, OrganisationId, PublicKey, Transaction, TransactionBody};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// The keys that may write to a new shared folder (a file tree on the chain), and the folder's organisation.
#[derive(Clone, Debug)]
pub struct Writers {
    /// The writers' public keys, at most 16.
    pub keys: BTreeSet<PublicKey>,
    /// The number of writers' keys that must sign each change.
    pub threshold: u16,
    /// The organisation whose quota the folder counts against, and whose admins manage it.
    pub organisation: Option<OrganisationId>,
}

impl Writers {
    /// Creates a shared folder for these writers and returns its address. The account of `founder` registers
    /// it. All files must be encrypted for the `age` recipients, unless their list is empty.
    ///
    /// # Errors
    /// Fails if the founder may not register the account, if a key, a recipient or the threshold is invalid, or if no
    /// node responds in time.
    pub fn found(
        &self,
        recipients: &[String],
        founder: &SecretKey,
        nodes: Vec<Node>,
        trusted: LightClient,
        patience: Duration,
    ) -> Result<AccountId> {
        let nodes = Nodes::new(nodes, trusted, patience)?;
        let first_key = SecretKey::generate();
        let account = AccountId::from(first_key.public());
        let keys = List::new(self.keys.iter().map(|key| AccountKey { key: *key, weight: 1 }).collect());
        let steps = Folder::first_change_for(recipients)?;
        let set_up = steps.iter().map(|step| step.instruction(account));
        let mut set_up = set_up.collect::<Result<Vec<_>, _>>().map_err(unsendable)?;
        let keys = keys.map_err(unsendable)?;
        set_up.push(Instruction::SetAccountKeys { account, keys, threshold: self.threshold });
        // A writer can prove its commits only if a node can look up transactions by id.
        nodes.check_index()?;
        let register =
            Instruction::RegisterAccount { account, organisation: self.organisation, roles: Roles::MEMBER };
        nodes.transact(founder, &[register], "cannot register the shared folder's account")?;
        nodes.transact(&first_key, &set_up, "cannot initialise the shared folder and set its writers")?;
        Ok(account)
    }
}

impl Nodes {
    /// Commits instructions from the account of `key`, and signs again if another transaction takes the nonce. An error
    /// message starts with `context`.
    fn transact(&self, key: &SecretKey, instructions: &[Instruction], context: &str) -> Result<()> {
        let account = AccountId::from(key.public());
        let deadline = Instant::now() + self.patience;
        let failed = |why: &dyn std::fmt::Display| FileError::Node(format!("{context}: {why}"));
        while Instant::now() < deadline {
            let found = self.once(|node| node.client.account(account)).map_err(|error| failed(&error))?;
            let nonce = Nonces::starting_at(found.nonce).reserve().nonce;
            let body = TransactionBody::new(self.chain(), account, nonce, instructions.to_vec());
            let transaction =
                body.and_then(|body| Transaction::sign(body, self.chain(), &[key])).map_err(unsendable)?;
            match self.deliver(&[transaction], deadline, false) {
                Ok(Some(found)) => {
                    return found.committed.receipt.error.map_or(Ok(()), |error| Err(failed(&error)));
                }
                Ok(None) => std::thread::sleep(super::nodes::PAUSE),
                Err(error @ FileError::Unknown(_)) => return Err(error),
                Err(error) => return Err(failed(&error)),
            }
        }
        Err(FileError::Waiting)
    }
}
