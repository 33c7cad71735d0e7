//! The cheat sheets: the model answer of each drill, with its recorded output.

use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context, Result};
use lesson::drill::{Deck, Drills, EXAMPLES_FILE, Example, TOOLS};
use lesson::html::escape;
use lesson::site::{CHEAT_SHEETS, Page};
use protocol::EtcdRelease;

use super::{docs, footer, index_head};
use crate::build::postbuild;
use crate::sh;

/// Remarks on releases, under `content/`: in each line, the slug of a deck or the id of a drill, a colon, and the text.
const REMARKS_FILE: &str = "drills/releases.txt";

/// Enough for the widest table of etcdctl.
const MAX_COLUMNS: usize = 150;

/// What the sheets are made of.
struct Sheets<'a> {
    base: &'a str,
    drills: &'a Drills,
    examples: Vec<Example>,
    remarks: Vec<(&'a str, &'a str)>,
}

/// Writes the sheet of each tool below `folder`.
pub fn write(drills: &Drills, base: &str, folder: &Path) -> Result<()> {
    let read = |file: &str| postbuild::read(&sh::root().join("content").join(file)).map(lesson::releases::fill);
    let examples: Result<_, _> = read(EXAMPLES_FILE)?.lines().map(serde_json::from_str::<Example>).collect();
    let examples = examples.with_context(|| format!("content/{EXAMPLES_FILE}"))?;
    let remarks = read(REMARKS_FILE)?;
    let sheets = Sheets { base, drills, examples, remarks: parse_remarks(&remarks, drills)? };

    for (tool, page) in TOOLS.into_iter().zip(&CHEAT_SHEETS) {
        let appendix = read(&format!("sheets/{tool}.md"))?;
        postbuild::write(&folder.join(format!("{}.html", page.path)), &sheets.page(tool, page, &appendix))?;
    }
    Ok(())
}

fn parse_remarks<'a>(text: &'a str, drills: &Drills) -> Result<Vec<(&'a str, &'a str)>> {
    let parse = |line: &'a str| {
        let remark = line.split_once(": ").filter(|(name, _)| !drills.named(name).is_empty());
        remark.with_context(|| format!("content/{REMARKS_FILE}: this line names no deck or drill: {line}"))
    };
    text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(parse).collect()
}

/// The HTML of a text with code between backticks.
fn with_code(text: &str) -> String {
    let piece = |(index, piece): (usize, &str)| match index % 2 {
        0 => escape(piece),
        _ => format!("<code>{}</code>", escape(piece)),
    };
    text.split('`').enumerate().map(piece).collect()
}

/// A line of output, shortened, and without the control characters that HTML does not allow.
fn printable(line: &str) -> String {
    let mut letters = line.chars().filter(|letter| *letter == '\t' || !letter.is_control());
    let shown: String = letters.by_ref().take(MAX_COLUMNS).collect();
    if letters.next().is_some() { shown + "…" } else { shown }
}

/// The cluster that the commands of a deck need: `kubernetes`, `etcd`, or an older release of etcd such as `3.5`
/// (`src/pages/notes/put.rs`).
fn cluster_of(deck: &Deck) -> &'static str {
    match deck.world.etcd_release() {
        _ if deck.world.kubernetes.is_some() => "kubernetes",
        Some(release) if release < EtcdRelease::CURRENT => release.name(),
        _ => "etcd",
    }
}

