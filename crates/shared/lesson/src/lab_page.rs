//! The page of a lab: its HTML, and the data with which the site runs it.

use crate::block::{Block, Inline};
use crate::data::{Html, Island, LabData, PageData};
use crate::exam::Values;
use crate::hints::{HintGroup, HintLadder};
use crate::html::{Context, blocks, escape, solution};
use crate::text::{block_text, plain_text};
use crate::{Lab, Move};

/// What places a lab among other pages. Each part may be empty.
#[derive(Default)]
pub struct Frame {
    /// The title and the facts.
    pub head: Html,
    /// Ends the explanation.
    pub read_more: Html,
    pub footer: Html,
}

impl Lab {
    /// The whole page with its data. `context` comes from [`Context::for_page`].
    pub fn to_page(&self, context: Context<'_>, frame: &Frame) -> Html {
        let explanation = |context: &Context<'_>| {
            let text = blocks(context, &self.explanation);
            format!("<div class=\"explanation\"><div class=\"prose\">{text}</div>{}</div>", frame.read_more)
        };
        let listed_hints = self.hint_ladders(|hint| blocks(&context, hint));

        let html = format!(
            "{}<div class=\"prose\">{}</div><section class=\"goal\" aria-labelledby=\"goal\"{}>\
             <h2 id=\"goal\">Goal</h2><div class=\"prose\">{}</div></section>{}<details class=\"solution\">\
             <summary>Solution</summary>{}{}</details>{}",
            frame.head,
            blocks(&context, &self.situation),
            context.island(Island::Goal),
            blocks(&context, &self.goal),
            all_hints(&listed_hints),
            solution(&self.solution),
            explanation(&context),
            frame.footer,
        );
        let lab = LabData {
            setup: self.lab_setup.clone(),
            check: self.check.clone(),
            solution: self.solution.clone(),
            also_right: self.also_right(),
            placeholders: self.placeholders.clone(),
            items: self.item_texts(),
            hints: self.hint_ladders(|hint| context.piece(|context| blocks(context, hint))),
            explanation: context.piece(explanation),
            subject: self.subject(),
            needs_buttons: self.solution.iter().any(|step| matches!(step, Move::Press { .. })),
            spotlight: self.spotlight(),
        };

        let spotlight = self.spotlight().filled(&Values::of_lab(&self.placeholders, None));
        let data = PageData { title: self.title.clone(), spotlight, ..PageData::default() };
        context.finish(self.with_marked_values(&html), PageData { lab: Some(lab), ..data })
    }

    /// See [`LabData::items`]. Stored sessions are compared with these texts, so their form must not change.
    fn item_texts(&self) -> Vec<String> {
        let mut listed = Vec::new();
        let mut paragraphs = Vec::new();
        for block in &self.goal {
            match block {
                Block::List { items, .. } => listed.extend(items.iter().map(|item| plain_text(item))),
                Block::Paragraph(_) => paragraphs.push(block_text(block)),
                _ => {}
            }
        }

        let items = if listed.is_empty() { paragraphs } else { listed };
        items.iter().map(|text| text.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
    }

    fn hint_ladders(&self, render: impl Fn(&[Block]) -> Html) -> Vec<HintLadder> {
        let ladder = |group: &HintGroup| {
            let commands = (!group.commands.is_empty()).then(|| solution(&group.commands));
            HintLadder {
                title: if self.hints.len() > 1 { title_for(&group.items) } else { String::new() },
                items: group.items.clone(),
                why: group.why.clone(),
                ends_with_commands: commands.is_some(),
                hints: group.hints.iter().map(|hint| render(hint)).chain(commands).collect(),
            }
        };
        self.hints.iter().map(ladder).collect()
    }

    /// See [`LabData::subject`].
    fn subject(&self) -> String {
        let mut lines = vec![plain_text(&self.situation), plain_text(&self.goal)];
        for step in &self.solution {
            if let Move::Commands(commands) = step {
                lines.push(commands.clone());
            }
        }
        push_code(&mut lines, &self.explanation);
        lines.join("\n")
    }
}

