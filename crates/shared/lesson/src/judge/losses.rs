//! Finds what an answer has destroyed, although it was there before the step and would outlast the solution.
//!
//! What a line has destroyed is in its recorded effects. Only what the solution would destroy is read from its text,
//! because it has not run.

use super::call::{self, Call, file_name, is_among, is_variable};
use super::fit::{Brief, Fit, code};
use super::{compare, kubectl, obstacles, work};
use crate::output::line_fits;
use crate::spotlight::script;
use crate::step::Task;
use protocol::record::{Effect, LineRecord};
use protocol::store::WriteVerb;

/// The programs whose words say what they destroy. Any other one in a solution may destroy what it likes.
const PLAIN_PROGRAMS: &str = "chmod cp docker echo etcdctl kubectl mkdir mv printf rm sed systemctl tee touch";
/// Where settings and data are.
const KEPT_FOLDERS: [&str; 6] = ["/etc/", "/home/", "/opt/", "/root/", "/srv/", "/var/lib/"];
/// Where a file is as good in one place as in another.
const HOME_FOLDERS: [&str; 2] = ["/home/", "/root/"];
/// What programs keep for themselves: caches, and the links of `systemctl enable`.
const BOOKKEEPING: [&str; 4] = ["/.cache/", "/cache/", "/var/lib/apt/", ".wants/"];

/// Something that a step needs, and that is gone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The [line](protocol::record::LineVersion::line) that has caused it.
    pub line: u64,
    /// With code between backticks.
    pub sentence: String,
    /// Whether it is a file in another place, as can be on the way to a right answer.
    pub is_moved: bool,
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
    /// A command only gives the ID of the one that it removes, and only the name of the one that it adds.
    Member,
}

impl Thing<'_> {
    fn name(&self) -> &str {
        match self {
            Self::Object(path) | Self::File(path) => file_name(path),
            Self::Key(name) | Self::Container(name) | Self::User(name) | Self::Role(name) => name,
            Self::Member => "",
        }
    }
}

/// What a line has done to a thing.
enum Event<'a> {
    Made,
    /// With the kind of an object, or else a noun such as "key".
    Deleted(String),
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
                        Event::Made => is_trusted || solution.is_about(thing, line),
                        Event::Deleted(_) => false,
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
        missing.into_iter().map(|it| it.loss).min_by_key(|loss| loss.is_moved)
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
    let mut all = Vec::new();
    let mut program = "";

    for effect in &line.effects {
        match effect {
            Effect::Object { key, verb: WriteVerb::Create } => all.push((Thing::Object(key), Event::Made)),
            Effect::LostObject { key, kind } => all.push((Thing::Object(key), deleted(kind))),
            Effect::Key { key, is_deleted: true } => all.push((Thing::Key(key), deleted("key"))),
            Effect::Key { key, is_deleted: false } => all.push((Thing::Key(key), Event::Made)),
            Effect::NewContainer { name, .. } => all.push((Thing::Container(name), Event::Made)),
            Effect::Container(name) if removes_container(line, name) => {
                all.push((Thing::Container(name), deleted("container")));
            }
            Effect::File { program: writer, .. } => program = writer,
            Effect::Size { path, before, after } => {
                all.push((Thing::File(path), Event::Resized { before: *before, after: *after, program }));
            }
            _ => {}
        }
    }

    // etcd only records that something besides its keys has changed.
    for deed in work::deeds(line).iter().filter(|deed| deed.run.exit_code == Some(0) && !deed.call.has("help")) {
        let Some(argument) = deed.run.words.iter().rfind(|word| **word == deed.call.subject) else { continue };
        let name = argument.split(':').next().unwrap_or(argument);
        match deed.call.title().as_str() {
            "etcdctl member add" => all.push((Thing::Member, Event::Made)),
            "etcdctl member remove" => all.push((Thing::Member, deleted("member"))),
            "etcdctl role add" => all.push((Thing::Role(name), Event::Made)),
            "etcdctl role delete" => all.push((Thing::Role(name), deleted("role"))),
            "etcdctl user add" => all.push((Thing::User(name), Event::Made)),
            "etcdctl user delete" => all.push((Thing::User(name), deleted("user"))),
            _ => {}
        }
    }
    all
}

