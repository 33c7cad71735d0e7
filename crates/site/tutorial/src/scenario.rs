//! A lab in steps, from Kubarium's Markdown or from a Killercoda folder. An ordinary page is a single step.

use crate::blocks::{self, Block};
use crate::folder::{Files, Folder, Mistake, normalized};
use crate::markdown::{self, Code, Piece};
use crate::render::render;
use crate::{killercoda, scripts};
use lesson::html::escape;
use protocol::LabSetup;
use pulldown_cmark::{Event, Tag};

/// The file that describes a Killercoda or Katacoda folder.
pub const INDEX: &str = "index.json";
/// The name of the world, which is the address of all foreign labs.
pub(crate) const WORLD: &str = "foreign";
/// The attribute with which a button names its [`Action`].
pub const ACTION: &str = "data-action";
pub(crate) const STEPS_MAX: usize = 100;
const STEP: &str = "## Step:";

/// How a text is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Markdown without steps.
    Page,
    Steps,
    Killercoda,
}

impl Format {
    /// Recognizes a text.
    pub fn of(text: &str) -> Self {
        let text = text.trim_start_matches('\u{feff}').trim_start();
        match text.strip_prefix('{') {
            // Templates begin with `{{` or `{%`.
            Some(rest) if !rest.starts_with(['{', '%']) => Self::Killercoda,
            _ if text.starts_with("---") && text.lines().any(|line| line.starts_with(STEP)) => Self::Steps,
            _ => Self::Page,
        }
    }
}

/// A lab in steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scenario {
    pub format: Format,
    pub title: String,
    /// `None` for a page, which does not choose its cluster.
    pub world: Option<LabSetup>,
    /// How the world differs from the one that the author has asked for.
    pub notices: Vec<String>,
    /// At least one, including the introduction and the ending.
    pub steps: Vec<Step>,
    /// The mistakes with which it still runs.
    pub warnings: Vec<Mistake>,
}

/// What a reader sees at one time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    pub title: String,
    /// The path of its text.
    pub file: String,
    /// Its text. A button has the index of its action in the attribute [`ACTION`].
    pub html: String,
    pub actions: Vec<Action>,
    /// What runs unseen when the step begins, and what then runs in the reader's terminal.
    pub setup: Vec<Script>,
    pub foreground: Option<Script>,
    /// Runs in a fork of the world. Exit code 0 means that the step is solved.
    pub check: Option<Script>,
}

impl Step {
    /// The blocks that do the step, in order, each with the index of its action.
    pub fn solution(&self) -> impl Iterator<Item = (usize, &Block)> {
        let actions = self.actions.iter().enumerate();
        actions.filter(|(_, action)| !action.is_link).map(|(index, action)| (index, &action.block))
    }
}

/// What a button does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    pub block: Block,
    /// Whether it only opens something to look at.
    pub is_link: bool,
    /// Whether the button is part of a sentence. Otherwise, it is followed by an empty element for its progress.
    pub is_inline: bool,
}

/// Commands, with the place where the author has written them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Script {
    pub file: String,
    pub line: usize,
    pub text: String,
}

impl Script {
    /// The block that types it into the reader's own shell.
    pub fn block(&self) -> Block {
        Block::of_own(self.text.clone(), self.line)
    }
}

/// Reads the file with this name and this text, and the files that it names.
///
/// # Errors
/// The first mistake that keeps it from running.
pub fn open(file: &str, text: &str, folder: &mut dyn Folder) -> Result<Scenario, Mistake> {
    let text = normalized(file, text).map_err(|what| Mistake::new(file, 1, what))?;
    let format = if file == INDEX { Format::Killercoda } else { Format::of(&text) };
    let mut files = Files::new(folder);
    let mut scenario = Scenario {
        format,
        title: file.to_owned(),
        world: None,
        notices: Vec::new(),
        steps: Vec::new(),
        warnings: Vec::new(),
    };
    match format {
        Format::Killercoda => killercoda::read(&mut scenario, &text, &mut files)?,
        Format::Steps => read_steps(&mut scenario, file, &text, &mut files)?,
        Format::Page => {
            let mut step = Step { file: file.to_owned(), ..Step::default() };
            render(&mut step, &text, 1, &mut files)?;
            // Its pictures are the business of its own site.
            return Ok(Scenario { steps: vec![step], ..scenario });
        }
    }
    Ok(Scenario { warnings: files.warnings, ..scenario })
}

