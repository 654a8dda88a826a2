//! What a supervisor has done in the node's folder. An intruder may have laid links and traps there, so each chore is a process
//! of the clean program with no more rights than the node: the question on its standard input, the answer on its output.

use super::mend::{Doubt, mend};
use super::tidy::tidy;
use crate::error::NodeError;
use crate::files::replace;
use quorate_genesis::{HotKeys, member};
use quorate_types::PublicKey;
use quorate_types::validator::Card;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::Path;

/// The hidden command that does one.
pub(crate) const COMMAND: &str = "supervised-chore";

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Chore {
    /// Before a clean start. Gives what it has found.
    Tidy,
    /// After one that has failed. Gives what it has found.
    Mend(Doubt),
    /// Gives the seeds of a new consensus and network key.
    MakeKeys,
    /// This card has the seat. Other keys go, but for the one before it: that is for the node to erase (R46).
    Settle(Box<Card>, PublicKey),
}

/// Does the chore that standard input names.
pub(crate) fn work(home: &Path, clean: &Path) -> Result<Value, NodeError> {
    let chore = serde_json::from_reader(std::io::stdin().lock());
    Ok(match chore.map_err(|error| NodeError::Usage(format!("no chore: {error}")))? {
        Chore::Tidy => json!(tidy(home)?),
        Chore::Mend(doubt) => json!(mend(home, clean, doubt)?),
        Chore::MakeKeys => {
            let keys = HotKeys::make(home)?;
            json!([*keys.consensus().secret().seed(), *keys.network()?.secret().seed()])
        }
        Chore::Settle(card, before) => {
            replace(&member::card_path(home), &member::card_json(&card)?)?;
            let is_other =
                |keys: &&HotKeys| ![card.validator.consensus, before].contains(&keys.consensus().public());
            HotKeys::found(home)?.iter().filter(is_other).try_for_each(HotKeys::erase)?;
            super::tidy::remove_lone_network_keys(home)?;
            Value::Null
        }
    })
}
