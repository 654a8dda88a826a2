//! Logs each opcode that the EVM executes, in the format of geth's default tracer (rule C33 in
//! `docs/internals/contracts.md`).
//!
//! Entries are written as JSON at once, because that form is compact and because the limits count its bytes.

use revm::bytecode::opcode::{OpCode, SLOAD, SSTORE};
use revm::interpreter::interpreter_types::Jumps;
use revm::interpreter::{FrameInput, Interpreter, InterpreterAction};
use revm::primitives::{Address, U256, hex};
use std::collections::BTreeMap;
use std::fmt::{self, Write};

/// Maximum size of the opcode logs that one request records, in bytes of JSON. One transaction can execute millions of
/// opcodes, and each entry repeats the whole stack.
pub const OPCODE_LOG_BYTES_MAX: usize = 16 << 20;

/// The contents of an opcode log. The names and defaults are geth's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpcodeOptions {
    /// Whether entries omit the stack.
    pub disable_stack: bool,
    /// Whether the entries of `SLOAD` and `SSTORE` omit the slots that their contract has accessed so far.
    pub disable_storage: bool,
    /// Whether entries include the memory.
    pub enable_memory: bool,
    /// Whether entries include the data that the last call returned.
    pub enable_return_data: bool,
    /// The size in bytes after which a transaction's log gets no further entries, or 0 for a complete log.
    pub limit: usize,
}

/// The opcodes that one transaction or call has executed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OpcodeLog {
    /// The items of geth's `structLogs`, as JSON objects that are separated by commas.
    pub entries: String,
    /// Whether entries are missing, because of [`OpcodeOptions::limit`] or a crash of the EVM.
    pub is_truncated: bool,
}

/// An opcode whose entry is still open, with values from before its execution.
#[derive(Clone, Copy, Debug)]
struct OpenOpcode {
    opcode: u8,
    gas: u64,
    /// The two top items of the stack, which are the slot and the value for `SSTORE`.
    operands: [U256; 2],
}

/// Appends the opcodes of one transaction step (instruction) to a log.
#[derive(Debug)]
pub(crate) struct OpcodeLogger {
    pub(crate) log: OpcodeLog,
    options: OpcodeOptions,
    /// The size of the log from which no entry is added.
    full_at: usize,
    started: Option<OpenOpcode>,
    /// The last value that was read or written in each slot. As in geth, a revert does not restore it.
    storage: BTreeMap<Address, BTreeMap<U256, U256>>,
    /// For each running frame, the gas refund that it and its callers have earned.
    refunds: Vec<i64>,
}

impl OpcodeLogger {
    /// Creates a logger that stops once it has added `room` bytes to `log`, or has reached the limit in `options`.
    pub(crate) fn new(log: OpcodeLog, options: OpcodeOptions, room: usize) -> Self {
        let limit = if options.limit == 0 { usize::MAX } else { options.limit };
        let full_at = limit.min(log.entries.len() + room);
        Self { log, options, full_at, started: None, storage: BTreeMap::new(), refunds: Vec::new() }
    }

    /// Opens the entry of the opcode that runs next.
    pub(crate) fn start(&mut self, interpreter: &Interpreter) {
        if self.log.entries.len() >= self.full_at {
            self.log.is_truncated = true;
            return;
        }
        let started = OpenOpcode {
            opcode: interpreter.bytecode.opcode(),
            gas: interpreter.gas.remaining(),
            operands: [0, 1].map(|depth| interpreter.stack.peek(depth).unwrap_or_default()),
        };
        self.started = Some(started);
        // Writing to a string cannot fail.
        let _ = self.write_start(interpreter, started);
    }

    /// Closes the entry of the opcode that has just run. `halt` is the exception that it caused.
    pub(crate) fn end(&mut self, interpreter: &Interpreter, halt: Option<&str>) {
        if let Some(started) = self.started.take() {
            let _ = self.write_end(interpreter, started, halt);
        }
    }

    fn write_start(&mut self, interpreter: &Interpreter, started: OpenOpcode) -> fmt::Result {
        let text = &mut self.log.entries;
        if !text.is_empty() {
            text.push(',');
        }
        write!(text, r#"{{"pc":{},"#, interpreter.bytecode.pc())?;
        match OpCode::new(started.opcode) {
            Some(opcode) => write!(text, r#""op":"{}""#, opcode.as_str())?,
            None => write!(text, r#""op":"opcode {:#x} not defined""#, started.opcode)?,
        }
        write!(text, r#","gas":{},"depth":{}"#, started.gas, interpreter.input.depth + 1)?;
        if !self.options.disable_stack {
            text.push_str(r#","stack":["#);
            for item in interpreter.stack.data() {
                write!(text, r#""{item:#x}","#)?;
            }
            close(text, ']');
        }
        if self.options.enable_memory && !interpreter.memory.is_empty() {
            text.push_str(r#","memory":["#);
            for word in interpreter.memory.context_memory().chunks(32) {
                write!(text, r#""{}","#, hex::encode_prefixed(word))?;
            }
            close(text, ']');
        }
        let returned = &interpreter.return_data.0[..];
        if self.options.enable_return_data && !returned.is_empty() {
            write!(text, r#","returnData":"{}""#, hex::encode_prefixed(returned))?;
        }
        Ok(())
    }

    fn write_end(
        &mut self,
        interpreter: &Interpreter,
        started: OpenOpcode,
        halt: Option<&str>,
    ) -> fmt::Result {
        if let Some(halt) = halt {
            write!(self.log.entries, r#","gasCost":0,"error":"{halt}""#)?;
        } else {
            write!(self.log.entries, r#","gasCost":{}"#, cost(interpreter, started.gas))?;
            self.write_storage(interpreter, started)?;
        }
        self.refunds.truncate(interpreter.input.depth);
        let refund = self.refunds.last().copied().unwrap_or_default() + interpreter.gas.refunded();
        self.refunds.push(refund);
        if refund > 0 {
            write!(self.log.entries, r#","refund":{refund}"#)?;
        }
        self.log.entries.push('}');
        Ok(())
    }

    fn write_storage(&mut self, interpreter: &Interpreter, started: OpenOpcode) -> fmt::Result {
        let [slot, written] = started.operands;
        let value = match started.opcode {
            _ if self.options.disable_storage => return Ok(()),
            SLOAD => interpreter.stack.peek(0).unwrap_or_default(),
            SSTORE => written,
            _ => return Ok(()),
        };
        let slots = self.storage.entry(interpreter.input.target_address).or_default();
        slots.insert(slot, value);
        let text = &mut self.log.entries;
        text.push_str(r#","storage":{"#);
        for (slot, value) in slots.iter() {
            write!(text, r#""{slot:#066x}":"{value:#066x}","#)?;
        }
        close(text, '}');
        Ok(())
    }
}

/// Returns the cost of the opcode that has just run. Like geth, it counts the gas that a call passes on, but not the gas
/// that a creation passes on.
fn cost(interpreter: &Interpreter, gas_before: u64) -> u64 {
    let passed_on = match &interpreter.bytecode.action {
        Some(InterpreterAction::NewFrame(FrameInput::Create(create))) => create.gas_limit(),
        _ => 0,
    };
    gas_before.saturating_sub(interpreter.gas.remaining() + passed_on)
}

/// Ends a JSON array or object in which a comma follows each item.
fn close(text: &mut String, bracket: char) {
    if text.ends_with(',') {
        text.pop();
    }
    text.push(bracket);
}
