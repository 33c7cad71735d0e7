//! The text area for a lab. Its text is transparent, and lies over a copy with line numbers, colors and marks.

use super::draft::Draft;
use crate::base::dom;
use leptos::prelude::*;
use lesson::html::escape;
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;

const ID: &str = "lab-text";

/// `marked` has the numbers of the lines with mistakes.
#[component]
pub fn Editor(draft: Draft, marked: Memo<Vec<u32>>) -> impl IntoView {
    let copy = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        let (Some(copy), Some(field)) = (copy.get(), field()) else { return };
        let text = draft.text.get();
        copy.set_inner_html(&marked.with(|marked| lines(&text, marked)));
        // Setting the value clears the browser's undo history.
        if field.value() != text {
            field.set_value(&text);
        }
    });
    view! {
        <div class="lab-source">
            <div class="source-sheet">
                <div class="source-lines" aria-hidden="true" node_ref=copy></div>
                <textarea
                    id=ID
                    aria-label="The lab in Markdown"
                    aria-describedby="mistakes"
                    spellcheck="false"
                    autocapitalize="off"
                    autocomplete="off"
                    on:input=move |event: web_sys::Event| draft.edit(event_target_value(&event))
                ></textarea>
            </div>
        </div>
    }
}

fn field() -> Option<HtmlTextAreaElement> {
    dom::document()?.get_element_by_id(ID)?.dyn_into().ok()
}

/// Puts the cursor at the beginning of a line, and scrolls there.
pub fn go_to(line: u32) {
    let Some(field) = field() else { return };
    let text = field.value();
    let before = text.split_inclusive('\n').take(line.saturating_sub(1) as usize);
    let at = before.map(|line| line.encode_utf16().count() as u32).sum();
    // The browser limits a position that is out of range.
    let _ = field.set_selection_range(at, at);
    dom::focus_element(&field);
    let shown =
        field.previous_element_sibling().and_then(|copy| dom::query(&copy, &format!(":scope > :nth-child({line})")));
    shown.iter().for_each(dom::keep_in_sight);
}

/// The text as HTML, with an element for each line.
fn lines(text: &str, marked: &[u32]) -> String {
    let (mut in_header, mut in_fence) = (false, false);
    let mut html = String::new();
    for (number, line) in (1..).zip(text.split('\n')) {
        let class = if (number == 1 || in_header) && line.trim_end() == "---" {
            in_header = number == 1;
            "edge"
        } else if in_header {
            "key"
        } else if line.trim_start().starts_with("```") {
            in_fence = !in_fence;
            "fenced edge"
        } else if in_fence {
            if line.starts_with('#') { "fenced key" } else { "fenced" }
        } else if line.starts_with('#') {
            "heading"
        } else {
            ""
        };
        let mark = if marked.contains(&number) { " marked" } else { "" };
        html.push_str(&format!("<div class=\"{class}{mark}\">{}</div>", escape(line)));
    }
    html
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_line_is_escaped_and_has_the_class_of_its_place() {
        let html = super::lines("---\na: <b>\n---\n## A\n```\n# goal\n```\n---", &[2]);
        let classes: Vec<&str> = html.split('"').skip(1).step_by(2).collect();
        assert_eq!(classes, ["edge", "key marked", "edge", "heading", "fenced edge", "fenced key", "fenced edge", ""]);
        assert!(html.contains("a: &lt;b&gt;"), "{html}");
    }
}
