//! Renders a run as one self-contained HTML page with tables and plots.

mod plot;

use crate::options::Options;
use crate::resource_usage::Usage;
use crate::results::{RunResults, TrialResult};
use crate::target_network::Network;
use maud::{DOCTYPE, Html, html};
use plot::Plot;

const STYLE: &str = include_str!("style.css");
/// The percentiles of the plot of latencies.
const PERCENTILES: [f64; 13] =
    [0.0, 10.0, 25.0, 50.0, 75.0, 90.0, 95.0, 99.0, 99.5, 99.9, 99.95, 99.99, 100.0];

/// Renders the HTML report.
pub(crate) fn page(options: &Options, network: &Network, best: &RunResults, steps: &[TrialResult]) -> String {
    let mix: Vec<_> = options.mix.iter().map(|kind| kind.name()).collect();
    let about = format!(
        "Chain {}, {} nodes, {} sending accounts, transaction types: {}, payload: {} bytes",
        network.chain,
        network.nodes.len(),
        options.accounts,
        mix.join(", "),
        options.payload
    );
    render(&about, best, steps)
}

/// Checks whether a text is an HTML report that this program has written.
pub(crate) fn is_report(text: &str) -> bool {
    text.contains("<title>quorate bench</title>")
}

fn render(about: &str, best: &RunResults, steps: &[TrialResult]) -> String {
    let plots = [throughput(best), latencies(best), percentiles(best)];
    let markup = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                title { "quorate bench" }
                style { (Html::from_already_escaped_const(STYLE)) }
            }
            body {
                h1 { "quorate bench" }
                p { (about) }
                pre { (best.text(steps)) }
                @if !steps.is_empty() { (rates(steps).markup()) }
                @for plot in plots { (plot.markup()) }
                @if !best.usages.is_empty() {
                    (usage(best, "CPU usage", "% of a core", |usage| &usage.cpu_percent).markup())
                    (usage(best, "Resident memory", "MiB", |usage| &usage.rss_mib).markup())
                }
            }
        }
    };
    markup.into_string()
}

fn by_second(values: impl Iterator<Item = f64>) -> Vec<(f64, f64)> {
    (1..).map(f64::from).zip(values).collect()
}

fn throughput(figures: &RunResults) -> Plot {
    let submitted = by_second(figures.submitted.iter().map(|count| *count as f64));
    let committed = by_second(figures.timeline.seconds.iter().map(|second| second.committed as f64));
    Plot::new("Throughput", "second", "tx/s").with("submitted", submitted).with("committed", committed)
}

fn latencies(figures: &RunResults) -> Plot {
    let seconds = &figures.timeline.seconds;
    let p50 = by_second(seconds.iter().map(|second| second.p50_ms));
    let p99 = by_second(seconds.iter().map(|second| second.p99_ms));
    Plot::new("Commit latency over time", "second", "ms").with("p50", p50).with("p99", p99)
}

/// Plots latency by percentile. On the axis, each further nine (90, 99, 99.9) gets the same width.
fn percentiles(figures: &RunResults) -> Plot {
    let nines = |percent: f64| -((100.0 - percent).max(0.001) / 100.0).log10();
    let points = PERCENTILES.map(|percent| (nines(percent), figures.timeline.all.percentile_ms(percent)));
    let mut plot = Plot::new("Latency by percentile", "percentile", "ms").with("latency", points.to_vec());
    let tick = |percent| (nines(percent), format!("{percent} %"));
    plot.ticks = Some([0.0, 50.0, 90.0, 99.0, 99.9, 99.99].map(tick).to_vec());
    plot
}

/// Plots the use of one resource, with a line for each process.
fn usage(
    figures: &RunResults,
    title: &'static str,
    unit: &'static str,
    samples: fn(&Usage) -> &[f64],
) -> Plot {
    let line = |plot: Plot, (name, usage): &(String, Usage)| {
        plot.with(name, by_second(samples(usage).iter().copied()))
    };
    figures.usages.iter().fold(Plot::new(title, "second", unit), line)
}

fn rates(steps: &[TrialResult]) -> Plot {
    let mut points: Vec<_> = steps.iter().map(|step| (f64::from(step.rate), step.committed_per_s)).collect();
    points.sort_by(|a, b| a.0.total_cmp(&b.0));
    let offered = points.iter().map(|(rate, _)| (*rate, *rate)).collect();
    Plot::new("Committed throughput by offered rate", "tx/s offered", "tx/s")
        .with("offered", offered)
        .with("committed", points)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::results::evaluate;
    use crate::results::tests::figures;

    #[test]
    fn a_page_needs_nothing_else_and_shows_everything() {
        let figures = figures();
        let page = render("chain <x>", &figures, &[evaluate(&figures)]);
        for part in
            ["Throughput", "Latency by percentile", "CPU usage", "Resident memory", "Committed throughput"]
        {
            assert!(page.contains(part), "{part}");
        }
        assert_eq!(page.matches("<svg").count(), 6);
        assert!(page.contains("validator-&lt;0&gt;") && page.contains("chain &lt;x&gt;"), "names are text");
        for outside in ["http://", "https://", "<script", "<link", "NaN", "inf"] {
            assert!(!page.contains(outside), "{outside}");
        }
    }
}
