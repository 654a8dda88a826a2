//! Gives all subcommands of a `clap` enum the same further options, so that its variants need not repeat them.

use clap::builder::{Resettable, StyledStr};
use clap::{ArgMatches, Args, Command, FromArgMatches, Subcommand};

/// One of the subcommands `C`, with the options `O` that each of them takes after its own.
#[derive(Debug)]
pub struct WithOptions<C, O> {
    pub(crate) command: C,
    pub(crate) options: O,
}

impl<C: Subcommand, O: Args> Subcommand for WithOptions<C, O> {
    fn augment_subcommands(parent: Command) -> Command {
        let add_options = |command: Command| {
            // The doc comment of `O` would replace the subcommand's description.
            let about = Resettable::<StyledStr>::from(command.get_about().cloned());
            let long_about = Resettable::<StyledStr>::from(command.get_long_about().cloned());
            O::augment_args(command).about(about).long_about(long_about)
        };
        // `parent` can already have the subcommands of other enums.
        C::augment_subcommands(parent)
            .mut_subcommands(|one| if C::has_subcommand(one.get_name()) { add_options(one) } else { one })
    }

    fn augment_subcommands_for_update(parent: Command) -> Command {
        Self::augment_subcommands(parent)
    }

    fn has_subcommand(name: &str) -> bool {
        C::has_subcommand(name)
    }
}

impl<C: Subcommand, O: Args> FromArgMatches for WithOptions<C, O> {
    fn from_arg_matches(parent: &ArgMatches) -> Result<Self, clap::Error> {
        let matches = parent.subcommand().map_or(parent, |(_, matches)| matches);
        Ok(Self { command: C::from_arg_matches(parent)?, options: O::from_arg_matches(matches)? })
    }

    fn update_from_arg_matches(&mut self, parent: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(parent).map(|parsed| *self = parsed)
    }
}
