//! Records the calls that an EVM transaction makes (rule C33 in `docs/internals/contracts.md`).

use crate::conversions::{self, native_address, word};
use crate::database::Context;
use crate::opcodes::OpcodeLogger;
use quorate_chain::{Call, Run, RunResult};
use quorate_types::contracts::{FrameKind, Log, SERVICE};
use quorate_types::{Address, Word};
use revm::Inspector;
use revm::context::CreateScheme;
use revm::interpreter::interpreter_types::LoopControl;
use revm::interpreter::{
    CallInputs, CallOutcome, CallScheme, CreateInputs, CreateOutcome, InstructionResult, Interpreter,
    InterpreterResult,
};
use revm::primitives::{self as evm, U256};

/// Maximum size of the traces that one request records, in bytes. A contract can pass the same megabyte to thousands of calls.
pub const TRACE_BYTES_MAX: usize = 8 << 20;
/// Bytes that each frame or log counts towards the trace's size limit, in addition to its data.
const ITEM_BYTES: usize = 256;

/// One call, creation or self-destruction. A trace lists frames in the order of their start, so each follows its caller.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Frame {
    /// The number of callers above the frame. It is 0 for the outermost call frame.
    pub depth: usize,
    /// The operation that started the frame.
    pub kind: FrameKind,
    /// The address that executed the operation.
    pub from: Address,
    /// The address whose code ran, the new contract, or the beneficiary of a self-destruction. A failed
    /// creation has none.
    pub to: Option<Address>,
    /// The value of `CALLVALUE`, or the balance that a self-destruction moved.
    pub value: Word,
    /// The gas limit of the call frame. For the outermost frame, it is that of the transaction step
    /// (instruction).
    pub gas: u64,
    /// The gas that the frame and its callees used. For the outermost frame, it is the gas used by the whole
    /// transaction step (instruction).
    pub gas_used: u64,
    /// The call data or the init code.
    pub input: Vec<u8>,
    /// The returned data, the revert data or the new code.
    pub output: Vec<u8>,
    /// The cause of a failure, in geth's wording where it has one.
    pub error: Option<String>,
    /// The frame's own logs, each with the number of frames that it had started by then. A failure of the frame or of one of
    /// its callers undoes them, but they stay in this list.
    pub logs: Vec<(usize, Log)>,
}

impl Frame {
    fn new(kind: FrameKind, from: Address, to: Option<Address>, value: Word, gas: u64) -> Self {
        Self { kind, from, to, value, gas, ..Self::default() }
    }
}

/// Collects the EVM call frames of one transaction step (instruction) after another, up to
/// [`TRACE_BYTES_MAX`] in all.
#[derive(Debug, Default)]
pub(crate) struct Recorder {
    frames: Vec<Frame>,
    /// The positions of the running frames, each with the number of frames that it has started.
    running: Vec<(usize, usize)>,
    bytes: usize,
    /// The logger of the running step, if the request asks for opcodes. It is boxed, because untraced calls have a recorder too.
    pub(crate) opcodes: Option<Box<OpcodeLogger>>,
}

impl Recorder {
    pub(crate) const fn is_full(&self) -> bool {
        self.bytes > TRACE_BYTES_MAX
    }

    const fn try_reserve(&mut self, bytes: usize) -> bool {
        self.bytes = self.bytes.saturating_add(bytes);
        !self.is_full()
    }

    fn start(&mut self, frame: Frame, length: usize, input: impl FnOnce() -> Vec<u8>) {
        if self.try_reserve(ITEM_BYTES + length) {
            self.frames.push(Frame { depth: self.running.len(), input: input(), ..frame });
            if let Some((_, started)) = self.running.last_mut() {
                *started += 1;
            }
            self.running.push((self.frames.len() - 1, 0));
        }
    }

    fn end(&mut self, result: &InterpreterResult) -> Option<&mut Frame> {
        let (position, _) = self.running.pop().filter(|_| self.try_reserve(result.output.len()))?;
        let frame = &mut self.frames[position];
        frame.gas_used = if result.is_halt() { frame.gas } else { result.gas.total_gas_spent() };
        (frame.output, frame.error) = (result.output.to_vec(), error(result.result));
        Some(frame)
    }

