//! The sentences about the open cluster. A `reason` is always the end of a sentence.

use super::need::slot_of_exercise;
use super::recovery::Failure;
use super::state::Topic;
use super::{Notice, Offer, Stage};
use crate::provenance::{BootReason, Caveat};
use crate::store::{Entry, Origin, Unreadable, heads::Slot};
use protocol::{Input, disks::DISKS_MAX, files::EARLIER};

/// The most characters of a command that a notice quotes.
const QUOTED_MAX: usize = 80;
/// The most files that it names.
const NAMED_MAX: usize = 4;

pub(super) const STORE_NOT_LOADED: &str = "the code for storing it could not be loaded";

/// What the name of a scene's cluster begins with.
pub(super) const OF_SCENE: &str = "Figure in ";

pub(super) fn cluster_name(entry: &Entry, lab: Option<&str>) -> String {
    let owner = match lab.map(slot_of_exercise) {
        _ if entry.origin == Origin::Opened && !entry.name.starts_with(OF_SCENE) => "Shared: ",
        Some(Slot::Lab) => "Lab: ",
        // Their names say what they are.
        _ => "",
    };
    [owner, &entry.name].concat()
}

/// The title of the banner about a worker that has died, and what it promises.
pub fn failure(during: Stage) -> (&'static str, &'static str) {
    match during {
        Stage::Running => (
            "The cluster stopped unexpectedly",
            "What you typed is kept. Start again to replay it and bring the cluster back to where it was.",
        ),
        Stage::Replaying => (
            "The cluster stopped while your commands were replayed",
            "What you typed is kept. If it stops at the same place again, start fresh: the old cluster stays stored.",
        ),
        Stage::Loading => (
            "The cluster could not be started",
            "You can read the notes without it, and what you typed earlier is kept.",
        ),
    }
}

pub(super) fn waits_for(lack: &str) -> String {
    format!("Runs once the cluster is ready: {lack}.")
}

fn with_file(text: String, file: &str) -> Notice {
    Notice { offer: Some(Offer::File(file.into())), ..Notice::plain(text) }
}

/// The notice of an embedded page whose session, which is in `file`, does not fit into the link to the whole site.
pub fn too_large_for_link(file: &str) -> Notice {
    let text = "This cluster is too large for a link. To take your work along, download it, choose Open in Kubarium \
        again, and open the file there with Clusters > Share.";
    with_file(text.to_owned(), file)
}

pub(super) fn took_back(deed: &str) -> Notice {
    with_aside(&format!("The cluster went back to before “{}”.", shortened(deed)), Some("A copy is in Your clusters."))
}

/// Adds to a notice about going back that an editor had unsaved text, if it had.
pub(super) fn with_unsaved_text(mut notice: Notice, has_unsaved_text: bool) -> Notice {
    if has_unsaved_text {
        notice.text += " To get the text that you had not saved in the editor, bring that copy back.";
    }
    notice
}

fn shortened(text: &str) -> String {
    let short: String = text.chars().take(QUOTED_MAX).collect();
    if short.len() < text.len() { short + "…" } else { short }
}

/// A notice about a change, with a second sentence and the offer if a session was put aside.
fn with_aside(change: &str, aside: Option<&str>) -> Notice {
    match aside {
        Some(aside) => Notice { offer: Some(Offer::Aside), ..Notice::plain(format!("{change} {aside}")) },
        None => Notice::plain(change),
    }
}

pub(super) fn started_fresh() -> Notice {
    with_aside("A new cluster was started.", Some("The one before is in Your clusters.")).about(Topic::NewCluster)
}

pub(super) fn notes_have_own_cluster() -> Notice {
    Notice::plain(
        "Your notes now have a cluster of their own. Your earlier work is in the Playground, and in Your clusters.",
    )
}

pub(super) fn in_exam() -> Notice {
    Notice::plain("Finish your exam first. Until then, the cluster of its task stays open.")
}

