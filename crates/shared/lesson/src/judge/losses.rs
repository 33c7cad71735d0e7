//! Finds what an answer has destroyed, although it was there before the step and would outlast the solution.
//!
//! What a line has destroyed is in its recorded effects. Only what the solution would destroy is read from its text,
//! because it has not run.

use super::call::{self, Call, file_name, is_among, is_variable};
use super::fit::{Brief, Deed, Fit, code};
use super::{compare, kubectl, programs, work};
use crate::output::line_fits;
use crate::spotlight::script;
use crate::step::Task;
use protocol::record::{Effect, LineRecord};
use protocol::store::WriteVerb;

/// The programs whose words say what they destroy. Any other one in a solution may destroy what it likes.
const PLAIN_PROGRAMS: &str = "chmod cp docker echo etcdctl kubectl mkdir mv printf rm sed systemctl tee touch";
/// The subcommands of `kubectl` that can replace the content of an object.
const REPLACING_VERBS: &str = "apply cordon drain edit patch replace scale set taint";
/// Where settings and data are.
const KEPT_FOLDERS: [&str; 6] = ["/etc/", "/home/", "/opt/", "/root/", "/srv/", "/var/lib/"];
/// Where a file is as good in one place as in another.
const HOME_FOLDERS: [&str; 2] = ["/home/", "/root/"];
/// What programs keep for themselves: caches, and the links of `systemctl enable`.
const BOOKKEEPING: [&str; 4] = ["/.cache/", "/cache/", "/var/lib/apt/", ".wants/"];

/// Something that a step needs, and that is gone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    pub culprit: Culprit,
    /// With code between backticks.
    pub sentence: String,
    /// Whether a command can put it right, as with a file in another place. That can be on the way to a right answer.
    pub is_passing: bool,
}

/// What has caused a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Culprit {
    /// By its [number](protocol::record::LineVersion::line).
    Line(u64),
    /// The latest line with an effect, or the latest button, up to this world time.
    LatestChange(u64),
}

/// How a line belongs to the current step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It was entered before the step began.
    Earlier,
    Answer,
    /// It is a line of the solution, to the letter.
    Solution,
}

