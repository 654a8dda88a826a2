//! Prints a table for the documentation: `errors` for `docs/reference/errors.md`, `calls` for `docs/reference/api.md`.

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("errors") => print!("{}", quorate_rpc::error_table()),
        Some("calls") => print!("{}", quorate_rpc::call_table()),
        _ => eprintln!("give `errors` or `calls` as the argument to choose the table to print"),
    }
}
