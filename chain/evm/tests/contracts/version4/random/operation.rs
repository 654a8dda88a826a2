//! The operations of the random test. Parties and assets are numbers, so that the model needs none of the node's types.

pub(super) const ADMIN: usize = 0;
pub(super) const ISSUER: usize = 1;
pub(super) const WALLETS: [usize; 2] = [3, 4];
/// The number of the contract. All parties before it have keys.
pub(super) const CONTRACT: usize = 5;
/// The number of the escrow. All parties before it can act.
pub(super) const ESCROW: usize = 6;
pub(super) const PARTIES: usize = 7;

pub(super) const NATIVE_UNIT: usize = 0;
pub(super) const PLAIN: usize = 1;
pub(super) const CONTROLLED: [usize; 2] = [2, 3];
pub(super) const ASSETS: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Transfer,
    Allow,
    TransferFrom,
    Mint,
    Burn,
    Freeze,
    List,
    Pause,
    Force,
    Delegate,
    Renounce,
    Offer,
    Accept,
    SetRole,
    SetStatus,
    CreateHold,
    Claim,
    Release,
    Refund,
    Pay,
    Seize,
    Forget,
}

impl Kind {
    pub(super) fn has_instruction(self) -> bool {
        !self.has_call() || matches!(self, Self::Transfer | Self::Mint | Self::Burn)
    }

    pub(super) fn has_call(self) -> bool {
        !matches!(self, Self::Freeze | Self::SetRole | Self::SetStatus)
    }

    pub(super) fn names_hold(self) -> bool {
        matches!(self, Self::Claim | Self::Release | Self::Refund | Self::Pay | Self::Seize | Self::Forget)
    }
}

/// The way in which an operation reaches the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Route {
    NativeStep,
    CallContract,
    Ethereum,
    Contract,
}

/// The terms that identify a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct HoldTerms {
    pub(super) payer: usize,
    pub(super) beneficiary: usize,
    pub(super) arbiter: Option<usize>,
    pub(super) has_digest: bool,
    pub(super) asset: usize,
    pub(super) amount: u128,
    pub(super) deadline: u64,
}

/// One step. Each kind ignores the fields that it does not need.
#[derive(Clone, Copy, Debug)]
pub(super) struct Operation {
    pub(super) kind: Kind,
    pub(super) route: Route,
    pub(super) actor: usize,
    pub(super) asset: usize,
    pub(super) from: usize,
    /// The receiver, or the party that the operation manages.
    pub(super) to: usize,
    pub(super) amount: u128,
    pub(super) powers: u8,
    /// Whether to freeze, pause, unlist or revoke the role, and not the opposite. It also selects a wrong preimage, an empty
    /// reason or the spender 0.
    pub(super) is_adverse: bool,
    pub(super) hold: HoldTerms,
}