/// By its key in etcd, its path or its name.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Thing<'a> {
    Object(&'a str),
    Key(&'a str),
    File(&'a str),
    Container(&'a str),
    User(&'a str),
    Role(&'a str),
    /// With its machine.
    Service(&'a str, &'a str),
    /// A command only gives the ID of the one that it removes, and only the name of the one that it adds.
    Member,
    /// The old revisions of etcd.
    History,
}

impl Thing<'_> {
    fn name(&self) -> &str {
        match self {
            Self::Object(path) | Self::File(path) => file_name(path),
            Self::Key(it) | Self::Container(it) | Self::User(it) | Self::Role(it) | Self::Service(it, _) => it,
            Self::Member | Self::History => "",
        }
    }
}

/// What a line has done to a thing.
enum Event<'a> {
    /// For a service, that it was started.
    Made,
    /// With the kind of an object, or else a noun such as "key".
    Deleted(String),
    /// It has got other content. Nothing records which, so a second change counts as the way back.
    Changed,
    Stopped,
    /// The bytes of a file, as in [`Effect::Size`].
    Resized {
        before: Option<u64>,
        after: Option<u64>,
        program: &'a str,
    },
}

/// A loss, and what it takes to make up for it.
struct Missing<'a> {
    thing: Thing<'a>,
    /// The bytes that a file has had.
    size: u64,
    loss: Loss,
}

impl Loss {
    /// The first one that these lines have caused, oldest first, and have not made up for. `earlier` are the steps before
    /// this one.
    pub fn find(task: &Task, earlier: &[Task], lines: &[(&LineRecord, Origin)]) -> Option<Self> {
        let may_destroy = |(line, origin): &(&LineRecord, Origin)| {
            *origin == Origin::Answer && events(line).iter().any(|(_, event)| !matches!(event, Event::Made))
        };
        if !lines.iter().any(may_destroy) {
            return None;
        }

        let solution = Solution::of(task);
        let mut own = experiments(earlier, lines);
        own.extend(solution.calls.iter().filter(|call| call.title() == "etcdctl member remove").map(|_| Thing::Member));

        // Beyond the end of its record, a line may have made any key or object.
        let has_made_more = |line: &LineRecord| {
            line.effects.contains(&Effect::More) && events(line).iter().any(|(_, event)| matches!(event, Event::Made))
        };
        let is_own_unknown = lines.iter().any(|(line, origin)| *origin != Origin::Solution && has_made_more(line));

        let mut missing: Vec<Missing<'_>> = Vec::new();
        for (line, origin) in lines.iter().filter(|(_, origin)| *origin != Origin::Earlier) {
            let is_trusted = *origin == Origin::Solution || solution.has_program_of(line);
            for (thing, event) in events(line) {
                if let Some(index) = missing.iter().position(|it| it.thing == thing) {
                    let is_back = match event {
                        Event::Made => solution.may_replace(thing),
                        Event::Changed => missing[index].loss.is_passing,
                        Event::Deleted(_) | Event::Stopped => false,
                        Event::Resized { after, .. } => {
                            after.is_some_and(|size| is_trusted || !is_wiped(missing[index].size, size))
                        }
                    };
                    if is_back {
                        missing.remove(index);
                    }
                } else if matches!(event, Event::Made | Event::Resized { before: None, .. }) {
                    own.push(thing);
                } else {
                    let is_own = take_own(&mut own, thing) || is_own_unknown && !matches!(thing, Thing::File(_));
                    if !is_own && !is_trusted && !solution.may_destroy(thing, &event) {
                        missing.extend(describe(thing, &event, line));
                    }
                }
            }
        }
        missing.into_iter().map(|it| it.loss).min_by_key(|loss| loss.is_passing)
    }
}

/// Whether a file has lost its content, rather than being edited.
fn is_wiped(before: u64, after: u64) -> bool {
    after < before / 2
}

/// Whether a thing is the learner's own. Each member that they have added excuses one removal.
fn take_own(own: &mut Vec<Thing<'_>>, thing: Thing<'_>) -> bool {
    let position = own.iter().position(|other| match (other, thing) {
        (Thing::File(folder), Thing::File(path)) => is_within(path, folder),
        _ => *other == thing,
    });
    if let (Some(position), Thing::Member) = (position, thing) {
        own.remove(position);
    }
    position.is_some()
}

fn is_within(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// What the learner has made before the step, unless an earlier one has asked for it.
fn experiments<'a>(earlier: &[Task], lines: &[(&'a LineRecord, Origin)]) -> Vec<Thing<'a>> {
    let solutions: Vec<Solution> = earlier.iter().map(Solution::of).collect();
    let mut own = Vec::new();
    for (line, _) in lines.iter().filter(|(_, origin)| *origin == Origin::Earlier) {
        let mut made = events(line);
        made.retain(|(_, event)| matches!(event, Event::Made | Event::Resized { before: None, .. }));

        if !made.is_empty() && !solutions.iter().any(|solution| solution.has_call_of(line)) {
            made.retain(|(thing, _)| !solutions.iter().any(|solution| solution.text.names(thing.name())));
            own.extend(made.into_iter().map(|(thing, _)| thing));
        }
    }
    own
}