fn read_steps(scenario: &mut Scenario, file: &str, text: &str, files: &mut Files) -> Result<(), Mistake> {
    let header =
        lesson::shared::header(WORLD, text).map_err(|error| Mistake::new(file, error.line as usize, error.what))?;
    let (lines, first): (Vec<&str>, _) = (text.lines().collect(), header.end as usize);
    let between = |from: usize, to: usize| lines.get(from - 1..to - 1).unwrap_or_default().join("\n");
    let is_section = |line: &str| {
        line.starts_with("## ") || ["### Setup", "### Check", "### Hint", "### Solution"].contains(&line.trim_end())
    };
    let headings = markdown::pieces(&between(first, lines.len() + 1), first).into_iter().filter_map(|(line, piece)| {
        (matches!(piece, Piece::Other(Event::Start(Tag::Heading { .. }))) && is_section(lines[line - 1]))
            .then_some(line)
    });
    let starts: Vec<usize> = headings.chain([lines.len() + 1]).collect();
    let new = |title: &str| Step { title: title.trim().to_owned(), file: file.to_owned(), ..Step::default() };
    let mut step = Step { html: format!("<p class=\"summary\">{}</p>", escape(&header.summary)), ..new(&header.title) };
    render(&mut step, &between(first, starts[0]), first, files)?;
    for (&line, &end) in starts.iter().zip(&starts[1..]) {
        let (heading, body) = (lines[line - 1].trim_end(), between(line + 1, end));
        let mistake = |what: &str| Mistake::new(file, line, what);
        let code = || script(&body).ok_or_else(|| mistake("this section needs an `sh` block"));
        let placed = |text| Script { file: file.to_owned(), line, text };
        match heading.strip_prefix("### ") {
            Some("Setup") => step.setup.push(placed(scripts::setup(&code()?))),
            Some("Check") if step.check.is_some() => return Err(mistake("a step has only one check")),
            Some("Check") => step.check = Some(placed(code()?)),
            Some(name) => {
                step.html += &format!("<details><summary>{name}</summary>");
                render(&mut step, &body, line + 1, files)?;
                step.html += "</details>";
            }
            None if scenario.steps.len() > STEPS_MAX => {
                return Err(mistake(&format!("a lab can have {STEPS_MAX} steps")));
            }
            None => {
                let title = heading.strip_prefix(STEP).or((heading == "## Finish").then_some("Finish"));
                let title = title.filter(|title| !title.is_empty());
                let title =
                    title.ok_or_else(|| mistake("a lab in steps has the sections `## Step: TITLE` and `## Finish`"))?;
                scenario.steps.push(std::mem::replace(&mut step, new(title)));
                render(&mut step, &body, line + 1, files)?;
            }
        }
    }
    scenario.steps.push(step);
    (scenario.title, scenario.world) = (header.title, Some(header.world));
    Ok(())
}