impl Sheets<'_> {
    fn page(&self, tool: &str, page: &Page, appendix: &str) -> String {
        let (appendix, appendix_contents) = docs::render(self.base, "content/sheets", appendix);
        let mut contents = String::new();
        let mut sections = String::new();
        for deck in self.drills.decks.iter().filter(|deck| deck.tool == tool) {
            let _ = write!(contents, "<li><a href=\"#{}\">{}</a></li>", deck.slug, escape(&deck.title));
            sections.push_str(&self.section(deck));
        }

        let pages = if tool == "etcdctl" { super::etcd::door_pages(self.base, page.path) } else { String::new() };
        let omission = if tool == "etcdctl" { ", without the tools' logs" } else { "" };
        format!(
            "<div class=\"cheat-sheet\">{pages}{}<p>The output comes from Kubarium's simulated cluster{omission}. A ★ marks the \
             everyday commands. <span class=\"on-screen\">Press a command to put it at the prompt of your own cluster. \
             <b>Try it</b> prepares a cluster for the task, with other names, and checks your command.</span></p><input type=\"checkbox\" id=\"print-all\"> <label for=\"print-all\">Print all \
             commands with their output, instead of the everyday ones on one page</label>{}<nav \
             aria-label=\"Subjects\"><ul>{contents}{appendix_contents}</ul></nav>{sections}<div \
             class=\"prose\">{appendix}</div><div class=\"track-nav\">{}</div></div>{}",
            index_head(page),
            self.everyday(tool),
            super::signpost(&format!("{}drills#{tool}", self.base), "Next", &format!("Type {tool} from memory")),
            footer(self.base),
        )
    }

    /// The tool's everyday commands without their output, which is what prints on one page.
    fn everyday(&self, tool: &str) -> String {
        let mut groups = String::new();
        for deck in self.drills.decks.iter().filter(|deck| deck.tool == tool) {
            let is_listed =
                |id: &String| self.drills.core.contains(id) && deck.drills.iter().any(|drill| drill.id == *id);
            let mut rows = String::new();
            for Example { task, command, .. } in self.examples.iter().filter(|example| is_listed(&example.id)) {
                // A line must not break after the hyphens of an option.
                let words = command.split(' ').map(|word| ["<span>", &escape(word), "</span>"].concat());
                let _ = write!(rows, "<li>{}<pre>{}</pre></li>", with_code(task), Vec::from_iter(words).join(" "));
            }

            if !rows.is_empty() {
                let _ = write!(groups, "<h2>{}</h2><ul>{rows}</ul>", escape(&deck.title));
            }
        }
        format!("<div class=\"everyday\">{groups}</div>")
    }

    fn section(&self, deck: &Deck) -> String {
        let examples = self.examples.iter().filter(|example| deck.drills.iter().any(|drill| drill.id == example.id));
        let rows: String = examples.map(|example| self.row(deck, example)).collect();

        format!(
            "<h2 class=\"index-title\" id=\"{slug}\">{} <a href=\"{}drills#{slug}\">Practice these</a></h2>{}<dl>{rows}</dl>",
            escape(&deck.title),
            self.base,
            self.remark(&deck.slug),
            slug = deck.slug,
        )
    }

    fn row(&self, deck: &Deck, example: &Example) -> String {
        let mut output: String = example.output.iter().map(|line| escape(&printable(line)) + "\n").collect();
        match example.omitted_lines {
            0 if example.keeps_running => output.push_str("<i>… keeps running</i>"),
            0 => {}
            1 => output.push_str("<i>… 1 more line</i>"),
            count => _ = write!(output, "<i>… {count} more lines</i>"),
        }

        let mut remarks = self.remark(&example.id);
        for notice in &example.notices {
            let _ = write!(remarks, "<p class=\"remark\">In Kubarium: {}</p>", with_code(notice));
        }

        format!(
            "<div id=\"{id}\"><dt>{star}{task} <a href=\"{base}drills#{id}\">Try it</a>{remarks}</dt><dd><pre><span \
             role=\"button\" tabindex=\"0\" data-put=\"{cluster}\"><code>{command}</code></span>\n<samp>{output}</samp></pre></dd></div>",
            id = escape(&example.id),
            star = if self.drills.core.contains(&example.id) { "★ " } else { "" },
            task = with_code(&example.task),
            base = self.base,
            cluster = cluster_of(deck),
            command = escape(&example.command),
        )
    }

    /// What other releases do differently in a deck or a drill; empty if nothing is known.
    fn remark(&self, name: &str) -> String {
        let remark = self.remarks.iter().find(|(about, _)| *about == name);
        remark.map(|(_, text)| format!("<p class=\"remark\">{}</p>", with_code(text))).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_drill_is_on_the_sheet_of_its_tool() {
        let drills = lesson::folder::read(&sh::root().join("content")).unwrap().drills;
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("docs")).unwrap();
        write(&drills, "/x/", folder.path()).unwrap();

        for (deck, drill) in drills.all() {
            let sheet = postbuild::read(&folder.path().join(format!("docs/{}-cheat-sheet.html", deck.tool))).unwrap();
            assert!(sheet.contains(&format!("href=\"/x/drills#{}\"", drill.id)), "{}", drill.id);
            assert!(!sheet.contains("\tinfo\t") && !sheet.contains(&escape("{\"level\"")), "it prints logs");
        }
        assert!(parse_remarks("keys/no-such-drill: Removed.", &drills).is_err());
    }

    #[test]
    fn a_task_stays_text() {
        assert_eq!(with_code("<b> and `<i>`"), "&lt;b&gt; and <code>&lt;i&gt;</code>");
    }
}
