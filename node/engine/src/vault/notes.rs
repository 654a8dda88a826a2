//! The notes about the private data vault in the node's health report. They do not change its status, because
//! consensus is unaffected.

use quorate_vault::VaultMetrics;

/// The vault's deletion of an erased private record is overdue after this time, in milliseconds (rule P22 in
/// `docs/internals/private-data.md`).
const OVERDUE_MS: u64 = 60_000;

/// Returns a note for the health report about each problem of a running private data vault.
pub(super) fn notes(figures: &VaultMetrics) -> Vec<String> {
    if !figures.ready {
        let note = "This node's vault serves no private records, because it is catching up with the chain or its storage \
                    has failed. If this lasts, check the node's peers and its log.";
        return vec![note.to_owned()];
    }
    let unpublished = (!figures.key_published).then(|| {
        "This node's vault key is not in its organisation's vault descriptor, so the vault exchanges no records. Publish \
         it with `quorate private vaults set`."
            .to_owned()
    });
    let missing = (figures.missing > 0).then(|| {
        format!(
            "This node's vault is still fetching committed private records ({} missing). If this lasts, `quorate private \
             status` shows which members do not respond.",
            figures.missing
        )
    });
    let overdue = (figures.overdue_ms > OVERDUE_MS).then(|| {
        format!(
            "This node's vault is {} s late in deleting erased or expired private records ({} left). Check its disk and \
             the node's log.",
            figures.overdue_ms / 1_000,
            figures.to_delete
        )
    });
    [unpublished, missing, overdue].into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_problem_has_a_note_and_a_healthy_vault_has_none() {
        let mut figures = VaultMetrics::default();
        assert!(notes(&figures).concat().contains("catching up"));
        figures.ready = true;
        assert!(notes(&figures).concat().contains("vaults set"));
        (figures.key_published, figures.to_delete, figures.overdue_ms) = (true, 2, OVERDUE_MS);
        assert_eq!(notes(&figures), [""; 0]);
        (figures.missing, figures.overdue_ms) = (7, OVERDUE_MS + 1_000);
        let text = notes(&figures).concat();
        assert!(
            text.contains("7 missing") && text.contains("61 s late") && text.contains("2 left"),
            "{text}"
        );
    }
}
