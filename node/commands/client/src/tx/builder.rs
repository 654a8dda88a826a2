//! Turns an [`Operation`] (a call of a system contract of protocol version 4) into a transaction's steps (instructions).
//!
//! Operations concern an account's organisation, *holds* (amounts in escrow) and an asset's *controls* (powers such as pausing,
//! which the account with the asset's *office* has). They often need other steps first. In particular, contracts can use a native
//! account or asset only after a step has *linked* it to its Ethereum address.

use super::review::check_payees;
use crate::account_keys::is_key_of;
use crate::amounts::Units;
use crate::error::{Error, invalid_value, reject};
use crate::links::{issuer_name, name};
use crate::sdk::{explain_refusal, run};
use crate::session::Session;
use crate::system_state::controls;
use quorate_platform::clock::now;
use quorate_rpc_client::types::contracts::{AnyAddress, EthereumAddress};
use quorate_rpc_client::types::operations::Operation;
use quorate_rpc_client::types::payees::token_recipient;
use quorate_rpc_client::types::state::{Account, Asset, AssetView};
use quorate_types::codec::List;
use quorate_types::contracts::LinkKind;
use quorate_types::state::{Power, Powers, Roles};
use quorate_types::{
    AccountId, AssetId, ChainId, Digest, Height, Instruction, Nonce, OrganisationId, PublicKey, Step,
    TransactionBody,
};
use std::collections::BTreeSet;

const YEAR_MS: u64 = 366 * 24 * 3_600_000;

/// The context in which the steps of one transaction are built.
pub(super) struct StepBuilder<'a> {
    /// The node that is read, and the user who is warned.
    pub session: &'a Session,
    /// The lookup of symbols and decimals.
    pub units: &'a Units,
    /// The account that sends the transaction.
    pub sender: AccountId,
    /// The keys that sign for the sender and the other parties.
    pub signers: Vec<PublicKey>,
    /// Whether links are added even if they exist, because a repetition with an idempotency key needs the same steps.
    pub is_repeatable: bool,
}

impl<'a> StepBuilder<'a> {
    /// Creates a builder that knows no signers.
    pub(super) const fn new(session: &'a Session, units: &'a Units, sender: AccountId) -> Self {
        Self { session, units, sender, signers: Vec::new(), is_repeatable: false }
    }

    /// Returns an operation's step, after the steps that it needs. It tells the user of the amounts and risks.
    pub(super) fn steps(&self, operation: Operation) -> Result<Vec<Step>, Error> {
        let step = Step::from(operation.instruction());
        let draft = unsigned_body(ChainId::default(), self.sender, vec![step.clone()])?;
        run(self.session.sdk()?.check_version(&draft, Vec::new()))?;
        if let Some(asset) = controlled_asset(&operation)
            && controls(self.session, asset)?.is_none()
        {
            self.issued_asset(asset)?;
            return reject(format!(
                "the asset {asset} has no controls. On protocol version 4, its issuer can add them with `quorate tx \
                 control-asset` while it holds the whole supply"
            ));
        }
        let preparation = self.preparation(&operation)?;
        check_payees(self.session, [&step])?;
        self.announce(&operation)?;
        Ok(preparation.into_iter().map(Step::from).chain([step]).collect())
    }

    /// Returns the step of a contract call whose `arguments` somebody has typed, and checks the payee of an ERC-20 transfer.
    pub(super) fn typed_call(&self, call: Instruction, arguments: &[String]) -> Result<Step, Error> {
        if token_recipient(&call).is_some() {
            let written = arguments.iter().map(|argument| (&call, Some(argument.as_str()))).collect();
            run(self.session.sdk()?.check_token_payees(written)).map_err(explain_refusal)?;
        }
        Ok(call.into())
    }

    /// Returns the steps that move an account to another organisation: one for each admin who agrees, and then the account's own.
    /// Without `admins`, they are the admins among the sender and the signers.
    pub(super) fn move_account(
        &self,
        account: AccountId,
        organisation: Option<OrganisationId>,
        admins: &[AccountId],
    ) -> Result<Vec<Step>, Error> {
        let mut admins =
            if admins.is_empty() { self.signing_admins()? } else { admins.iter().copied().collect() };
        admins.remove(&account);
        // The account is shown, because by default it is that of the first --key, which the user may not expect.
        self.session.user.progress(&format!("moving the account {}", name(account)));
        if self.session.node.account(account)?.roles.has(Roles::ADMIN) {
            let warning = format!("the move takes the role admin from {}", name(account));
            self.session.user.confirm_risk(&warning, "Continue?")?;
        }
        let operation = Operation::MoveAccount { account, organisation };
        self.announce(&operation)?;
        let step = |party| Step {
            actor: (party != self.sender).then_some(party),
            instruction: operation.instruction(),
        };
        Ok(admins.into_iter().chain([account]).map(step).collect())
    }

