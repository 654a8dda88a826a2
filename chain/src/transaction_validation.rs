//! Checks whether transactions can be included in a block, without executing them.
//!
//! The numbered rules are in `docs/internals/`: `protocol.md` (R6) and `version-4.md` (V7).

use super::pending_state::Draft;
use crate::instructions::wallets::with_effective_keys;
use hashbrown::HashMap;
use hashbrown::hash_map::Entry;
use quorate_types::execution::InvalidTransaction;
use quorate_types::ids::{AccountId, ChainId, Nonce, OrganisationId, PublicKey, TimestampMs};
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::{Limits, ProtocolVersion};
use quorate_types::state::membership::is_independent;
use quorate_types::state::{Account, AccountStatus, Organisation, StateError, StateReader};
use quorate_types::transaction::Transaction;

/// A checker that admits transactions to a block one at a time, based on the state after the parent block.
///
/// It checks authorisation, nonces and quotas, and takes the transactions that it has already admitted into
/// account. It does not verify the transactions' signatures or execute them.
// Protocol rule R6.
pub struct Admission<'a, R> {
    state: &'a R,
    /// The protocol version, or `None` if it has not been read from the state yet.
    rules: Option<&'static ProtocolVersion>,
    /// The chain id for verifying validators' approvals of governance proposals. If it is `None`, governance
    /// proposals are rejected.
    chain: Option<ChainId>,
    parameters: &'a Parameters,
    at: TimestampMs,
    accounts: Vec<(AccountId, Account)>,
    /// The position of each loaded account in `accounts`.
    places: HashMap<AccountId, usize>,
    organisations: HashMap<OrganisationId, Organisation>,
    work: u64,
    gas: super::block_gas::BlockGas,
}

/// The accounts that must authorise a transaction, as positions in `Admission::accounts`.
struct Involved {
    account: usize,
    parties: Vec<usize>,
    sponsor: Option<usize>,
}

impl Involved {
    fn all(&self) -> impl Iterator<Item = usize> + '_ {
        [self.account].into_iter().chain(self.parties.iter().copied()).chain(self.sponsor)
    }

    fn payer(&self) -> usize {
        self.sponsor.unwrap_or(self.account)
    }
}

impl<'a, R: StateReader> Admission<'a, R> {
    /// Creates a checker for a block with the time `at`, whose parent has the given state.
    pub fn new(state: &'a R, parameters: &'a Parameters, at: TimestampMs) -> Self {
        Self {
            state,
            rules: None,
            chain: None,
            parameters,
            at,
            accounts: Vec::new(),
            places: HashMap::new(),
            organisations: HashMap::new(),
            work: 0,
            gas: super::block_gas::BlockGas::default(),
        }
    }

    /// Sets the protocol version, which saves reading it from the state. `rules` must be the state's own
    /// version.
    #[must_use]
    pub const fn by(mut self, rules: &'static ProtocolVersion) -> Self {
        self.rules = Some(rules);
        self
    }

    /// Sets the chain id, which is needed to verify validators' approvals. Without it, governance proposals
    /// are rejected.
    #[must_use]
    pub const fn on(mut self, chain: ChainId) -> Self {
        self.chain = Some(chain);
        self
    }

