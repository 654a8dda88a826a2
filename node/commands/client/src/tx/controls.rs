//! The subcommands of `quorate tx` that add and use an asset's *controls*, which are powers such as pausing. They belong to the
//! account that has the asset's *office*, at first its issuer, and to the delegates that it names.

use super::builder::StepBuilder;
use crate::amounts::AssetArg;
use crate::error::{Error, reject};
use crate::options::values::{account_id, payee};
use clap::{Args, Subcommand};
use quorate_rpc_client::types::amount::WrittenAmount;
use quorate_rpc_client::types::operations::{Operation, REASON_BYTES_MAX};
use quorate_rpc_client::types::payees::Payee;
use quorate_types::codec::Text;
use quorate_types::state::Power;
use quorate_types::{AccountId, Step, Word};

#[derive(Debug, Subcommand)]
pub enum ControlCommand {
    /// Give an asset's issuer powers such as pausing and forced transfers.
    ///
    /// The asset must be freezable, and the sender must be its issuer and hold the whole supply. The sender then holds the
    /// asset's office, which has these powers. No power can be added later. The command also links the asset.
    ///
    /// The chain needs protocol version 4 with contracts enabled.
    ControlAsset {
        /// The powers to keep, separated by commas: approve (only approved holders may receive), pause, force (forced
        /// transfers), mint and freeze. Omitting mint or freeze gives it up for ever.
        #[arg(long, value_name = "POWERS", value_delimiter = ',', required = true)]
        powers: Vec<Power>,
    },
    /// Allow an account to receive a controlled asset, or revoke that.
    ApproveHolder {
        /// The address of the account, wallet or contract.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        holder: AccountId,
        /// Revoke the approval. The holder keeps its balance, and can still transfer it.
        #[arg(long)]
        revoke: bool,
    },
    /// Stop all movements of a controlled asset except forced transfers.
    Pause,
    /// End the pause of a controlled asset.
    Unpause,
    /// Move a controlled asset without its holder's signature.
    ///
    /// This works during a pause and for a frozen holder. The receiver must be able to receive the asset.
    ForceTransfer {
        /// The address of the holder that loses the amount.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id, required_unless_present = "hold")]
        from: Option<AccountId>,
        /// The id of a hold that loses the amount instead.
        #[arg(long, value_name = "ID", conflicts_with = "from")]
        hold: Option<Word>,
        /// The address of the receiving account.
        #[arg(long, value_name = "ADDRESS", value_parser = payee)]
        to: Payee,
        /// The amount, such as "5.25 EUR" or "525 units".
        #[arg(long, value_name = "AMOUNT")]
        amount: WrittenAmount,
        /// The reason, such as the number of a court order, of at most 256 bytes. It is public for ever.
        #[arg(long, value_name = "TEXT", value_parser = reason)]
        reason: Text<REASON_BYTES_MAX>,
    },
    /// Grant powers over a controlled asset to an account or a contract.
    ///
    /// Only the asset's office can delegate. The grant replaces the delegate's earlier powers and mint limit.
    Delegate {
        /// The delegate's address.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        to: AccountId,
        /// The delegate's powers, separated by commas: approve, pause, force, mint or freeze.
        #[arg(long, value_name = "POWERS", value_delimiter = ',', required_unless_present = "revoke")]
        powers: Vec<Power>,
        /// The total that the delegate may mint from now on, such as "5000.00 EUR". The power mint requires it.
        #[arg(long, value_name = "AMOUNT")]
        mint_limit: Option<WrittenAmount>,
        /// Remove the delegate.
        #[arg(long, conflicts_with_all = ["powers", "mint_limit"])]
        revoke: bool,
    },
    /// Give up powers over a controlled asset for ever.
    ///
    /// The delegates lose them too. Renouncing approve lets everybody receive the asset, and renouncing pause ends a pause.
    Renounce {
        /// The powers to give up, separated by commas: approve, pause, force, mint or freeze.
        #[arg(long, value_name = "POWERS", value_delimiter = ',', required = true)]
        powers: Vec<Power>,
    },
    /// Offer the office of a controlled asset to another issuer.
    ///
    /// The sender keeps its powers until the successor runs `quorate tx accept-office`.
    OfferOffice {
        /// The successor's address.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id, required_unless_present = "withdraw")]
        to: Option<AccountId>,
        /// Withdraw the offer.
        #[arg(long, conflicts_with = "to")]
        withdraw: bool,
    },
    /// Take the office of a controlled asset that was offered to the sender.
    ///
    /// The sender needs the role issuer. The previous office and all delegates lose their powers.
    AcceptOffice,
}

#[derive(Debug, Args)]
pub struct TargetAsset {
    /// The asset's id, its ERC-20 address or its symbol. A symbol selects only an asset that the sender has issued, so
    /// a delegate or a successor must give the id or the address.
    #[arg(long, value_name = "ASSET")]
    asset: AssetArg,
}

fn reason(text: &str) -> Result<Text<REASON_BYTES_MAX>, String> {
    if text.is_empty() {
        return Err("the reason must not be empty".to_owned());
    }
    Text::new(text).map_err(|error| error.0.to_string())
}

impl ControlCommand {
    pub(super) fn steps(&self, target: &TargetAsset, builder: &StepBuilder) -> Result<Vec<Step>, Error> {
        let StepBuilder { sender, units, .. } = *builder;
        let asset = target.asset.managed_by(sender, units)?;
        let read = |written| units.read(written, Some(asset), sender).map(|(_, amount)| amount);
        builder.steps(match *self {
            Self::ControlAsset { ref powers } => {
                Operation::ControlAsset { asset, powers: powers.clone().into() }
            }
            Self::ApproveHolder { holder, revoke } => {
                Operation::ApproveHolder { asset, holder, approved: !revoke }
            }
            Self::Pause => Operation::PauseAsset { asset, paused: true },
            Self::Unpause => Operation::PauseAsset { asset, paused: false },
            Self::ForceTransfer { from, hold, to, ref amount, ref reason } => {
                let amount = read(amount)?;
                let to = builder.session.payee(to)?;
                let reason = reason.clone();
                match (from, hold) {
                    (Some(holder), _) => Operation::ForceTransfer { asset, holder, to, amount, reason },
                    (_, Some(hold)) => Operation::ForceTransferFromHold { asset, hold, to, amount, reason },
                    _ => return reject("give --from or --hold"),
                }
            }
            Self::Delegate { to, ref powers, ref mint_limit, .. } => {
                if powers.contains(&Power::Mint) != mint_limit.is_some() {
                    return reject("the power mint and --mint-limit need each other. Give both or neither");
                }
                let mint_limit = mint_limit.as_ref().map(read).transpose()?.unwrap_or_default();
                Operation::SetDelegate { asset, delegate: to, powers: powers.clone().into(), mint_limit }
            }
            Self::Renounce { ref powers } => {
                Operation::RenouncePowers { asset, powers: powers.clone().into() }
            }
            Self::OfferOffice { to, .. } => Operation::OfferOffice { asset, to },
            Self::AcceptOffice => Operation::AcceptOffice { asset },
        })
    }
}
