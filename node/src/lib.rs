//! The command line of the `quorate` program. It parses the arguments, calls a library and prints the result.
//!
//! `cli/` has one file or directory per command. The libraries are the crates beside `src/`: `procedures/` does the work of
//! most commands, and `engine/` is the node itself.

mod cli;
mod error;
mod version;

pub use cli::run;