pub(super) fn began_with_solutions() -> Notice {
    Notice::plain("Each chapter starts from our solutions.").about(Topic::NewCluster)
}

/// Where you find a version of a file that did not fit into `~/earlier`.
#[derive(Clone, Copy)]
pub(super) enum Elsewhere {
    ClusterPutAside,
    PreviousChapter,
    Timeline,
}

/// Adds to the notice that is shown which files are now in `~/earlier`. All paths are relative to the home directory.
pub(super) fn kept_files(shown: Option<Notice>, kept: &[String], left_out: &[String], elsewhere: Elsewhere) -> Notice {
    let mut notice = shown.unwrap_or_else(|| Notice::plain("").about(Topic::NewCluster));
    if !kept.is_empty() {
        notice.text += &format!(" Your files are in ~/earlier: {}.", file_names(kept));
    }
    if !left_out.is_empty() {
        let them = if left_out.len() == 1 { "it" } else { "them" };
        let way = match elsewhere {
            Elsewhere::ClusterPutAside => "open the cluster that was put aside, in Your clusters",
            Elsewhere::PreviousChapter => "return to the chapter that you have left",
            Elsewhere::Timeline => "go back in the timeline",
        };
        notice.text += &format!(" There was no room in ~/earlier for {}. To get {them}, {way}.", file_names(left_out));
    }
    Notice { text: notice.text.trim_start().to_owned(), ..notice }
}

fn file_names(paths: &[String]) -> String {
    let names = paths.iter().take(NAMED_MAX).map(|path| shortened(path.strip_prefix(EARLIER).unwrap_or(path)));
    let names = names.collect::<Vec<_>>().join(", ");
    if paths.len() > NAMED_MAX { format!("{names} and {} more", paths.len() - NAMED_MAX) } else { names }
}

pub(super) fn brought_back() -> Notice {
    with_aside("You continue with this attempt.", Some("The other one was put aside."))
}

pub(super) fn opened(is_put_aside: bool) -> Notice {
    with_aside(
        "You have opened your own copy of this cluster.",
        is_put_aside.then_some("Your previous one was put aside."),
    )
    .about(Topic::Greeting)
}

/// `first` is the first command or button among the later inputs.
pub(super) fn went_back(has_later_inputs: bool, first: Option<&str>) -> Notice {
    let aside = match first {
        Some(deed) => format!("Your later inputs were put aside, from “{}” on.", shortened(deed)),
        None => "Your later inputs were put aside.".to_owned(),
    };
    with_aside(
        "The cluster is back at this moment, and its clock is paused until your next command.",
        has_later_inputs.then_some(aside.as_str()),
    )
}

pub(super) fn damaged(Unreadable { text, reason }: Unreadable) -> Notice {
    with_file(format!("The stored cluster could not be read: {reason}. It is kept in Your clusters."), &text)
}

pub(super) fn unread(reason: &str) -> Notice {
    Notice::plain(format!("The stored cluster could not be read: {reason}. It is unchanged, and a new one starts."))
}

pub(super) fn bad_link(reason: &str, file: &str) -> Notice {
    with_file(format!("The cluster was not opened: {reason}."), file)
}

pub(super) fn lab_refused(reason: &str, file: &str) -> Notice {
    with_file(format!("The lab could not be started: {reason}. Your own cluster is back."), file)
}

pub(super) fn session_refused(reason: &str, file: &str, is_fresh: bool) -> Notice {
    let instead = if is_fresh { "A fresh cluster was started." } else { "Your own cluster is back." };
    with_file(format!("The stored cluster could not be replayed: {reason}. {instead}"), file)
}

pub(super) fn copied() -> Notice {
    Notice::plain(
        "Another tab has also continued this cluster. Both are kept: this one is now a copy in Your clusters.",
    )
}

pub(super) fn limit_reached() -> Notice {
    Notice::plain("This cluster cannot store any more inputs. You can go on, but what you do is not stored or shared.")
        .about(Topic::LogFull)
}

