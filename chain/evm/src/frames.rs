//! Applies Quorate's rules for permissions to every call frame (rules C14, C19, C20 in `docs/internals/contracts.md`).

use crate::conversions::native_address;
use crate::database::Context;
use crate::trace::Recorder;
use quorate_types::contracts::CREATE2_FACTORY;
use revm::context::{ContextTr, FrameStack};
use revm::handler::evm::{ContextDbError, FrameInitResult};
use revm::handler::instructions::EthInstructions;
use revm::handler::{
    EthFrame, EthPrecompiles, EvmTr, FrameInitOrResult, FrameResult, ItemOrResult, MainnetEvm,
};
use revm::inspector::InspectorEvmTr;
use revm::interpreter::interpreter::EthInterpreter;
use revm::interpreter::interpreter_action::FrameInit;
use revm::interpreter::{CallInputs, CallOutcome, FrameInput, Gas, InstructionResult, InterpreterResult};
use revm::primitives::Bytes;

/// Ethereum's EVM with a check before each call.
pub(crate) struct PermissionedEvm<'a> {
    pub(crate) inner: MainnetEvm<Context<'a>, Recorder>,
    /// Whether the transaction's sender may create contracts.
    pub(crate) may_deploy: bool,
    /// Whether unknown addresses can receive value.
    pub(crate) open: bool,
}

impl PermissionedEvm<'_> {
    /// Returns whether a call must revert. Makes the call static if it uses the storage of a frozen contract.
    fn is_forbidden(&self, call: &mut CallInputs) -> bool {
        // revm has loaded the target before it starts a frame.
        let target = self.inner.ctx.db_ref().accounts[&call.target_address];
        call.is_static |= target.is_frozen_contract();
        let is_unknown =
            || target.status.is_none() && self.inner.ctx.journal_ref().state[&call.target_address].is_empty();
        let cannot_receive = || target.rejects_value() || (!self.open && is_unknown());
        // Calling the CREATE2 factory creates a contract, so it needs the same permission.
        (!self.may_deploy && native_address(call.bytecode_address) == CREATE2_FACTORY)
            || (call.transfers_value() && cannot_receive())
    }
}

/// Returns the result of a call that reverts without data, and without using any of its gas.
fn reverted(call: &CallInputs) -> FrameResult {
    let result = InterpreterResult::new(InstructionResult::Revert, Bytes::new(), Gas::new(call.gas_limit));
    FrameResult::Call(CallOutcome::new(result, call.return_memory_offset.clone()))
}

impl<'a> EvmTr for PermissionedEvm<'a> {
    type Context = Context<'a>;
    type Instructions = EthInstructions<EthInterpreter, Context<'a>>;
    type Precompiles = EthPrecompiles;
    type Frame = EthFrame<EthInterpreter>;

    fn all(&self) -> (&Self::Context, &Self::Instructions, &Self::Precompiles, &FrameStack<Self::Frame>) {
        self.inner.all()
    }

    fn all_mut(
        &mut self,
    ) -> (&mut Self::Context, &mut Self::Instructions, &mut Self::Precompiles, &mut FrameStack<Self::Frame>)
    {
        self.inner.all_mut()
    }

    fn frame_init(
        &mut self,
        mut init: FrameInit,
    ) -> Result<FrameInitResult<'_, Self::Frame>, ContextDbError<Self::Context>> {
        if let FrameInput::Call(call) = &mut init.frame_input
            && self.is_forbidden(call)
        {
            return Ok(ItemOrResult::Result(reverted(call)));
        }
        self.inner.frame_init(init)
    }

    fn frame_run(&mut self) -> Result<FrameInitOrResult<Self::Frame>, ContextDbError<Self::Context>> {
        self.inner.frame_run()
    }

    fn frame_return_result(
        &mut self,
        result: FrameResult,
    ) -> Result<Option<FrameResult>, ContextDbError<Self::Context>> {
        self.inner.frame_return_result(result)
    }
}

impl InspectorEvmTr for PermissionedEvm<'_> {
    type Inspector = Recorder;

    fn all_inspector(
        &self,
    ) -> (&Self::Context, &Self::Instructions, &Self::Precompiles, &FrameStack<Self::Frame>, &Recorder) {
        self.inner.all_inspector()
    }

    fn all_mut_inspector(
        &mut self,
    ) -> (
        &mut Self::Context,
        &mut Self::Instructions,
        &mut Self::Precompiles,
        &mut FrameStack<Self::Frame>,
        &mut Recorder,
    ) {
        self.inner.all_mut_inspector()
    }
}
