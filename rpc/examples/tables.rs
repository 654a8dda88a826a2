//! Prints a table for the documentation: `errors` for `docs/reference/errors.md`, `calls` for `docs/reference/api.md`.
//! `openapi` prints the API description for `rpc/sdk/openapi.json`.

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("errors") => print!("{}", quorate_rpc::error_table()),
        Some("calls") => print!("{}", quorate_rpc::call_table()),
        Some("openapi") => println!("{:#}", quorate_rpc::openapi_document(env!("CARGO_PKG_VERSION"))),
        _ => eprintln!("give `errors`, `calls` or `openapi` as the argument to choose the table to print"),
    }
}
