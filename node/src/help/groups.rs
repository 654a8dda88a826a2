//! Lists the subcommands of `quorate` and `quorate tx` by task, because clap has only one heading for subcommands.

use super::examples::HELP_COLUMNS;
use clap::Command;

/// A heading, and the names of its subcommands in the order in which they are listed.
pub(crate) type Group = (&'static str, &'static [&'static str]);

const PROGRAM: &[Group] = &[
    ("Try it on one machine", &["devnet", "bench"]),
    ("Send payments and transactions", &["tx", "pay", "inbox"]),
    ("Read the chain", &["query", "statement", "events", "proof", "index"]),
    ("Use applications", &["contract", "service", "private", "files"]),
    ("Set up and govern a network", &["keys", "genesis", "validator"]),
    ("Run a node", &["node", "supervise", "signer", "config", "token", "webhook"]),
    ("Diagnose and repair a node", &["why", "ledger", "backup", "evidence", "audit", "support-bundle"]),
    ("Set up your shell", &["completions", "man"]),
];

const TX: &[Group] = &[
    ("Pay, and track a transaction", &["transfer", "steps", "status", "cancel", "skip-nonce"]),
    ("Collect signatures in a file", &["sign", "message", "attach", "merge", "unsign", "submit"]),
    ("Manage accounts", &["register-account", "set-keys", "set-roles", "set-status", "name-account"]),
    (
        "Manage organisations and their accounts",
        &[
            "register-organisation",
            "set-organisation-status",
            "set-organisation",
            "admit-wallet",
            "consent",
            "move-account",
            "dismiss-account",
        ],
    ),
    ("Issue assets", &["create-asset", "mint", "burn", "freeze-holder"]),
    (
        "Use an issuer's controls",
        &[
            "control-asset",
            "approve-holder",
            "pause",
            "unpause",
            "force-transfer",
            "delegate",
            "renounce",
            "offer-office",
            "accept-office",
        ],
    ),
    (
        "Hold funds in escrow",
        &["create-hold", "claim-hold", "release-hold", "refund-hold", "pay-hold", "forget-hold"],
    ),
    ("Store data and timestamp documents", &["put", "delete", "give", "anchor"]),
    ("Use contracts", &["call", "deploy", "link-address"]),
];

/// Returns the groups of a command's subcommands. There are none if it has few enough for one list.
pub(crate) fn groups_of(command: &Command) -> &'static [Group] {
    match command.get_name() {
        "quorate" => PROGRAM,
        "tx" if command.has_subcommands() => TX,
        _ => &[],
    }
}

/// Makes the help of the program and of its commands list their subcommands in groups.
pub(crate) fn with_groups(root: Command) -> Command {
    grouped(root.mut_subcommands(grouped))
}

fn grouped(command: Command) -> Command {
    let groups = groups_of(&command);
    if groups.is_empty() {
        return command;
    }
    let style = *command.get_styles().get_header();
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n\n".to_owned();
    for (heading, names) in groups {
        template += &format!("{style}{heading}:{style:#}\n{}\n", list(&command, names));
    }
    template += &format!("{style}Options:{style:#}\n{{options}}{{after-help}}");
    // The man pages and the reference follow the display order.
    let names = || groups.iter().flat_map(|(_, names)| *names);
    command.help_template(template).mut_subcommands(|subcommand| {
        let position = names().position(|name| *name == subcommand.get_name());
        subcommand.display_order(position)
    })
}

/// Lets clap format some of a command's subcommands. Only their summaries are copied, because this runs at every start.
fn list(command: &Command, names: &[&'static str]) -> String {
    let summary = |&name: &&'static str| {
        let subcommand = command.find_subcommand(name)?;
        let about = subcommand.get_about()?;
        Some(Command::new(name).about(match Vec::from_iter(subcommand.get_visible_aliases())[..] {
            [] => about.to_string(),
            [alias] => format!("{about} [alias: {alias}]"),
            ref aliases => format!("{about} [aliases: {}]", aliases.join(", ")),
        }))
    };
    let list = Command::new("").subcommands(names.iter().filter_map(summary)).disable_help_subcommand(true);
    list.max_term_width(HELP_COLUMNS).help_template("{subcommands}").render_help().ansi().to_string()
}
