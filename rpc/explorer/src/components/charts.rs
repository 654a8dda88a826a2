//! Bar charts as inline SVG. They need no scripts or inline styles, which the content security policy forbids.

use maud::{Html, html};
use std::fmt::Write;

/// The height of a chart, in SVG user units.
const HEIGHT: u64 = 20;

/// Renders a chart of how many of the last `most` blocks a validator signed, with one bar per `each` blocks. `blocks`
/// starts with the newest block, which the chart has on the right.
pub(crate) fn signature_chart(blocks: &[bool], most: usize, each: usize) -> Html {
    let last: Vec<_> = blocks.iter().take(most).rev().copied().collect();
    let signed = |some: &[bool]| some.iter().filter(|signed| **signed).count() as u64;
    let all = signed(&last);
    let values: Vec<_> = last.rchunks(each).rev().map(signed).collect();
    let label = format!("signed {all} of the last {} blocks", last.len());
    html! { span.strip { (bars(&label, &values, each as u64)) (all) " of " (last.len()) } }
}

/// Renders a bar chart whose scale runs from 0 to `most`. `label` describes it for screen readers.
pub(crate) fn bars(label: &str, values: &[u64], most: u64) -> Html {
    let mut path = String::new();
    let mut from = 0;
    // Adjacent bars of the same height are drawn as one.
    let heights: Vec<_> =
        values.iter().map(|value| (value * HEIGHT).div_ceil(most.max(1)).min(HEIGHT)).collect();
    for same in heights.chunk_by(|a, b| a == b) {
        if let Some(height @ 1..) = same.first() {
            let _ = write!(path, "M{from} {HEIGHT}v-{height}h{}v{height}z", same.len());
        }
        from += same.len();
    }
    html! {
        svg.chart viewBox={ "0 0 " (values.len()) " " (HEIGHT) } preserveAspectRatio="none" role="img" aria-label=(label) {
            path d=(path) {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_neighbours_are_one_bar_and_the_smallest_is_seen() {
        let svg = bars("<b>", &[0, 3, 3, 1, 1000], 1000).into_string();
        assert!(svg.contains(r#"d="M1 20v-1h3v1zM4 20v-20h1v20z""#), "{svg}");
        assert!(svg.contains("&lt;b&gt;") && svg.contains("0 0 5 20"));
        assert!(bars("", &[0, 0], 0).into_string().contains(r#"d="""#));
    }
}