    /// Returns the protocol version of the next block.
    fn rules(&mut self) -> Result<&'static ProtocolVersion, StateError> {
        let rules = self.rules.map_or_else(|| ProtocolVersion::after(self.state), Ok)?;
        Ok(*self.rules.insert(rules))
    }

    /// Returns a transaction's cost in work units under the state's protocol version.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if this release does not support its protocol version.
    pub fn work_of(&mut self, transaction: &Transaction) -> Result<u64, InvalidTransaction> {
        Ok(self.rules()?.work(transaction))
    }

    /// Reserves memory for the given number of transactions.
    #[must_use]
    pub fn for_count(mut self, transactions: usize) -> Self {
        self.accounts.reserve(transactions);
        self.places.reserve(transactions);
        self
    }

    /// Returns the total cost of the admitted transactions, in work units.
    #[must_use]
    pub const fn work(&self) -> u64 {
        self.work
    }

    /// Checks a transaction's authorisation and quota without admitting it, and returns the sender's next
    /// nonce.
    ///
    /// The signers must authorise the sender, every actor and the sponsor, and no unrelated key may have
    /// signed. The transaction's own nonce is not checked.
    ///
    /// # Errors
    /// Returns the check that failed, or an error from reading the state.
    pub fn check(&mut self, transaction: &Transaction) -> Result<Nonce, InvalidTransaction> {
        let involved = self.involved(transaction)?;
        let work = self.work_of(transaction)?;
        self.check_with(transaction, &involved, work)
    }

    /// Admits a transaction if it passes [`Self::check`] and has the sender's next nonce. This uses up the
    /// nonce and the work units. A rejected transaction changes nothing.
    ///
    /// # Errors
    /// Returns the errors of [`Self::check`], or [`InvalidTransaction::Nonce`].
    pub fn admit(&mut self, transaction: &Transaction) -> Result<(), InvalidTransaction> {
        let involved = self.involved(transaction)?;
        let work = self.work_of(transaction)?;
        let expected = self.check_with(transaction, &involved, work)?;
        let found = transaction.body().nonce;
        if found != expected {
            return Err(InvalidTransaction::Nonce { expected, found });
        }
        self.accounts[involved.account].1.nonce = expected.next();
        let payer = &mut self.accounts[involved.payer()].1;
        Limits::of_account(self.parameters).charge(&mut payer.quota, self.at, work);
        let organisation = payer.organisation.and_then(|id| self.organisations.get_mut(&id));
        if let Some(organisation) = organisation {
            Limits::of_organisation(self.parameters).charge(&mut organisation.quota, self.at, work);
        }
        self.work = self.work.saturating_add(work);
        self.gas.reserve(transaction);
        Ok(())
    }

    fn involved(&mut self, transaction: &Transaction) -> Result<Involved, InvalidTransaction> {
        let body = transaction.body();
        let rules = self.rules()?;
        if transaction.protocol_version() > rules.version {
            return Err(InvalidTransaction::NotYet { rules: rules.version });
        }
        if rules.key_names && transaction.has_misnamed_witness() {
            return Err(InvalidTransaction::Unauthorised(body.account));
        }
        self.gas.check(self.state, rules, self.parameters, transaction)?;
        crate::instructions::governance_proposals::check(self.state, self.chain, self.at, transaction)?;
        let parties = body.parties().into_iter().map(|id| self.place(id)).collect::<Result<_, _>>()?;
        let account = self.place(body.account)?;
        let sponsor = body.sponsor.map(|id| self.place(id)).transpose()?;
        Ok(Involved { account, parties, sponsor })
    }

    /// Returns an account's position in `accounts`, and loads it on first use. Fails if the account
    /// cannot send transactions.
    fn place(&mut self, id: AccountId) -> Result<usize, InvalidTransaction> {
        let rules = self.rules()?;
        let vacant = match self.places.entry(id) {
            Entry::Occupied(place) => return Ok(*place.get()),
            Entry::Vacant(vacant) => vacant,
        };
        let (account, organisation) = active(self.state, rules, id)?;
        if let Some((id, organisation)) = account.organisation.zip(organisation) {
            self.organisations.entry(id).or_insert(organisation);
        }
        self.accounts.push((id, account));
        Ok(*vacant.insert(self.accounts.len() - 1))
    }

    fn check_with(
        &self,
        transaction: &Transaction,
        involved: &Involved,
        work: u64,
    ) -> Result<Nonce, InvalidTransaction> {
        self.check_authority(transaction, involved)?;
        let (payer, account) = &self.accounts[involved.payer()];
        self.check_quota(*payer, account, work)?;
        Ok(self.accounts[involved.account].1.nonce)
    }

    /// Checks that the signers authorise every involved account, starting with the sender. Each signer
    /// must be a key of one of those accounts, or satisfy [`Self::may_sign_consent`].
    fn check_authority(
        &self,
        transaction: &Transaction,
        involved: &Involved,
    ) -> Result<(), InvalidTransaction> {
        let accounts = || involved.all().map(|at| &self.accounts[at]);
        if let Some((id, _)) =
            accounts().find(|(id, account)| !account.authorises(*id, transaction.signers()))
        {
            return Err(InvalidTransaction::Unauthorised(*id));
        }
        let known = |key| {
            accounts().any(|(id, account)| account.acts(*id, key)) || self.may_sign_consent(transaction, key)
        };
        if transaction.signers().all(known) {
            Ok(())
        } else {
            Err(InvalidTransaction::Unauthorised(transaction.body().account))
        }
    }

    /// Returns whether `key` may sign the transaction to give an account's consent to being managed by its
    /// organisation. From protocol version 2, an account that is being registered or assigned to an
    /// organisation can do so.
    fn may_sign_consent(&self, transaction: &Transaction, key: PublicKey) -> bool {
        let Some(rules) = self.rules else { return false };
        let asked = |instruction: &Instruction| match instruction {
            Instruction::RegisterAccount { account, .. } => account.0 == key.0,
            Instruction::SetAccountOrganisation { account, .. } => {
                let found = self.state.account_entry(*account).ok().flatten();
                found.is_some_and(|found| with_effective_keys(rules, *account, found).acts(*account, key))
            }
            _ => false,
        };
        rules.organisation_consent
            && transaction.body().instructions.iter().any(|step| asked(&step.instruction))
    }

    fn check_quota(&self, payer: AccountId, account: &Account, work: u64) -> Result<(), InvalidTransaction> {
        let own = Limits::of_account(self.parameters).wait_ms(&account.quota, self.at, work);
        let organisation = account.organisation.and_then(|id| self.organisations.get(&id));
        let shared = organisation.map_or(Some(0), |organisation| {
            Limits::of_organisation(self.parameters).wait_ms(&organisation.quota, self.at, work)
        });
        match own.zip(shared).map(|(own, shared)| own.max(shared)) {
            Some(0) => Ok(()),
            retry_ms => Err(InvalidTransaction::Quota { payer, retry_ms }),
        }
    }
}

