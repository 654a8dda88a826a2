//! Translates the log targets of release 994d5b9, so that existing log filters keep selecting the same code.

/// Old log targets below `quorate::` and their current names.
const MOVED: [(&str, &str); 27] = [
    ("cli::log", "quorate_logging"),
    ("cli::otel", "quorate_logging::otel"),
    ("cli::node", "quorate::cli::start_node"),
    ("run::admission", "quorate_engine::network::allowlist"),
    ("run::again", "quorate_engine::lifecycle::restart"),
    ("run::bases", "quorate_engine::sync"),
    ("run::compact", "quorate_engine::consensus::compact_proposals"),
    ("run::core", "quorate_engine::consensus::driver"),
    ("run::disk", "quorate_engine::health::disk_space"),
    ("run::dispatch", "quorate_engine::inbound::dispatcher"),
    ("run::evidence", "quorate_engine::consensus::evidence_store"),
    ("run::executor", "quorate_engine::execution::executor"),
    ("run::fatal", "quorate_engine::runtime::failure"),
    ("run::keep", "quorate_engine::mempool::mempool_store"),
    ("run::notify", "quorate_engine::health::systemd"),
    ("run::outlet", "quorate_engine::network::transaction_broadcast"),
    ("run::probe", "quorate_engine::lifecycle::store_probe"),
    ("run::questions", "quorate_engine::api::queries"),
    ("run::recovery", "quorate_engine::health::proactive_recovery"),
    ("run::serve", "quorate_engine::inbound::request_server"),
    ("run::start", "quorate_engine::lifecycle::startup"),
    ("run::sync", "quorate_engine::sync::block_sync"),
    ("run::verifier", "quorate_engine::consensus::message_verifier"),
    ("run::votes", "quorate_engine::consensus::vote_log_writer"),
    ("signer", "quorate_signer"),
    ("supervise", "quorate_supervisor"),
    ("tokens", "quorate_config::api_tokens"),
];

/// Returns the current name of a target. A submodule of a moved module is widened to that module.
pub(super) fn current(target: &str) -> &str {
    let Some(old) = target.strip_prefix("quorate::") else { return target };
    if old == "run" {
        return "quorate_engine";
    }
    let covers =
        |module: &str| old.strip_prefix(module).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"));
    MOVED.iter().find(|(module, _)| covers(module)).map_or(target, |(_, current)| current)
}