    fn signing_admins(&self) -> Result<BTreeSet<AccountId>, Error> {
        let mut admins = BTreeSet::new();
        for id in self.signers.iter().map(|key| AccountId::from(*key)).chain([self.sender]) {
            let Some(account) = self.session.find(Account::new(id))? else { continue };
            let signs = id == self.sender || self.signers.iter().any(|key| is_key_of(&account, id, *key));
            if signs && account.roles.has(Roles::ADMIN) {
                admins.insert(id);
            }
        }
        Ok(admins)
    }

    /// Refuses an operation that cannot succeed, and returns the steps that must come before it.
    fn preparation(&self, operation: &Operation) -> Result<Vec<Instruction>, Error> {
        let mut steps = Vec::new();
        match *operation {
            Operation::ControlAsset { asset, powers } => {
                let asset = self.issued_asset(asset)?;
                self.check_controls(&asset, powers)?;
                steps.extend(self.asset_link(&asset)?);
            }
            Operation::AdmitWallet { .. } => {
                let sender = self.session.find(Account::new(self.sender))?;
                if sender.is_some_and(|sender| !sender.roles.has(Roles::ADMIN)) {
                    return reject(
                        "the sender is not an admin, so it cannot admit a wallet to an organisation. Check --key",
                    );
                }
            }
            // An address can be approved before its account exists.
            Operation::ApproveHolder { holder, approved: true, .. }
                if self.session.find(Account::new(holder))?.is_some() =>
            {
                steps.extend(self.account_link(holder)?);
            }
            Operation::ForceTransfer { to, .. }
            | Operation::ForceTransferFromHold { to, .. }
            | Operation::SetDelegate { delegate: to, .. }
            | Operation::OfferOffice { to: Some(to), .. } => steps.extend(self.account_link(to)?),
            Operation::CreateHold { asset, amount, beneficiary, arbiter, .. } => {
                for party in arbiter.into_iter().chain([beneficiary]) {
                    steps.extend(self.account_link(party)?);
                }
                if asset != AssetId::NATIVE && controls(self.session, asset)?.is_none() {
                    steps.extend(self.asset_link(&self.issued_asset(asset)?)?);
                    steps.push(Operation::ApproveEscrow { asset, amount }.instruction());
                }
            }
            _ => {}
        }
        Ok(steps)
    }

    fn account_link(&self, account: AccountId) -> Result<Option<Instruction>, Error> {
        if account.wallet_address().is_some() {
            return Ok(None);
        }
        let found = self.session.find(EthereumAddress::new(AnyAddress::Account(account)))?;
        let Some(found) = found.filter(|found| found.account.is_some()) else {
            return reject(format!(
                "the account {} does not exist. Check the address, or ask an admin to register it with `quorate tx \
                 register-account`",
                name(account)
            ));
        };
        (self.is_repeatable || !found.linked).then(|| link_account(account)).transpose()
    }

