//! Reads a contract's variables with verification, and saves proofs of its storage, code and logs.

use crate::client::Client;
use crate::error::Error;
use quorate_abi::storage::{Layout, ROUNDS_MAX, Variable, known_slots};
use quorate_rpc_types::block::Tx;
use quorate_rpc_types::contracts::{ContractStorage, FullContractCode};
use quorate_rpc_types::proven::Verified;
use quorate_rpc_types::state::StateCall;
use quorate_rpc_types::{At, Call, SavedProof};
use quorate_types::codec::List;
use quorate_types::{Address, TransactionId, Word};
use serde_json::json;

fn unsettled() -> Error {
    Error::new(
        crate::ErrorKind::Unavailable,
        "the variable's size kept changing while it was read. Give a height",
    )
}

impl Client {
    /// Reads a state variable by its path, such as `balances[0x…]` or `deals[3].amount`. A native asset's
    /// ERC-20 address needs no layout.
    ///
    /// The slots are verified if the client has a genesis document. The layout is your assumption, because the chain
    /// stores no names or types.
    ///
    /// # Errors
    /// Fails if the path does not fit the layout, the address is not a contract, or no node gives a valid response.
    pub async fn contract_variable(
        &self,
        address: Address,
        layout: Option<&Layout>,
        path: &str,
        height: At,
    ) -> Result<Verified<Variable>, Error> {
        let layout = Layout::of(address, layout)?;
        let mut slots = layout.slots(path, &[])?;
        for _ in 0..ROUNDS_MAX {
            let Verified { value, height, timestamp_ms } =
                self.state(storage(address, &slots, height)?).await?;
            // The values so far can reveal further slots, as an array's length does. Each round therefore asks again.
            let known = known_slots(&json!(value))?;
            match layout.more_slots(path, &known)? {
                Some(more) => slots = more,
                None => return Ok(Verified { value: layout.read(path, &known)?, height, timestamp_ms }),
            }
        }
        Err(unsettled())
    }

    /// Returns a proof of the slots of a state variable, which `quorate proof verify --layout` checks offline.
    ///
    /// # Errors
    /// Fails like [`Self::contract_variable`].
    pub async fn prove_variable(
        &self,
        address: Address,
        layout: Option<&Layout>,
        path: &str,
        height: At,
    ) -> Result<SavedProof, Error> {
        let layout = Layout::of(address, layout)?;
        let mut slots = layout.slots(path, &[])?;
        for _ in 0..ROUNDS_MAX {
            let call = self.for_chain(storage(address, &slots, height)?).await?;
            let saved = self.state_proof(&call).await?;
            let known = known_slots(&json!(call.replay(&saved.proof().map_err(Error::unverified)?)?))?;
            match layout.more_slots(path, &known)? {
                Some(more) => slots = more,
                None => return Ok(saved.with_variable(path)),
            }
        }
        Err(unsettled())
    }

    /// Returns a proof of up to 200 storage slots, which may be empty.
    ///
    /// # Errors
    /// Fails if there are no slots or too many, or if no node gives a valid response.
    pub async fn prove_slots(
        &self,
        address: Address,
        slots: &[Word],
        height: At,
    ) -> Result<SavedProof, Error> {
        let call = self.for_chain(storage(address, slots, height)?).await?;
        self.state_proof(&call).await
    }

    /// Returns a proof of the code at an address, or of its absence.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn prove_code(&self, address: Address, height: At) -> Result<SavedProof, Error> {
        let mut call = FullContractCode::new(address);
        call.height = height;
        self.state_proof(&self.for_chain(call).await?).await
    }

    /// Returns a proof of a transaction and its receipt, which contains all logs that contracts emitted in it.
    ///
    /// # Errors
    /// Fails if no node has the transaction.
    pub async fn prove_logs(&self, id: TransactionId) -> Result<SavedProof, Error> {
        self.proof(Tx::METHOD, json!(Tx { id, prove: true })).await
    }

    /// Returns a proof that is not older than this client's earlier responses, unless the call names a height.
    async fn state_proof<C: StateCall>(&self, call: &C) -> Result<SavedProof, Error> {
        let mut params = json!(call);
        if call.options().height == At::Latest {
            params["min_height"] = json!(self.seen_height());
        }
        let saved = self.proof(C::METHOD, params).await?;
        let proof = saved.proof().map_err(Error::unverified)?;
        // `for_chain` gives a query the form that the protocol version needs. That must be the version of the proof's block.
        self.check_form(call, &proof).map(|()| saved)
    }
}

fn storage(address: Address, slots: &[Word], height: At) -> Result<ContractStorage, Error> {
    let mut call = ContractStorage::new(address, List::new(slots.to_vec())?);
    call.height = height;
    Ok(call)
}
