//! The options object of the `debug_trace*` methods.

use crate::encoding::Quantity;
use crate::error::{Error, Result};
use crate::params::Params;
use quorate_evm::OpcodeOptions;
use serde::Deserialize;

/// The tracer that a request selects, with its options.
#[derive(Clone, Copy, Debug)]
pub(super) enum Format {
    Calls(TracerConfig),
    Opcodes(OpcodeOptions),
}

/// The options of `callTracer`.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default, expecting = "the options of callTracer")]
pub(super) struct TracerConfig {
    pub(super) only_top_call: bool,
    pub(super) with_log: bool,
}

/// The options object of a trace request. Other fields, such as `timeout` and `reexec`, are ignored.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", expecting = "an object with trace options")]
struct Options {
    tracer: Option<String>,
    tracer_config: Option<TracerConfig>,
}

/// The fields of the options object that are read only if it names no tracer.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", expecting = "an object with trace options")]
struct LoggerOptions {
    disable_stack: Option<bool>,
    disable_storage: Option<bool>,
    enable_memory: Option<bool>,
    /// Besu's opposite of `enableMemory`.
    disable_memory: Option<bool>,
    enable_return_data: Option<bool>,
    limit: Option<Quantity>,
}

impl LoggerOptions {
    fn with_defaults(self) -> OpcodeOptions {
        OpcodeOptions {
            disable_stack: self.disable_stack.unwrap_or_default(),
            disable_storage: self.disable_storage.unwrap_or_default(),
            enable_memory: self.enable_memory.unwrap_or(self.disable_memory == Some(false)),
            enable_return_data: self.enable_return_data.unwrap_or_default(),
            limit: usize::try_from(self.limit.unwrap_or_default().0).unwrap_or(usize::MAX),
        }
    }
}

impl Format {
    /// Parses the parameter at `index`.
    pub(super) fn parse(params: &Params<'_>, index: usize) -> Result<Self> {
        let options: Options = params.or_default(index)?;
        match options.tracer.as_deref() {
            None | Some("") => Ok(Self::Opcodes(params.or_default::<LoggerOptions>(index)?.with_defaults())),
            Some("callTracer") => Ok(Self::Calls(options.tracer_config.unwrap_or_default())),
            Some(name) => Err(Error::invalid_params(format!(
                "the tracer {:?} is not supported. Pass {{\"tracer\":\"callTracer\"}}, omit the tracer for a log of \
                 opcodes, or replay the transaction in a local fork with `cast run`",
                name.chars().take(40).collect::<String>()
            ))),
        }
    }

    /// Returns the options of the opcode logger, if the request selects it.
    pub(super) const fn opcodes(self) -> Option<OpcodeOptions> {
        match self {
            Self::Calls(_) => None,
            Self::Opcodes(options) => Some(options),
        }
    }
}
