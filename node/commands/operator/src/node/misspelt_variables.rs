//! Refuses an environment variable that was probably meant as a setting, which the node would otherwise ignore.

use crate::error::{Error, reject};
use clap::Args;

/// Rejects an environment variable that resembles one of `Settings`. Others, such as those that Kubernetes adds, are left alone.
pub(crate) fn check<Settings: Args>() -> Result<(), Error> {
    for (name, _) in std::env::vars_os().filter(|(_, value)| !value.is_empty()) {
        if let Some(meant) = intended_variable::<Settings>(&name.to_string_lossy()) {
            let name = name.display();
            return reject(format!(
                "the environment variable {name} is not a setting. Did you mean {meant}? Correct or unset it"
            ));
        }
    }
    Ok(())
}

fn intended_variable<Settings: Args>(name: &str) -> Option<String> {
    let setting = name.strip_prefix("QUORATE_")?;
    let is_of_commands = matches!(setting, "TLS_CA" | "TLS_IDENTITY");
    let is_of_kubernetes = setting.split('_').any(|word| matches!(word, "PORT" | "SERVICE"));
    if is_of_commands || is_of_kubernetes {
        return None;
    }
    let command = Settings::augment_args(clap::Command::new("node"));
    let known = command.get_arguments().filter_map(|option| option.get_env()?.to_str());
    let known: Vec<_> = known.map(|known| (strsim::osa_distance(known, name), known)).collect();
    let (distance, nearest) = *known.iter().min()?;
    // Two edits turn a short word into another, such as HOME into HOST.
    let edits = if setting.len() < 8 { 1 } else { 2 };
    if distance <= edits {
        return (distance > 0).then(|| nearest.to_owned());
    }
    // Without a setting of these groups, the node would admit clients or delete blocks, so any unknown name counts.
    let words: Vec<_> = setting.split('_').collect();
    if !matches!(words[..], ["TLS" | "RETAIN" | "RETENTION", ..] | ["CLIENT", "CA" | "CRL", ..]) {
        return None;
    }
    // A word that was left out or shortened costs many edits, so the shared words count first.
    let unshared = |known: &str| words.iter().filter(|word| !known.contains(&format!("_{word}"))).count();
    let in_groups = known.iter().filter(|(_, known)| known.contains("_TLS_") || known.contains("_RETAIN_"));
    in_groups
        .min_by_key(|(distance, known)| (unshared(known), *distance))
        .map(|(_, known)| (*known).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::arguments::NodeArgs;

    #[test]
    fn only_a_near_miss_of_a_setting_counts_as_misspelt() {
        assert_eq!(
            intended_variable::<NodeArgs>("QUORATE_COMPACT_JOURNALS").as_deref(),
            Some("QUORATE_COMPACT_JOURNAL")
        );
        for (misspelt, meant) in [
            ("TLS_CRL", "TLS_CLIENT_CRL"),
            ("TLS_CERT", "TLS_CERTIFICATE"),
            ("CLIENT_CA", "TLS_CLIENT_CA"),
            ("RETENTION_TIME", "RETAIN_TIME"),
        ] {
            assert_eq!(
                intended_variable::<NodeArgs>(&format!("QUORATE_{misspelt}")),
                Some(format!("QUORATE_{meant}"))
            );
        }
        for misspelt in ["TLS_CLIENT_CLR", "RETAIN_DAYS", "PEER"] {
            assert!(intended_variable::<NodeArgs>(&format!("QUORATE_{misspelt}")).is_some(), "{misspelt}");
        }
        let of_kubernetes = ["PORT", "SERVICE_HOST", "RPC_PORT", "TLS_SERVICE_HOST", "TLS_PORT_443_TCP"];
        for other in of_kubernetes.into_iter().chain(["COMPACT_JOURNAL", "HOST", "SEEDS", "CLIENT_ID"]) {
            assert_eq!(intended_variable::<NodeArgs>(&format!("QUORATE_{other}")), None);
        }
    }

    #[test]
    fn no_variable_of_a_command_counts_as_misspelt() {
        let reference = include_str!("../../../../../docs/reference/cli.md");
        let words = reference.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let names = std::collections::BTreeSet::from_iter(words.filter(|word| word.starts_with("QUORATE_")));
        assert!(names.contains("QUORATE_TLS_IDENTITY"));
        for name in names {
            assert_eq!(intended_variable::<NodeArgs>(name), None, "{name}");
        }
    }
}
