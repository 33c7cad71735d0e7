//! The tokens of `style/tokens.css`. The page reads their names from that file, so none can be missing.

use super::Specimen;
use leptos::prelude::*;

const STYLESHEET: &str = include_str!("../../../style/tokens.css");

/// The name and the value of each token that has a line of its own.
fn declared() -> impl Iterator<Item = (&'static str, &'static str)> {
    let declarations = STYLESHEET.lines().map(str::trim).filter(|line| line.starts_with("--"));
    declarations.filter_map(|line| line.strip_suffix(';')?.split_once(": "))
}

fn is_color(value: &str) -> bool {
    ["light-dark(", "var(--c-", "#"].iter().any(|beginning| value.starts_with(beginning))
}

#[component]
pub fn Tokens() -> impl IntoView {
    let swatch = |(name, _): (&'static str, &str)| {
        let color = format!("var({name})");
        view! {
            <li>
                <i class="is-light" style:background=color.clone()></i>
                <i class="is-dark" style:background=color></i>
                <code>{name}</code>
            </li>
        }
    };
    let colors = declared().filter(|(_, value)| is_color(value)).map(swatch).collect_view();

    let sample = |class: &'static str, (name, value): (&'static str, &str)| {
        let words = if class == "design-size" { "The scheduler picks a node" } else { "" };
        view! {
            <li style:--token=format!("var({name})")>
                <code>{format!("{name}: {value}")}</code>
                <span class=class>{words}</span>
            </li>
        }
    };
    let samples = move |class, is_shown: fn(&str) -> bool| {
        let tokens = declared().filter(|(name, value)| is_shown(name) && !is_color(value));
        view! { <ul class="design-samples">{tokens.map(|token| sample(class, token)).collect_view()}</ul> }
    };

    view! {
        <h2 class="index-title">"Colors, light and dark"</h2>
        <ul class="design-colors">{colors}</ul>
        <h2 class="index-title">"Text, spaces and corners"</h2>
        <div class="specimens">
            <Specimen name="Five sizes">{samples("design-size", |name| name.starts_with("--text-"))}</Specimen>
            <Specimen name="Two typefaces">
                <p class="summary">"Instrument Sans has " <strong>"weights"</strong> " from 400 to 700: 0123456789."</p>
                <pre>"JetBrains Mono --has-no != ligatures ->\n┌──────┬───┐\n│ 0O1l │ → │\n└──────┴───┘"</pre>
            </Specimen>
            <Specimen name="Spaces">
                {samples("design-space", |name| name.starts_with("--space-") || name == "--edge")}
            </Specimen>
            <Specimen name="Corners">{samples("design-radius", |name| name.starts_with("--radius-"))}</Specimen>
        </div>
    }
}