pub(super) fn disks_too_large() -> Notice {
    Notice::plain(format!(
        "The files and keys in this cluster exceed {} MiB, so the browser stores only your inputs. An update of the site \
        may change what they produce. Delete large files, or download the ones that you need.",
        DISKS_MAX >> 20
    )).about(Topic::DisksTooLarge)
}

fn from_disks(reason: BootReason, is_complete: bool) -> String {
    let cause = match reason {
        BootReason::ReplayFailed => "The replay of your commands failed",
        BootReason::OtherWork => "The site was updated, and a replay no longer gives the same files and objects",
        BootReason::LongReplay => "The site was updated, and replaying your commands would take too long",
        BootReason::OtherRelease => "The site now simulates another release",
        BootReason::DamagedLog => "The stored inputs of this cluster are damaged",
        BootReason::TabEnded => "The browser ended this tab twice during the replay, probably for lack of memory",
    };
    let gap = if is_complete { "" } else { " The work of the latest commands may be missing." };

    format!(
        "{cause}, so the machines started from their disks, as after a power cut. Files and objects are kept, but \
        running commands and shell variables are gone. Unlike on real machines, so are the logs of containers.{gap} \
        The earlier cluster is in Your clusters."
    )
}

/// Adds a caveat to the notice that is shown.
pub(super) fn caveat(shown: Option<Notice>, caveat: &Caveat) -> Notice {
    let text = match caveat {
        Caveat::NoResults => {
            "It comes from the first version of the site, which stored no results, so the cluster may \
            differ in details."
                .to_owned()
        }
        Caveat::OtherResults { first_command, others } => {
            different_results("In this version of the site", first_command, *others)
        }
        Caveat::MissingFiles { first_command, others } => {
            different_results("It was shared without some of its files. Here", first_command, *others)
        }
        // A session that the learner has just opened or rewound has a more urgent notice.
        Caveat::FromDisks { reason, is_complete } => {
            return shown.unwrap_or_else(|| Notice::plain(from_disks(*reason, *is_complete)));
        }
    };

    let shown = shown.unwrap_or_else(|| Notice::plain("Your commands were replayed."));
    if shown.topic == Topic::Caveat {
        return shown;
    }
    Notice { text: format!("{} {text}", shown.text), ..shown }
}

fn different_results(circumstance: &str, first_command: &str, others: usize) -> String {
    let first = format!("{circumstance}, the command \"{first_command}\" has a different result.");
    match others {
        0 => first,
        1 => format!("{first} Another command also differs."),
        _ => format!("{first} {others} other commands also differ."),
    }
}

fn consequence(failure: Failure) -> &'static str {
    match failure {
        Failure::Panic => "made the simulation fail",
        Failure::Memory => "needed more than the 768 MiB of memory that a cluster may use",
        Failure::Hang => "did not stop for Ctrl-C",
        Failure::Download => "was waiting for a download when you pressed Ctrl-C",
    }
}

pub(super) fn recovering(failure: Failure) -> Notice {
    Notice::plain(format!("One of your inputs {}. Your inputs are being replayed to find it.", consequence(failure)))
}

pub(super) fn recovered(omitted: &Input, failure: Failure) -> Notice {
    Notice::plain(format!(
        "{} {}. Your cluster was opened again without it.",
        input_name(omitted),
        consequence(failure)
    ))
}

pub(super) fn paused_before(failure: Failure) -> Notice {
    Notice::plain(format!(
        "Something in this cluster {}, so its clock is paused just before that. To avoid it, go back on the timeline.",
        consequence(failure)
    ))
}

pub(super) fn input_name(input: &Input) -> String {
    match input {
        Input::Submit { text, .. } => format!("The command \"{}\"", shortened(text.trim())),
        Input::Fault { component, .. } => format!("What you did to {component}"),
        _ => "An input".to_owned(),
    }
}