/// All that a line has made and destroyed.
fn events(line: &LineRecord) -> Vec<(Thing<'_>, Event<'_>)> {
    let deleted = |noun: &str| Event::Deleted(noun.to_owned());
    let deeds = work::deeds(line);
    let is_replacing = |call: &Call| is_among(call.verb.split(' ').next().unwrap_or_default(), REPLACING_VERBS);
    let mut all = Vec::new();
    let mut program = "";

    for effect in &line.effects {
        match effect {
            Effect::Object { key, verb: WriteVerb::Create } => all.push((Thing::Object(key), Event::Made)),
            Effect::Object { key, verb: WriteVerb::Change }
                if deeds.iter().any(|deed| is_replacing(&deed.call) || deed.call.has("overwrite")) =>
            {
                all.push((Thing::Object(key), Event::Changed));
            }
            Effect::LostObject { key, kind } => all.push((Thing::Object(key), deleted(kind))),
            Effect::OverwrittenKey(key) => all.push((Thing::Key(key), Event::Changed)),
            Effect::Key { key, is_deleted: true } => all.push((Thing::Key(key), deleted("key"))),
            Effect::Key { key, is_deleted: false } => all.push((Thing::Key(key), Event::Made)),
            Effect::NewContainer { name, .. } => all.push((Thing::Container(name), Event::Made)),
            Effect::Container(name) if removes_container(&deeds, name) => {
                all.push((Thing::Container(name), deleted("container")));
            }
            Effect::File { program: writer, .. } => program = writer,
            Effect::Size { path, before, after } => {
                all.push((Thing::File(path), Event::Resized { before: *before, after: *after, program }));
            }
            _ => {}
        }
    }

    // The effects only say that a process has changed, or something in etcd besides its keys.
    for deed in deeds.iter().filter(|deed| deed.run.exit_code == Some(0) && !deed.call.has("help")) {
        let is_subject = |word: &&String| word.trim_end_matches(".service") == deed.call.subject;
        let Some(argument) = deed.run.words.iter().rfind(is_subject) else { continue };
        let service = Thing::Service(argument.trim_end_matches(".service"), &deed.run.host);
        let name = argument.split(':').next().unwrap_or(argument);
        match deed.call.title().as_str() {
            "etcdctl compact" | "etcdctl compaction" => all.push((Thing::History, deleted("history"))),
            "etcdctl member add" => all.push((Thing::Member, Event::Made)),
            "etcdctl member remove" => all.push((Thing::Member, deleted("member"))),
            "etcdctl role add" => all.push((Thing::Role(name), Event::Made)),
            "etcdctl role delete" => all.push((Thing::Role(name), deleted("role"))),
            "etcdctl user add" => all.push((Thing::User(name), Event::Made)),
            "etcdctl user delete" => all.push((Thing::User(name), deleted("user"))),
            _ if deed.call.program != "systemctl" || !line.effects.contains(&Effect::Process) => {}
            _ if programs::action(&deed.call) == "start" => all.push((service, Event::Made)),
            _ if programs::action(&deed.call) == "stop" => all.push((service, Event::Stopped)),
            _ => {}
        }
    }
    all
}