/// Adds the code in the paragraphs, lists and code blocks of a text.
fn push_code(lines: &mut Vec<String>, text: &[Block]) {
    let code = |span: &Inline| if let Inline::Code(code) = span { Some(code.clone()) } else { None };
    for block in text {
        match block {
            Block::Paragraph(spans) => lines.extend(spans.iter().filter_map(code)),
            Block::List { items, .. } => items.iter().for_each(|item| push_code(lines, item)),
            Block::Code { text, .. } => lines.push(text.clone()),
            _ => {}
        }
    }
}

/// The title of the hints for the items with these numbers.
fn title_for(items: &[usize]) -> String {
    let numbers: Vec<String> = items.iter().map(usize::to_string).collect();
    match &numbers[..] {
        [] => String::new(),
        [only] => format!("For item {only} of the goal"),
        [earlier @ .., last] => format!("For items {} and {last} of the goal", earlier.join(", ")),
    }
}

/// Lists all hints, for a reader without the site's code, which shows them one by one instead.
fn all_hints(ladders: &[HintLadder]) -> Html {
    let list = |HintLadder { title, hints, .. }: &HintLadder| {
        let title = if title.is_empty() { String::new() } else { format!("<h3>{}</h3>", escape(title)) };
        let items: String = hints.iter().flat_map(|hint| ["<li>", hint, "</li>"]).collect();
        format!("{title}<ol class=\"prose\">{items}</ol>")
    };
    format!(
        "<section class=\"hints\" aria-labelledby=\"hints\"><h2 id=\"hints\">Hints</h2>\
         <div class=\"all-hints\">{}</div></section>",
        ladders.iter().map(list).collect::<String>()
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Glossary;

    fn data(goal: &str, hints: &str) -> LabData {
        let text = format!(
            "---\ntitle: T\nsummary: S.\nvalues: port=80|81\n---\n## Situation\ns\n## Goal\n{goal}\n## Hints\n{hints}\n\
             ## Check\n```sh\nfalse\n```\n## Solution\n```sh\n# goal 2\nls\n```\n## Explanation\nNever `drain`.\n"
        );
        let glossary = Glossary::default();
        let page = crate::parse_lab("t.md", &text)
            .unwrap()
            .to_page(Context::new("/", &glossary).for_page(), &Frame::default());
        PageData::of(&page).lab.unwrap()
    }

    #[test]
    fn the_items_are_plain_text_with_placeholders() {
        assert_eq!(data("Intro.\n\n- Open\n  `{{port}}`.\n- **b** < c", "- h").items, ["Open {{port}}.", "b < c"]);
        assert_eq!(data("One.\n\nTwo.", "- h").items, ["One.", "Two."]);
    }

    #[test]
    fn a_ladder_ends_with_the_commands_for_its_items() {
        let lab = data("- a\n- b\n- c", "### Goal 2, 3\n`why pod/a`\n- x\n### Goal 1\n- y");
        let [first, second] = &lab.hints[..] else { panic!("{:?}", lab.hints) };

        assert_eq!([&first.title, &second.title], ["For items 2 and 3 of the goal", "For item 1 of the goal"]);
        assert_eq!(first.why.as_deref(), Some("why pod/a"));
        assert_eq!(first.hints, ["<p>x</p>\n".to_owned(), solution(&[Move::Commands("ls".into())])]);
        assert!(first.ends_with_commands && !second.ends_with_commands);
        assert_eq!(lab.subject, "s\na\nb\nc\nls\ndrain");
    }

    #[test]
    fn a_run_block_in_a_hint_brings_its_own_data() {
        let lab = data("a", "```run\npwd\n```");
        assert_eq!(PageData::of(&lab.hints[0].hints[0]).runs().next().unwrap().script, "pwd");
    }
}