    fn asset_link(&self, asset: &AssetView) -> Result<Option<Instruction>, Error> {
        let found = self.session.find(EthereumAddress::new(AnyAddress::Account(AccountId(asset.id.0))))?;
        let link = (asset.issuer == Some(self.sender))
            .then_some(Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.id.0) });
        if found.is_some_and(|found| found.linked) {
            return Ok(link.filter(|_| self.is_repeatable));
        }
        if link.is_none() {
            return reject(format!(
                "the asset is not linked. Ask its issuer {} to run: quorate tx link-address --asset {}",
                issuer_name(asset.issuer),
                asset.id
            ));
        }
        self.session.user.progress("linking the asset, which makes it an ERC-20 token for ever");
        Ok(link)
    }

    fn issued_asset(&self, id: AssetId) -> Result<AssetView, Error> {
        let found = self.session.find(Asset::new(id))?.filter(|asset| asset.issuer.is_some());
        found.ok_or_else(|| Error::Usage(format!("there is no issued asset {id}. Check --asset")))
    }

    /// Rejects controls that an asset cannot get, and warns if its issuer would lose a power that it has now.
    fn check_controls(&self, asset: &AssetView, powers: Powers) -> Result<(), Error> {
        if asset.issuer != Some(self.sender) {
            let issuer = issuer_name(asset.issuer);
            return reject(format!("only the asset's issuer {issuer} can add controls. Check --key"));
        }
        if !asset.rules.freeze {
            return reject("only a freezable asset can have controls. Create another one with --freezable");
        }
        if powers.has(Power::Mint) && !asset.rules.mint {
            return reject("the asset is not mintable. Remove mint from --powers");
        }
        let present = asset.rules.mint.then_some(Power::Mint).into_iter().chain([Power::Freeze]);
        let lost: Vec<_> = present.filter(|power| !powers.has(*power)).collect();
        if lost.is_empty() {
            return Ok(());
        }
        let lost = Powers::from(lost);
        let warning =
            format!("the issuer gives up these powers for ever, because --powers omits them: {lost}");
        self.session.user.confirm_risk(&warning, "Continue?")
    }

    /// Tells the user what an operation does, and asks for confirmation if it is unusually risky.
    fn announce(&self, operation: &Operation) -> Result<(), Error> {
        let user = &self.session.user;
        let units = self.units;
        let force = |asset, amount, from: String, to| {
            let amount = units.exactly(asset, amount);
            user.progress(&format!("forcing a transfer of {amount} from {from} to {}", name(to)));
        };
        match *operation {
            Operation::ForceTransfer { asset, holder, to, amount, .. } => {
                force(asset, amount, name(holder), to)
            }
            Operation::ForceTransferFromHold { asset, hold, to, amount, .. } => {
                force(asset, amount, format!("the hold {hold}"), to);
            }
            Operation::CreateHold { asset, amount, beneficiary, deadline_ms, .. } => {
                let amount = units.exactly(asset, amount);
                let deadline = deadline_ms.utc();
                user.progress(&format!("holding {amount} for {} until {deadline}", name(beneficiary)));
                if deadline_ms.0.saturating_sub(now().0) > YEAR_MS {
                    let warning = format!(
                        "the payer cannot take the amount back before {deadline}, which is over a year away"
                    );
                    user.confirm_risk(&warning, "Continue?")?;
                }
            }
            Operation::Consent { organisation }
            | Operation::MoveAccount { organisation: Some(organisation), .. } => {
                user.progress(&format!(
                    "consenting to the organisation {organisation}, whose admins can then replace the account's keys"
                ));
            }
            Operation::RenouncePowers { asset, powers } => {
                user.progress(&format!("giving up these powers over the asset {asset} for ever: {powers}"));
            }
            Operation::SetDelegate { delegate, powers, .. } if powers != Powers::default() => {
                let account = self.session.find(Account::new(delegate))?;
                if let Some(organisation) = account.and_then(|account| account.organisation) {
                    user.warn(&format!(
                        "the delegate belongs to the organisation {organisation}. Once it has consented, that \
                         organisation's admins can replace its keys and use these powers"
                    ));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Returns a body with exactly these steps, and without a nonce. A body that is only checked, and never signed, needs no real `chain`.
pub(super) fn unsigned_body(
    chain: ChainId,
    account: AccountId,
    steps: Vec<Step>,
) -> Result<TransactionBody, Error> {
    Ok(TransactionBody {
        chain: chain.into(),
        account,
        nonce: Nonce::ZERO,
        valid_until: Height::ZERO,
        sponsor: None,
        instructions: List::new(steps).map_err(invalid_value("the steps"))?,
    })
}

/// Returns the asset that must have controls for an operation. Without them, the call would revert without a reason.
const fn controlled_asset(operation: &Operation) -> Option<AssetId> {
    match *operation {
        Operation::ApproveHolder { asset, .. }
        | Operation::PauseAsset { asset, .. }
        | Operation::ForceTransfer { asset, .. }
        | Operation::ForceTransferFromHold { asset, .. }
        | Operation::SetDelegate { asset, .. }
        | Operation::RenouncePowers { asset, .. }
        | Operation::OfferOffice { asset, .. }
        | Operation::AcceptOffice { asset } => Some(asset),
        _ => None,
    }
}

/// Returns the instruction that links a native account to its reserved address.
pub(super) fn link_account(account: AccountId) -> Result<Instruction, Error> {
    if account.wallet_address().is_some() {
        return reject(format!("{} is an Ethereum address, so it needs no link", name(account)));
    }
    Ok(Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(account.0) })
}
