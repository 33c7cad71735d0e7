//! The links from a write to the insides of its author, and of those who have acted next.

use super::etcd::words;
use super::{Action, Node};
use crate::component::{Family, target_of};
use crate::element::el;
use crate::icon::Icon;
use protocol::Program;
use protocol::decisions::{Component, Focus, Target};
use protocol::writes::{Author, WriteRow};

/// The inside in which an author has made a write; `None` if no inside has that decision.
fn inside_of(author: &Author, at: u64, revision: i64) -> Option<Target> {
    let target = match author {
        Author::You => Target::new(Component::Program(Program::ApiServer)),
        // An API server only records the requests of its clients.
        _ => target_of(&author.part().filter(|part| part.program() != Some(Program::ApiServer))?)?,
    };
    Some(Target { focus: Some(Focus { at, object: None, revision: Some(revision) }), ..target })
}

/// A name after its icon, as a link if it has an inside.
fn link(author: &Author, name: &str, inside: Option<Target>) -> Node {
    let part = author.part();
    let class = format!("in-link {}", part.as_ref().map_or(Family::Node, Family::of).class());
    let kids = part.as_ref().and_then(Icon::of).map(Icon::among_text).into_iter().chain([el("b", "").text(name)]);

    match inside {
        Some(target) => el("button", &class).with("type", "button").on_press(Action::Enter(target)),
        None => el("span", &class),
    }
    .kids(kids.collect())
}

pub fn author(row: &WriteRow) -> Node {
    let inside = inside_of(&row.author, row.at, row.revision).filter(|_| !row.is_direct);
    link(&row.author, &words::authors(row), inside)
}

/// Those who have acted next, or the words for nobody.
pub fn next(row: &WriteRow) -> Vec<Node> {
    let actors = words::next(row);
    if actors.is_empty() {
        return vec![el("span", "").text(words::nobody(row))];
    }

    let writes = row.common.as_ref().map_or(1, |_| row.similar + 1);
    let mut links = Vec::new();
    for (name, reaction) in actors {
        links.push(link(&reaction.author, &name, inside_of(&reaction.author, reaction.at, reaction.revision)));
        if reaction.write_count < writes {
            links.push(el("span", "writes-share").text(&format!("({} of {writes})", reaction.write_count)));
        }
    }
    links
}

/// The revision of a write, which leads to its row inside etcd.
pub fn revision(row: &WriteRow) -> Node {
    let focus = Some(Focus { at: row.at, object: None, revision: Some(row.revision) });
    let etcd = Action::Enter(Target { focus, ..Target::new(Component::Etcd) });
    crate::element::button("in-revision", etcd, &format!("rev. {}", row.revision))
        .with("title", &format!("Show revision {} in etcd", row.revision))
}