/// Whether a line that has changed a container has removed it. If a command has its ID, it has to be the only change.
fn removes_container(deeds: &[Deed<'_>], name: &str) -> bool {
    let changes = Vec::from_iter(deeds.iter().filter(|deed| deed.call.program == "docker" && !deed.call.is_look()));
    let is_named = |call: &Call| changes.len() == 1 || call.operands.iter().any(|word| word == name);
    changes.iter().any(|deed| is_container_removal(&deed.call) && is_named(&deed.call))
}

fn is_container_removal(call: &Call) -> bool {
    let verb = if call.verb == "container" { call.operands.first() } else { Some(&call.verb) };
    call.program == "docker" && verb.is_some_and(|verb| is_among(verb, "prune rm"))
}

/// `None` if the event is no loss.
fn describe<'a>(thing: Thing<'a>, event: &Event<'_>, line: &LineRecord) -> Option<Missing<'a>> {
    let name = code(thing.name());
    let (size, is_passing, sentence) = match (thing, event) {
        (Thing::Member, _) => (0, false, "You removed a member that has to stay.".to_owned()),
        (Thing::History, _) => (0, false, "You discarded old revisions that have to stay.".to_owned()),
        (_, Event::Changed) => (0, true, format!("You changed {name}, which has to be as before in the end.")),
        (Thing::Service(_, host), Event::Stopped) => {
            (0, true, format!("You stopped the service {name} on {}, where it has to run.", code(host)))
        }
        (_, Event::Deleted(noun)) => {
            let noun = if is_among(noun, "Namespace Node Pod") { noun.to_lowercase() } else { noun.clone() };
            (0, false, format!("You deleted the {noun} {name}, which has to stay."))
        }
        (Thing::File(path), Event::Resized { before: Some(size @ 1..), after, program }) if is_kept(path) => {
            let place = code(removed_folder(path, line));
            match after {
                Some(left) if is_wiped(*size, *left) => {
                    (*size, false, format!("You overwrote {place}, whose earlier content has to stay."))
                }
                None if *program != "mv" => (*size, false, format!("You deleted {place}, which has to stay.")),
                None if !HOME_FOLDERS.iter().any(|home| path.starts_with(home)) => {
                    (*size, true, format!("You moved {place}, which has to be back in the end."))
                }
                _ => return None,
            }
        }
        _ => return None,
    };
    Some(Missing { thing, size, loss: Loss { culprit: Culprit::Line(line.version.line), sentence, is_passing } })
}

fn is_kept(path: &str) -> bool {
    KEPT_FOLDERS.iter().any(|folder| path.starts_with(folder)) && !BOOKKEEPING.iter().any(|part| path.contains(part))
}

/// The outermost folder around a file that a line has removed with it, or else the file.
fn removed_folder<'a>(file: &'a str, line: &'a LineRecord) -> &'a str {
    let removed = line.effects.iter().filter_map(|effect| match effect {
        Effect::Size { path, after: None, .. } if is_within(file, path) => Some(path.as_str()),
        _ => None,
    });
    removed.min_by_key(|path| path.len()).unwrap_or(file)
}

/// The solution of a step, together with its other right answers.
struct Solution {
    calls: Vec<Call>,
    /// Its commands and the wording of its task.
    text: Brief,
    /// The paths that it removes, moves or copies onto, and the names of the files that it writes. `…` stands for any text.
    removed: Vec<String>,
    replaced: Vec<String>,
}

impl Solution {
    fn of(task: &Task) -> Self {
        let script = task.scripts().chain(task.also_right.iter().map(String::as_str)).collect::<Vec<_>>().join("\n");
        let mut calls = call::of_script(&script);
        calls.retain(|call| !call.is_look());

        let text = Brief::new(&format!("{}\n{script}", task.wording), false);
        let mut solution = Self { calls, text, removed: Vec::new(), replaced: Vec::new() };
        solution.read_paths(&script);
        solution
    }

    /// Also reads the commands after `ssh` and `exec`, and those in quotes.
    fn read_paths(&mut self, script: &str) {
        for command in script::commands(script) {
            self.replaced.extend(command.overwritten.iter().map(|path| pattern(file_name(path))));
            for quoted in command.words.iter().filter(|word| word.contains(' ') && word.len() < script.len()) {
                self.read_paths(quoted);
            }

            let mut words = command.words.iter().skip_while(|word| !is_among(word, "cp mv rm tee"));
            let Some(program) = words.next() else { continue };
            let paths: Vec<&String> = words.filter(|word| !word.starts_with('-')).collect();
            match (program.as_str(), paths.split_last()) {
                ("cp" | "mv", Some((target, sources))) => {
                    self.removed.extend(sources.iter().filter(|_| program == "mv").map(|path| pattern(path)));
                    self.removed.extend(sources.iter().map(|path| pattern(&format!("{target}/{}", file_name(path)))));
                    self.replaced.push(pattern(file_name(target)));
                }
                ("rm", _) => self.removed.extend(paths.iter().map(|path| pattern(path))),
                _ => self.replaced.extend(paths.iter().map(|path| pattern(file_name(path)))),
            }
        }
    }

    /// Whether a line makes one of its changes, in any spelling.
    fn has_call_of(&self, line: &LineRecord) -> bool {
        let brief = Brief::new("", false);
        work::deeds(line).iter().any(|deed| self.calls.iter().any(|call| compare(deed, call, &brief) == Fit::Same))
    }

    /// Whether a line runs one of its scripts, or one of its commands such as `kubeadm upgrade apply`.
    fn has_program_of(&self, line: &LineRecord) -> bool {
        let mut opaque = self.calls.iter().filter(|call| !is_among(&call.program, PLAIN_PROGRAMS));
        opaque.any(|call| work::deeds(line).iter().any(|deed| deed.call.title() == call.title()))
    }

    /// Whether a new thing of the same name is as good as the old one. Most would lack its history or its content.
    fn may_replace(&self, thing: Thing<'_>) -> bool {
        match thing {
            Thing::Object(key) => key.starts_with("/registry/pods/") && self.text.names(thing.name()),
            _ => matches!(thing, Thing::Service(..)),
        }
    }

    /// Whether it names a thing, or changes something whose name is only known when it runs.
    fn may_change(&self, name: &str) -> bool {
        let is_open = |call: &Call| call.is_of_tool() && (call.subject.is_empty() || is_variable(&call.subject));
        self.text.names(name) || self.calls.iter().any(|call| is_open(call) || !is_among(&call.program, PLAIN_PROGRAMS))
    }

    fn may_destroy(&self, thing: Thing<'_>, event: &Event<'_>) -> bool {
        let deletes = |title: &str, name: &str| {
            self.calls.iter().any(|call| call.title() == title && (call.subject == name || is_variable(&call.subject)))
        };

        match (thing, event) {
            (_, Event::Changed) => self.may_change(thing.name()),
            (Thing::Service(name, host), _) => {
                let mut hosts = self.calls.iter().filter(|call| call.subject == name).map(|call| &call.host).peekable();
                let is_there = hosts.peek().is_none() || hosts.any(|it| it.is_empty() || is_variable(it) || it == host);
                self.may_change(name) && is_there
            }
            (Thing::History, _) => self.calls.iter().any(|call| call.title().starts_with("etcdctl compact")),
            (Thing::Object(key), Event::Deleted(kind)) => self.calls.iter().any(|call| may_delete(call, key, kind)),
            (Thing::Key(key), _) => self.calls.iter().any(|call| match call.title().as_str() {
                "etcdctl del" => has_in_range(call, key),
                "etcdctl lease revoke" => true,
                "etcdctl txn" => self.text.names(key),
                _ => false,
            }),
            (Thing::File(path), _) => {
                let removes = |it: &String| line_fits(&format!("…{it}"), path) || line_fits(&format!("…{it}/…"), path);
                self.removed.iter().any(removes) || self.replaced.iter().any(|name| line_fits(name, file_name(path)))
            }
            (Thing::Container(_), _) => self.calls.iter().any(is_container_removal),
            (Thing::User(name), _) => deletes("etcdctl user delete", name),
            (Thing::Role(name), _) => deletes("etcdctl role delete", name),
            _ => false,
        }
    }
}

/// A path of a script, with `…` from where the shell expands it.
fn pattern(path: &str) -> String {
    let path = path.trim_start_matches('~').trim_start_matches("./").trim_end_matches('/');
    match path.split_once(['$', '*', '?', '[', '{']) {
        Some((known, _)) => format!("{known}…"),
        None => path.to_owned(),
    }
}

/// Whether a call of `etcdctl` covers a key.
fn has_in_range(call: &Call, key: &str) -> bool {
    let first = call.subject.as_str();
    match call.operands.first() {
        _ if is_variable(first) => true,
        Some(end) => first <= key && key < end.as_str(),
        None if call.has("prefix") => key.starts_with(first),
        None if call.has("from-key") => first <= key,
        None => first == key,
    }
}

/// Whether a call of a solution may delete the object with this key and kind.
fn may_delete(call: &Call, key: &str, kind: &str) -> bool {
    let is_in = |namespace: &str| is_variable(namespace) || key.contains(&format!("/{namespace}/"));
    match call.title().as_str() {
        "kubectl delete" if call.kind == "namespace" && is_in(&call.subject) => true,
        "kubectl delete" => {
            let has_name = call.subject.is_empty() || is_variable(&call.subject) || call.subject == file_name(key);
            has_name && kubectl::may_have_kind(call, kind) && call.option("namespace").is_none_or(is_in)
        }
        "kubectl drain" => kind == "Pod",
        "kubectl apply" | "kubectl replace" => call.has("force") || call.has("prune"),
        _ => false,
    }
}
