//! The options object of the `debug_trace*` methods.

use crate::error::{Error, Result};
use crate::params::Params;
use serde::Deserialize;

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

impl TracerConfig {
    /// Parses the parameter at `index`, which must select `callTracer`.
    pub(super) fn parse(params: &Params<'_>, index: usize) -> Result<Self> {
        let options: Options = params.or_default(index)?;
        let other = match options.tracer.as_deref() {
            Some("callTracer") => return Ok(options.tracer_config.unwrap_or_default()),
            None | Some("") => "the default opcode logger".to_owned(),
            Some(name) => format!("the tracer {:?}", name.chars().take(40).collect::<String>()),
        };
        Err(Error::invalid_params(format!(
            "{other} is not supported. Pass {{\"tracer\":\"callTracer\"}}, or replay the transaction in a local fork \
             with `cast run`"
        )))
    }
}