/// The text of all shell blocks in a section.
fn script(section: &str) -> Option<String> {
    let text = |(_, piece)| match piece {
        Piece::Code(Code { info: Some(info), text, .. }) if blocks::is_shell(&info) => Some(text),
        _ => None,
    };
    Some(markdown::pieces(section, 1).into_iter().filter_map(text).collect::<String>())
        .filter(|text| !text.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Memory<'a>(&'a [(&'a str, &'a str)]);

    impl Folder for Memory<'_> {
        fn read(&mut self, path: &str) -> Result<Vec<u8>, String> {
            self.0
                .iter()
                .find(|(name, _)| *name == path)
                .map(|(_, text)| (*text).into())
                .ok_or_else(|| "no file".into())
        }

        fn assets(&mut self) -> Option<Vec<String>> {
            None
        }
    }

    fn step(text: &str) -> Step {
        let index = r#"{"details": {"steps": [{"text": "one/a.md"}]}}"#;
        open(INDEX, index, &mut Memory(&[("one/a.md", text), ("a.png", "png")])).unwrap().steps.remove(0)
    }

    #[test]
    fn marked_code_becomes_actions_with_their_lines() {
        let text = "`a`{{exec}} `b`{{copy}}\n<details><summary>Tip</summary>\n```\nc\n\nd\n```{{execute interrupt T2}}\n</details>\n\n```sh\ne\n```\n```sh\n$ a\n```";
        let Step { actions, html, .. } = step(text);
        let commands = actions.iter().flat_map(|action| &action.block.commands).map(|it| (it.text.as_str(), it.line));
        assert_eq!(commands.collect::<Vec<_>>(), [("a", 1), ("c", 4), ("d", 6), ("e", 11)]);
        assert_eq!((actions[1].block.interrupts, actions[1].block.terminal), (true, Some(protocol::TerminalId(1))));
        assert!(html.contains("<details><summary>Tip</summary>") && !html.contains("{{"), "{html}");
    }

    #[test]
    fn markup_stays_text_and_pictures_stay_in_the_folder() {
        let html = step(
            "<script>a</script>\n\n<b onclick=\"a\">b</b> [c](javascript:a) <img src=\"../a.png\" onerror=\"a\" alt='\"'> \
             ![d](../../a.png) ![e](https://a.example/\"e.png)\n\n|a|\n|-:|",
        )
        .html;
        for part in ["<script", "onclick", "onerror", "javascript", "style=", "src=\"http", "\"e.png"] {
            assert!(!html.contains(part), "{part} in {html}");
        }
        assert!(
            html.contains("<img src=\"data:image/png;base64,cG5n\" alt=\"&quot;\">") && html.contains("is outside of"),
            "{html}"
        );
    }

    #[test]
    fn a_mistake_has_its_file_and_line() {
        let lab = |rest: &str| format!("---\ntitle: A\nsummary: B\n---\n## Step: C\n{rest}");
        let index = |details: &str| format!("{{\"details\":\n{{{details}}}}}");
        for (text, expected) in [
            (lab("### Check\nNo block."), "lab.md:6: this section needs"),
            (lab("```\n## Code\n```\n## Goal"), "lab.md:9: a lab in steps has"),
            (index(","), "index.json:2: this is not JSON"),
            (index(""), "index.json:1: `details` has no"),
            (index(r#""steps": [{"text": 1}]"#), "index.json:2: `text` has to be"),
            (index(r#""steps": [{"text": "b.md"}]"#), "index.json:2: `b.md` cannot be read"),
            (index(r#""intro": {"background": "a/../../b.sh"}"#), "index.json:2: `a/../../b.sh` is outside"),
            (
                index(r#""intro": {}, "assets": {"host01": [{"file": "*", "target": "~"}]}"#),
                "index.json:2: a web server",
            ),
        ] {
            let found = open("lab.md", &text, &mut Memory(&[])).unwrap_err().to_string();
            assert!(found.starts_with(expected), "{found}");
        }
    }

    #[test]
    fn no_part_of_a_text_causes_a_panic() {
        let text = "---\ntitle: é\nsummary: B\n---\n## Step: é\r> ```sh\n> é$ a <é> <<é \\é\n> ```{{exec}}é\n<img src='é'><!-- kubarium: skip -->\n\
                    ### Hint\n![*é*![a](b)](é) `é\né`{{open}} {{TRAFFIC_HOST1_80}}\n```yaml\nkind: é\n```\n### Check\n```sh\né\n```";
        for (at, c) in text.char_indices() {
            for text in [&text[..at], &text[at..], &[&text[..at], &text[at + c.len_utf8()..]].concat()] {
                assert!(open("a.md", text, &mut Memory(&[])).map_or_else(|it| it.line > 0, |it| !it.steps.is_empty()));
            }
        }
    }
}