/// Whether a line that has changed a container has removed it. If a command has its ID, it has to be the only change.
fn removes_container(line: &LineRecord, name: &str) -> bool {
    let mut changes = work::deeds(line);
    changes.retain(|deed| deed.call.program == "docker" && !deed.call.is_look());

    let is_named = |call: &Call| changes.len() == 1 || call.operands.iter().any(|word| word == name);
    changes.iter().any(|deed| is_container_removal(&deed.call) && is_named(&deed.call))
}

fn is_container_removal(call: &Call) -> bool {
    let verb = if call.verb == "container" { call.operands.first() } else { Some(&call.verb) };
    call.program == "docker" && verb.is_some_and(|verb| is_among(verb, "prune rm"))
}

/// `None` if the event is no loss.
fn describe<'a>(thing: Thing<'a>, event: &Event<'_>, line: &LineRecord) -> Option<Missing<'a>> {
    let missing =
        |size, sentence, is_moved| Missing { thing, size, loss: Loss { line: line.version.line, sentence, is_moved } };

    match (thing, event) {
        (Thing::Member, _) => Some(missing(0, "You removed a member that has to stay.".to_owned(), false)),
        (_, Event::Deleted(noun)) => {
            let noun = if is_among(noun, "Namespace Node Pod") { noun.to_lowercase() } else { noun.clone() };
            Some(missing(0, format!("You deleted the {noun} {}, which has to stay.", code(thing.name())), false))
        }
        (Thing::File(path), Event::Resized { before: Some(size @ 1..), after, program }) if is_kept(path) => {
            let place = code(removed_folder(path, line));
            match after {
                Some(left) if is_wiped(*size, *left) => {
                    Some(missing(*size, format!("You overwrote {place}, whose earlier content has to stay."), false))
                }
                None if *program != "mv" => {
                    Some(missing(*size, format!("You deleted {place}, which has to stay."), false))
                }
                None if !HOME_FOLDERS.iter().any(|home| path.starts_with(home)) => {
                    Some(missing(*size, format!("You moved {place}, which has to be back in the end."), true))
                }
                _ => None,
            }
        }
        _ => None,
    }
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
    /// The paths that it removes or moves, and the names of the files that it replaces. `…` stands for any text.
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
            let removed = match program.as_str() {
                "rm" => paths.len(),
                "mv" => paths.len().saturating_sub(1),
                _ => 0,
            };
            self.removed.extend(paths[..removed].iter().map(|path| pattern(path)));
            if program != "rm" {
                self.replaced.extend(paths.iter().map(|path| pattern(file_name(path))));
            }
        }
    }

    /// Whether a line makes one of its changes, in any spelling.
    fn has_call_of(&self, line: &LineRecord) -> bool {
        let brief = Brief::new("", false);
        work::deeds(line).iter().any(|deed| self.calls.iter().any(|call| compare(deed, call, &brief) == Fit::Same))
    }

    /// Whether a line runs one of its scripts, or one of its programs such as `kubeadm`.
    fn has_program_of(&self, line: &LineRecord) -> bool {
        let is_opaque = |program: &String| {
            !is_among(program, PLAIN_PROGRAMS) && self.calls.iter().any(|call| call.program == *program)
        };
        work::deeds(line).iter().any(|deed| is_opaque(&deed.call.program))
    }

    /// Whether the step is about a thing, which a line may then replace with a new one.
    fn is_about(&self, thing: Thing<'_>, line: &LineRecord) -> bool {
        self.text.names(thing.name()) || self.has_call_of(line)
    }

    fn may_destroy(&self, thing: Thing<'_>, event: &Event<'_>) -> bool {
        let deletes = |title: &str, name: &str| {
            self.calls.iter().any(|call| call.title() == title && (call.subject == name || is_variable(&call.subject)))
        };

        match (thing, event) {
            (Thing::Object(key), Event::Deleted(kind)) => self.calls.iter().any(|call| may_delete(call, key, kind)),
            (Thing::Key(key), _) => self.calls.iter().any(|call| match call.title().as_str() {
                "etcdctl del" => obstacles::may_delete(call, key),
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
