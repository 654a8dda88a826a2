//! Runs the searches that the arguments name, or all of them, and prints a row of a Markdown table for each.

use quorate_model::search::{Bounds, LARGE, Property, QUICK, search};
use std::process::ExitCode;
use std::time::Instant;

fn main() -> ExitCode {
    let names: Vec<String> = std::env::args().skip(1).collect();
    let all = || QUICK.iter().chain(LARGE);
    if let Some(unknown) = names.iter().find(|name| all().all(|bounds| bounds.name != *name)) {
        let known: Vec<_> = all().map(|bounds| bounds.name).collect();
        eprintln!("there is no search named {unknown}. Choose from: {}", known.join(", "));
        return ExitCode::FAILURE;
    }
    println!("| Search | Views | W | Blocks | States | Seconds |\n| --- | --- | --- | --- | --- | --- |");
    let mut chosen = all().filter(|bounds| names.is_empty() || names.iter().any(|name| name == bounds.name));
    match chosen.try_for_each(run) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{failure}");
            ExitCode::FAILURE
        }
    }
}

fn run(bounds: &Bounds) -> Result<(), String> {
    let Bounds { name, views, window, blocks, .. } = bounds;
    let started = Instant::now();
    let report = search(bounds, &[Property::Agreement, Property::Progress], None);
    let report = report.map_err(|run| format!("{name}: {run}"))?;
    let views = views.len() + 1;
    let blocks = blocks.join(" ");
    let seconds = started.elapsed().as_secs_f64();
    println!("| `{name}` | {views} | {window} | {blocks} | {} | {seconds:.1} |", report.states);
    if report.missed.is_empty() {
        Ok(())
    } else {
        Err(format!("{name}: no state reaches {:?}", report.missed))
    }
}
