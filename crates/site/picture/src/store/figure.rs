//! The store as the figure of a lesson: one server, and only what your last command was about.

use super::words::{code, count, shown};
use super::{Folding, Panel, Scene, Tone, account, databases};
use crate::element::{Node, button, el};
use lesson::spotlight::{Cast, Target};
use protocol::Part;
use protocol::mechanisms::Detail;
use protocol::restore::RestoreChain;
use protocol::store::{KeysQuery, KeysView, LastCommand, ToolReport};

/// What the figure is about. After a restore, that is its outcome, until you call etcd again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Topic {
    Command,
    /// A restored directory with this revision. No server uses it yet, and none has to.
    Directory(i64),
    /// The settings of a pod that lead to the restored data, or fail to.
    Settings(RestoreChain),
    /// The keys of a server that you have started on the restored data.
    RestoredKeys(RestoreChain),
}

impl Topic {
    pub fn of(view: &KeysView, restore: Option<RestoreChain>) -> Self {
        let has_called = view.command.as_ref().is_some_and(|command| !command.deeds.is_empty() && !is_restore(command));
        match restore.filter(|_| !has_called) {
            None => Self::Command,
            Some(chain) if chain.is_pod => Self::Settings(chain),
            Some(chain) if chain.breaks.is_empty() => Self::RestoredKeys(chain),
            Some(chain) => {
                let restored = chain.restored.filter(|_| view.command.as_ref().is_some_and(is_restore));
                restored.map_or(Self::Command, |directory| Self::Directory(directory.revision))
            }
        }
    }
}

fn is_restore(command: &LastCommand) -> bool {
    matches!(command.reports.last(), Some(ToolReport::Restored { .. }))
}

/// What the figure needs from the world.
pub fn query(cast: &Cast, topic: &Topic) -> KeysQuery {
    let mut query = KeysQuery { waits_for_command: true, ..KeysQuery::default() };
    for target in &cast.targets {
        if let Target::Keys(prefix) = target {
            query.prefixes.push(prefix.clone().into_bytes());
        }
    }
    if let Topic::RestoredKeys(chain) = topic {
        query.member.clone_from(&chain.member);
    }
    query
}

/// The sentences and tables. `now` is the world time in microseconds, and `opened` has what you have unfolded.
pub fn scene(view: &KeysView, topic: &Topic, cast: &Cast, opened: &KeysQuery, now: u64) -> Scene {
    let mut account =
        if matches!(topic, Topic::RestoredKeys(_)) { account::of_store(view) } else { account::tell(view) };
    account.shows_versions |= cast.has(Detail::Versions);
    account.omits_other_leases = true;
    let is_about_leases = account.leads_with_leases;
    // Near the quota, a compaction is about the space that it frees.
    let is_about_files = account.tells_compaction && databases::are_shown(view);

    if let (Topic::Directory(revision), [Panel::Chain(stations)]) = (topic, &mut account.subjects[..])
        && let Some(directory) = stations.last_mut()
    {
        directory.content = format!("{} at revision {revision}", directory.content);
    }

    let mut scene = Scene::within(view, &query(cast, topic).prefixes, now, account);
    if let Topic::RestoredKeys(chain) = topic {
        scene.title = format!("The server {} runs on the restored data", code(&chain.member));
        scene.details.clear();
        scene.subjects.clear();
    } else if !view.running && scene.subjects.is_empty() {
        // That the server has stopped is the news, and explains a failed command too.
        scene = Scene::at_rest(view, now);
    }

    scene.notes.clear();
    scene
        .others
        .retain(|panel| matches!(panel, Panel::Table { rows, .. } if rows.iter().any(|row| row.mark.is_some())));
    if scene.is_large() && scene.has_anchors() {
        scene = scene.folded(Folding::Unmarked(0), opened);
    }

    let has_succeeded = !matches!(scene.tone, Tone::Plain | Tone::Failure);
    if has_succeeded && !is_about_leases && !scene.subjects.is_empty() && (is_about_files || !scene.has_anchors()) {
        scene.lines.clear();
    }
    scene
}

/// Whether the tables stand in the box of their server. A file or the list of members is not inside one.
pub fn has_box(scene: &Scene) -> bool {
    scene.subjects.is_empty() || !scene.lines.is_empty()
}

/// The label of the server whose store it is. Its name opens its panel.
pub fn label(view: &KeysView, prefixes: &[Vec<u8>]) -> Vec<Node<Part>> {
    let state = |words: &str| el("span", "store-state").text(words);
    if view.member.is_empty() {
        return vec![el("b", "").text("etcd"), state("not started")];
    }

    let name = button("", Part::Member(view.member.clone()), &view.member).with("translate", "no");
    if !view.running {
        return vec![name, state(if view.has_lost_data { "stopped, no data" } else { "stopped" })];
    }

    let own = view.members.iter().find(|member| member.name == view.member);
    let place = match own.and_then(|member| member.client_urls.first()) {
        _ if view.members.len() > 1 => format!("one of {} members", view.members.len()),
        Some(url) => url.clone(),
        None => String::new(),
    };

    let keys = count(view.key_count, "key");
    let content = match prefixes {
        [] => format!("{keys} at revision {}", view.revision),
        [prefix] => format!("{keys} under {}", shown(prefix)),
        _ => format!("{keys} under {} prefixes", prefixes.len()),
    };
    vec![name, el("span", "store-place").text(&place), state(&content)]
}
