//! Charts of a balance and of an organisation's activity over time.
//!
//! The SVG holds only the shapes and stretches to the page's width. The axis labels are HTML, so they stay legible on a
//! phone. Each chart is followed by its values as a table.

use crate::components::formatting::{as_of, count, decimal, moment, second};
use crate::components::forms::missing_history;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use maud::{Html, html};
use quorate_rpc_types::history::{ActivityPoint, BalancePoint, Series};
use quorate_types::{Amount, AssetId, Height, TimestampMs};

/// The height of a chart, in SVG user units.
const HEIGHT: f64 = 100.0;

/// Returns the top of the vertical axis, which is an even round number that is at least `largest`.
fn axis_top(largest: u128) -> u128 {
    let magnitude = 10_u128.pow(largest.max(1).ilog10());
    // Round up to the leading digit, or to a fifth of it if that digit is 1, so that the chart has little empty space.
    let step = if largest / magnitude < 2 { magnitude / 5 } else { magnitude }.max(2);
    largest.max(1).checked_next_multiple_of(step).unwrap_or(largest)
}

/// Shows a value on the vertical axis without trailing zeros after the decimal point.
fn axis_label(mut value: u128, mut decimals: u8) -> Html {
    while decimals > 0 && value.is_multiple_of(10) {
        value /= 10;
        decimals -= 1;
    }
    decimal(Amount(value), decimals)
}

/// Returns the distance of a value from the top of the chart.
fn y(value: u128, top: u128) -> f64 {
    HEIGHT - HEIGHT * value as f64 / top as f64
}

/// The shapes, axis ranges, tooltips and table of values from which a chart is rendered.
struct Chart {
    description: String,
    top: u128,
    decimals: u8,
    period: [TimestampMs; 2],
    /// The shapes, in which each interval is one unit wide.
    shapes: Html,
    /// The tool tip of each interval.
    tips: Vec<String>,
    values: Html,
}

impl Chart {
    fn render(&self) -> Html {
        let width = self.tips.len();
        html! {
            figure.plot {
                div.y aria-hidden="true" {
                    @for value in [self.top, self.top / 2, 0] { span { (axis_label(value, self.decimals)) } }
                }
                svg viewBox={ "0 0 " (width) " " (HEIGHT) } preserveAspectRatio="none" role="img" aria-label=(self.description) {
                    path.grid d={ "M0 0h" (width) "M0 " (HEIGHT / 2.0) "h" (width) "M0 " (HEIGHT) "h" (width) } {}
                    (self.shapes)
                    @for (x, tip) in self.tips.iter().enumerate() {
                        rect.tip x=(x) width="1" height=(HEIGHT) { title { (tip) } }
                    }
                }
                div.x aria-hidden="true" { @for time in self.period { span { (second(time)) } } }
            }
            details { summary { "Show the values as a table" } (self.values) }
        }
    }
}

fn empty_period(first_block: Option<Height>) -> Html {
    html! { (missing_history(first_block)) p { "The chain has no blocks in this period." } }
}

/// Draws a balance as steps. Changes between two points of the series are not visible.
pub(crate) fn balance(labels: &Labels<'_>, asset: AssetId, series: &Series<BalancePoint>) -> Html {
    let points = &series.points;
    let [first, .., last] = points.as_slice() else {
        return empty_period(series.first_block);
    };
    let unit = labels.unit(asset);
    let largest = points.iter().map(|point| point.balance.0).max().unwrap_or(0);
    let top = axis_top(largest);
    let plain = |amount: Amount| amount.with_decimals(unit.decimals);
    // Each interval is drawn at the balance with which it ends.
    let steps: String =
        points[1..].iter().map(|point| format!("V{:.1}h1", y(point.balance.0, top))).collect();
    let line = format!("M0 {:.1}{steps}", y(first.balance.0, top));
    let tip = |point: &BalancePoint| {
        format!("{}: {} {}", second(point.timestamp_ms), plain(point.balance), unit.symbol)
    };
    let row = |point: &BalancePoint| {
        [moment(point.timestamp_ms), as_of(point.height), decimal(point.balance, unit.decimals)]
    };
    let chart = Chart {
        description: format!(
            "The balance of {} goes from {} to {}. The highest value shown is {}.",
            labels.asset_text(asset),
            plain(first.balance),
            plain(last.balance),
            plain(Amount(largest))
        ),
        top,
        decimals: unit.decimals,
        period: [first.timestamp_ms, last.timestamp_ms],
        shapes: html! { path.area d={ (line) "V" (HEIGHT) "H0z" } {} path.curve d=(line) {} },
        tips: points[1..].iter().map(tip).collect(),
        values: table("", [text("Time"), text("After"), number("Balance")], points.iter().map(row)),
    };
    html! { (missing_history(series.first_block)) (chart.render()) }
}

/// Draws the number of transactions in each interval as bars.
pub(crate) fn activity(series: &Series<ActivityPoint>) -> Html {
    let points = &series.points;
    let Some((first, last)) = points.first().zip(points.last()) else {
        return empty_period(series.first_block);
    };
    let largest = points.iter().map(|point| point.transactions).max().unwrap_or(0);
    let total = count(points.iter().map(|point| point.transactions as usize).sum(), "transaction");
    let top = axis_top(largest.into());
    let bar = |(x, point): (usize, &ActivityPoint)| {
        format!("M{x}.1 {HEIGHT}V{:.1}h.8V{HEIGHT}z", y(point.transactions.into(), top))
    };
    let tip = |point: &ActivityPoint| {
        format!("From {}: {}", second(point.from_ms), count(point.transactions as usize, "transaction"))
    };
    let row =
        |point: &ActivityPoint| [moment(point.from_ms), moment(point.to_ms), html! { (point.transactions) }];
    let chart = Chart {
        description: format!("{total} in {}, and at most {largest} in one.", count(points.len(), "interval")),
        top,
        decimals: 0,
        period: [first.from_ms, last.to_ms],
        shapes: html! { path.bars d=(points.iter().enumerate().map(bar).collect::<String>()) {} },
        tips: points.iter().map(tip).collect(),
        values: table("", [text("From"), text("Until"), number("Transactions")], points.iter().map(row)),
    };
    html! {
        (missing_history(series.first_block))
        p { "The organisation's accounts sent " strong { (total) } " in this period, including failed ones." }
        (chart.render())
    }
}