/// Returns an account and its organisation, or fails if the account cannot send transactions. An account that its
/// organisation cannot restrict, because it has not consented on an open chain, is returned without that organisation
/// (V7).
fn active<R: StateReader>(
    state: &R,
    rules: &ProtocolVersion,
    id: AccountId,
) -> Result<(Account, Option<Organisation>), InvalidTransaction> {
    let mut account = state.account_entry(id)?.ok_or(InvalidTransaction::UnknownAccount(id))?;
    if account.status != AccountStatus::Active {
        return Err(InvalidTransaction::Inactive(id));
    }
    if !account.roles.transact() {
        return Err(InvalidTransaction::NoRole(id));
    }
    if rules.system_contracts && account.organisation.is_some() && is_independent(state, id, &account)? {
        account.organisation = None;
    }
    let organisation = match account.organisation {
        Some(key) => match state.organisation_entry(key)? {
            Some(it) if it.status == AccountStatus::Active => Some(it),
            _ => return Err(InvalidTransaction::Inactive(id)),
        },
        None => None,
    };
    Ok((with_effective_keys(rules, id, account), organisation))
}

/// Returns whether the transaction's signatures still authorise an account at this point in the
/// block. Validation checked them only against the parent's state.
pub(super) fn may_still_act(
    draft: &Draft<'_>,
    transaction: &Transaction,
    id: AccountId,
) -> Result<bool, StateError> {
    Ok(active_account(draft, id)?.is_some_and(|account| account.authorises(id, transaction.signers())))
}

/// Returns an account if its status, roles and organisation permit it to send transactions.
pub(super) fn active_account(draft: &Draft<'_>, id: AccountId) -> Result<Option<Account>, StateError> {
    match active(draft, draft.rules, id) {
        Ok((account, _)) => Ok(Some(account)),
        Err(InvalidTransaction::State(error)) => Err(error),
        Err(_) => Ok(None),
    }
}
