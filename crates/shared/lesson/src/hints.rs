//! The hints of a lab, and the items of the goal to which they belong.
//!
//! Under `## Hints`, a heading such as `### Goal 1, 3` begins the hints for these items. In the solution, a line such as
//! `# goal 3` begins the commands for an item, which become its last hint. So no hint has a command that is not proved.

use serde::{Deserialize, Serialize};

use crate::block::{Block, Inline};
use crate::exam::Values;
use crate::lab::{Move, moves};
use crate::text::inline_text;

/// The hints for some items of a goal, from the one that gives away least.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HintGroup {
    /// The numbers of the items, from 1. Empty for hints without a heading, which apply to the whole goal.
    pub items: Vec<usize>,
    /// The `why` command that examines these items, if the one without arguments would not.
    pub why: Option<String>,
    pub hints: Vec<Vec<Block>>,
    /// The part of the solution for these items. Empty for an item that only has to stay as it is.
    pub commands: Vec<Move>,
}

/// The hints for one piece of work in a lab or an incident, as the site shows them one by one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HintLadder {
    /// Empty if there is no other ladder.
    pub title: String,
    /// See [`HintGroup::items`].
    pub items: Vec<usize>,
    /// See [`HintGroup::why`].
    pub why: Option<String>,
    /// As HTML.
    pub hints: Vec<String>,
    /// Whether the last hint gives the answer away.
    pub ends_with_commands: bool,
}

impl HintLadder {
    /// The ladder with values in place of its placeholders.
    pub fn filled(&self, values: &Values) -> Self {
        Self {
            why: self.why.as_ref().map(|command| values.fill(command)),
            hints: self.hints.iter().map(|hint| values.fill(hint)).collect(),
            ..self.clone()
        }
    }
}

/// The numbers in a text such as `Goal 1, 3`; `None` unless the goal has all of these items.
fn item_numbers(text: &str, prefix: &str, item_count: usize) -> Option<Vec<usize>> {
    let parse = |number: &str| number.trim().parse().ok().filter(|number| (1..=item_count).contains(number));
    text.strip_prefix(prefix)?.split(',').map(parse).collect()
}

fn why_command(block: &Block) -> Option<String> {
    let Block::Paragraph(spans) = block else { return None };
    let [Inline::Code(command)] = &spans[..] else { return None };
    command.starts_with("why ").then(|| command.clone())
}

/// Reads the section `## Hints`. Any block that has no other meaning is a hint.
pub(crate) fn parse_groups(section: Vec<Block>, item_count: usize) -> Vec<HintGroup> {
    let mut groups = Vec::new();
    let mut group = HintGroup::default();

    for block in section {
        if let Block::Heading { text, .. } = &block
            && let Some(items) = item_numbers(&inline_text(text), "Goal ", item_count)
        {
            groups.push(std::mem::replace(&mut group, HintGroup { items, ..HintGroup::default() }));
        } else if let Some(command) = why_command(&block).filter(|_| !group.items.is_empty()) {
            group.why = Some(command);
        } else if let Block::List { items, .. } = block {
            group.hints.extend(items);
        } else {
            group.hints.push(vec![block]);
        }
    }

    groups.push(group);
    groups.retain(|group| !group.hints.is_empty());
    groups
}

/// Reads the fences of `## Solution`, gives each group its commands, and returns the solution without the marks.
///
/// # Errors
/// A fence has an unknown kind, or names no button.
pub(crate) fn divide_solution(
    fences: &[(&str, &str)],
    groups: &mut [HintGroup],
    item_count: usize,
) -> Result<Vec<Move>, String> {
    // Without hints for items, such a line is an ordinary comment.
    if groups.iter().all(|group| group.items.is_empty()) {
        return moves(fences.iter().copied());
    }

    let select = |is_wanted: &dyn Fn(&[usize]) -> bool| {
        let mut marked = Vec::new();
        let mut selected = Vec::new();
        for (kind, text) in fences {
            let mut lines = Vec::new();
            for line in text.split('\n') {
                match item_numbers(line, "# goal ", item_count) {
                    Some(items) => marked = items,
                    None if is_wanted(&marked) => lines.push(line),
                    None => {}
                }
            }
            if !lines.is_empty() {
                selected.push((*kind, lines.join("\n")));
            }
        }
        moves(selected.iter().map(|(kind, text)| (*kind, text.as_str())))
    };

    for group in groups {
        group.commands = select(&|marked| marked.iter().any(|item| group.items.contains(item)))?;
    }
    select(&|_| true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Lab, plain_text};
    use protocol::Fault;

    const SCRIPT: &str = "look\n# goal 1, 2\nboth\n# goal 1\none\n# goal 2\ntwo";

    fn lab(hints: &str) -> Lab {
        let text = format!(
            "---\ntitle: T\nsummary: S.\n---\n## Situation\ns\n## Hints\n{hints}\n## Goal\n- a\n- b\n- c\n\
             ## Check\n```sh\nfalse\n```\n## Solution\n```sh\n{SCRIPT}\n```\n```press\nKill etcd-0\n```\n"
        );
        crate::parse_lab("t.md", &text).unwrap()
    }

    fn texts(group: &HintGroup) -> Vec<String> {
        group.hints.iter().map(|hint| plain_text(hint)).collect()
    }

    #[test]
    fn each_group_gets_its_hints_and_its_part_of_the_solution() {
        let lab = lab("### Goal 2, 3\n`why pod/a`\n- x\n- y\n### Goal 1\n- z");
        let typed = |text: &str| Move::Commands(text.into());
        let press = Move::Press { component: "etcd-0".into(), fault: Fault::Kill };
        let [first, second] = &lab.hints[..] else { panic!("{:?}", lab.hints) };

        assert_eq!(first.items, [2, 3]);
        assert_eq!(first.why.as_deref(), Some("why pod/a"));
        assert_eq!(texts(first), ["x", "y"]);
        assert_eq!(first.commands, [typed("both\ntwo"), press.clone()]);
        assert_eq!(second.commands, [typed("both\none")]);
        assert_eq!(lab.solution, [typed("look\nboth\none\ntwo"), press]);
    }

    #[test]
    fn a_lab_without_groups_keeps_all_its_hints_and_comments() {
        let lab = lab("- x\n\n`why pod/a`\n### Goal 4\n### Goal posts");
        let [group] = &lab.hints[..] else { panic!("{:?}", lab.hints) };

        assert_eq!(texts(group), ["x", "why pod/a", "Goal 4", "Goal posts"]);
        assert!(group.items.is_empty() && group.commands.is_empty());
        assert_eq!(lab.solution[0], Move::Commands(SCRIPT.into()));
    }
}