    /// Returns the EVM call frames of the transaction step (instruction) that has just run.
    pub(crate) fn finish(&mut self, call: &Call<'_>, run: &Run) -> Vec<Frame> {
        let refusal = match &run.result {
            RunResult::Success(_) => None,
            RunResult::Reverted(_) => error(InstructionResult::Revert),
            RunResult::Refused(cause) => Some(cause.to_string()),
            RunResult::Halted(reason) => Some(reason.clone()),
            RunResult::InsufficientBalance => error(InstructionResult::OutOfFunds),
            RunResult::NotPermitted => Some("the sender does not have the deployer role".into()),
            RunResult::Fault if call.to == Some(SERVICE) => Some("the service panicked".into()),
            _ => Some("the EVM crashed".into()),
        };
        if self.frames.is_empty() {
            let kind = if call.to.is_some() { FrameKind::Call } else { FrameKind::Create };
            let mut frame = Frame::new(kind, call.sender, call.to, call.value, call.gas);
            // Only the two native pseudo-contracts (the registry and the service) succeed or revert without running the
            // EVM.
            match &run.result {
                RunResult::Success(effects) => {
                    frame.logs = effects.logs.iter().map(|log| (0, log.clone())).collect();
                    frame.output.clone_from(&effects.output);
                }
                RunResult::Reverted(data) => frame.output.clone_from(data),
                _ => {}
            }
            self.start(frame, call.input.len(), || call.input.to_vec());
        }
        // These frames did not end, because the step was refused or aborted.
        for (position, _) in self.running.drain(..) {
            let frame = &mut self.frames[position];
            (frame.gas_used, frame.error) = (frame.gas, refusal.clone());
        }
        if let Some(first) = self.frames.first_mut() {
            (first.gas, first.gas_used) = (call.gas, run.gas_used);
        }
        std::mem::take(&mut self.frames)
    }
}

fn error(result: InstructionResult) -> Option<String> {
    use InstructionResult::*;
    let text = match result {
        _ if result.is_ok() => return None,
        Revert => "execution reverted",
        OutOfGas | MemoryOOG | MemoryLimitOOG | PrecompileOOG | InvalidOperandOOG | ReentrancySentryOOG => {
            "out of gas"
        }
        OutOfFunds => "insufficient balance for transfer",
        CallTooDeep => "max call depth exceeded",
        OpcodeNotFound | NotActivated => "invalid opcode",
        InvalidFEOpcode => "invalid opcode: INVALID",
        InvalidJump => "invalid jump destination",
        StateChangeDuringStaticCall | CallNotAllowedInsideStatic => "write protection",
        StackUnderflow => "stack underflow",
        StackOverflow => "stack limit reached",
        OutOfOffset => "return data out of bounds",
        CreateCollision => "contract address collision",
        CreateContractSizeLimit => "max code size exceeded",
        CreateContractStartingWithEF => "invalid code: must not begin with 0xef",
        CreateInitCodeSizeLimit => "max initcode size exceeded",
        PrecompileError => "precompiled failed",
        other => return Some(format!("{other:?}")),
    };
    Some(text.into())
}

impl<'a> Inspector<Context<'a>> for Recorder {
    fn step(&mut self, interpreter: &mut Interpreter, _: &mut Context<'a>) {
        if let Some(logger) = &mut self.opcodes {
            logger.start(interpreter);
        }
    }

    fn step_end(&mut self, interpreter: &mut Interpreter, _: &mut Context<'a>) {
        if let Some(logger) = &mut self.opcodes {
            let result = interpreter.bytecode.instruction_result();
            let halt = result.filter(|result| *result != InstructionResult::Revert).and_then(error);
            logger.end(interpreter, halt.as_deref());
        }
    }

    fn call(&mut self, context: &mut Context<'a>, call: &mut CallInputs) -> Option<CallOutcome> {
        let (kind, from) = match call.scheme {
            CallScheme::Call => (FrameKind::Call, call.caller),
            CallScheme::StaticCall => (FrameKind::StaticCall, call.caller),
            CallScheme::DelegateCall => (FrameKind::DelegateCall, call.target_address),
            CallScheme::CallCode => (FrameKind::CallCode, call.target_address),
        };
        let to = Some(native_address(call.bytecode_address));
        let value = word(call.call_value());
        let frame = Frame::new(kind, native_address(from), to, value, call.gas_limit);
        self.start(frame, call.input.len(), || call.input.bytes(context).into());
        None
    }

    fn call_end(&mut self, _: &mut Context<'a>, _: &CallInputs, outcome: &mut CallOutcome) {
        self.end(&outcome.result);
    }

    fn create(&mut self, _: &mut Context<'a>, create: &mut CreateInputs) -> Option<CreateOutcome> {
        let kind =
            if create.scheme() == CreateScheme::Create { FrameKind::Create } else { FrameKind::Create2 };
        let frame =
            Frame::new(kind, native_address(create.caller()), None, word(create.value()), create.gas_limit());
        self.start(frame, create.init_code().len(), || create.init_code().to_vec());
        None
    }

    fn create_end(&mut self, _: &mut Context<'a>, _: &CreateInputs, outcome: &mut CreateOutcome) {
        if let Some(frame) = self.end(&outcome.result) {
            frame.to = outcome.address.filter(|_| outcome.result.is_ok()).map(native_address);
        }
    }

    fn selfdestruct(&mut self, contract: evm::Address, beneficiary: evm::Address, value: U256) {
        let to = Some(native_address(beneficiary));
        let frame = Frame::new(FrameKind::SelfDestruct, native_address(contract), to, word(value), 0);
        self.start(frame, 0, Vec::new);
        self.running.pop();
    }

    fn log(&mut self, _: &mut Context<'a>, log: evm::Log) {
        if self.try_reserve(ITEM_BYTES + log.data.data.len())
            && let Some((&(position, started), log)) = self.running.last().zip(conversions::log(log))
        {
            self.frames[position].logs.push((started, log));
        }
    }
}
