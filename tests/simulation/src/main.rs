//! The program `simulate`. The library's documentation describes how it works.

fn main() -> std::process::ExitCode {
    quorate_simulation::command::main()
}
