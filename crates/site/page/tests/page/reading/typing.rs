//! The curious reader also types each solution line by line, at the first prompt and inside `ssh`. No reply on the way
//! calls a line wrong, and no step stalls. Before an answer, it mistypes an option, and the card stays silent.

use super::*;
use StepState::{Current, Done, Troubled};
use lesson::Move;
use lesson::step::{Task, press_targets};
use protocol::{PromptState, TerminalId};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The notes of an ordinary run. They have continued lines, lines that are meant to fail, buttons and `ssh`.
const SAMPLE: [&str; 2] = ["how-etcd-works", "etcd-in-kubernetes"];
/// How many seconds the reader takes for a line.
const TYPING_TIME: usize = 2;
/// The words with which a reply finds fault, even without its cross.
const REPROACHES: [&str; 5] =
    ["The output lacks", "Your command lacks", "the task needs", "does not complete", "exactly as they are written"];

#[derive(Clone, Copy, PartialEq)]
enum Way {
    AtFirstPrompt,
    /// It logs in to its own machine, and to each one on which the solution runs a command.
    InsideSsh,
}

#[derive(Debug, Default)]
struct Tally {
    steps: usize,
    lines: usize,
    steps_inside_ssh: usize,
}

struct Typist<'a> {
    reader: Reader,
    way: Way,
    is_logged_in: bool,
    /// The first fault in the current step.
    fault: Option<String>,
    faults: &'a mut Vec<String>,
    tally: &'a mut Tally,
}

/// `ssh HOST COMMAND` as three lines, unless the local shell has a part in it.
fn with_login(line: &str) -> Vec<String> {
    let is_plain = !line.contains(['|', '$', '<', '>', ';', '&', '\'', '"', '\\']);
    match line.strip_prefix("ssh ").and_then(|rest| rest.split_once(' ')) {
        Some((host, command)) if is_plain => vec![format!("ssh {host}"), command.to_owned(), "exit".to_owned()],
        _ => vec![line.to_owned()],
    }
}

impl Reader {
    fn takes_line(&self) -> bool {
        let core = self.tab.core();
        let terminals = &core.state().terminals;
        terminals.prompt.iter().any(|prompt| prompt.state != PromptState::Running)
            && !core.is_submitting(terminals.active)
    }

    fn current_state(&self) -> StepState {
        let mut status = self.status();
        status.states.swap_remove(status.current)
    }
}

impl Typist<'_> {
    /// Logs in to its own machine before the step with this index, if the world allows that.
    fn log_in(&mut self, index: usize) {
        if self.way == Way::AtFirstPrompt {
            return;
        }

        self.reader.until(Reader::takes_line);
        self.reader.enter("ssh $HOSTNAME");
        self.reader.until(Reader::takes_line);
        self.is_logged_in = self.reader.tab.core().state().terminals.prompt.iter().any(|prompt| prompt.is_nested);

        // A new shell lacks the variables of earlier steps.
        let note = self.reader.note.clone();
        for step in &note.steps()[..index] {
            for line in step.task.scripts().flat_map(str::lines).filter(|line| line.starts_with("source ")) {
                self.reader.enter(line);
            }
        }
    }

    /// Reads the replies to a line until a condition holds, or for so many seconds.
    fn watch(&mut self, line: &str, seconds: usize, condition: impl Fn(&Reader) -> bool) {
        for _ in 0..seconds * TICKS_PER_SECOND {
            self.reader.tick();

            let state = self.reader.current_state();
            let is_reproach = match &state {
                Current(Progress::Wrong(_)) | Troubled(_) => true,
                Current(Progress::Open(reply)) => REPROACHES.iter().any(|words| reply.contains(words)),
                Current(Progress::Waiting(_)) => self.reader.status().may_be_stuck,
                _ => false,
            };
            if is_reproach {
                self.fault.get_or_insert_with(|| format!("{state:?} after `{line}`"));
            }
            if condition(&self.reader) {
                return;
            }
        }
    }

    fn type_line(&mut self, line: &str) {
        self.tally.lines += 1;
        self.reader.tab.act(|core| core.admit(core.line(line.to_owned())));
        self.watch(line, WAIT_MAX, Reader::takes_line);
        self.watch(line, TYPING_TIME, |_| false);
    }

    /// Enters the first simple command of a solution with an option that its tool does not have.
    fn mistype(&mut self, task: &Task) {
        let is_simple = |line: &&str| {
            (line.starts_with("kubectl ") || line.starts_with("etcdctl ")) && !line.contains(['\\', '<', '|', '$', ';'])
        };
        let Some(line) = task.scripts().flat_map(str::lines).find(is_simple) else { return };
        let mistyped = line.replacen(' ', " --nothing=1 ", 1);
        self.type_line(&mistyped);

        let state = self.reader.current_state();
        if !matches!(&state, Current(Progress::Open(reply)) if reply.is_empty()) && state != Done {
            self.fault.get_or_insert_with(|| format!("{state:?} after `{mistyped}`"));
        }
    }

    fn do_step(&mut self, task: &Task) {
        if self.way == Way::AtFirstPrompt && task.is_asked {
            self.mistype(task);
        }

        // Any other step asks for exactly its commands.
        let may_log_in = self.way == Way::InsideSsh && (task.check.is_some() || task.reads_output());

        for action in &task.solution {
            match action {
                Move::Commands(script) if may_log_in => {
                    script.lines().flat_map(with_login).for_each(|line| self.type_line(&line));
                }
                Move::Commands(script) => script.lines().for_each(|line| self.type_line(line)),
                Move::Press { component, fault } => {
                    for target in press_targets(component, *fault, &self.reader.members) {
                        self.reader.press(&target, *fault);
                    }
                }
            }
        }
        self.watch("the last line", WAIT_MAX, |reader| {
            matches!(reader.current_state(), Done | Troubled(_) | Current(Progress::Wrong(_)))
        });
    }

    fn read_steps(&mut self, steps: Range<usize>) {
        self.log_in(steps.start);
        for index in steps {
            let task = self.reader.note.steps()[index].task.drawn(0);
            let name = format!("{}#{}", self.reader.note.slug, task.id);
            self.tally.steps += 1;
            self.tally.steps_inside_ssh += usize::from(self.is_logged_in);

            self.do_step(&task);
            self.faults.extend(self.fault.take().map(|fault| format!("{name} replies {fault}")));

            if self.reader.current_state() != Done {
                println!("{name} stalls in {}", self.reader.situation());
                self.faults.push(format!("{name} stalls"));
                self.reader.request(Request::Repair);
                self.reader.request(Request::Solve);
                self.log_in(index + 1);
            }
            self.reader.click(Request::Next);
        }
    }
}

fn read(note: &Note, way: Way, faults: &mut Vec<String>, tally: &mut Tally) {
    let reader = Reader::at_beginning(Browser::start(), note);
    let mut typist = Typist { reader, way, is_logged_in: false, fault: None, faults, tally };

    if note.chapters.is_empty() {
        typist.read_steps(0..note.steps().len());
    }
    for (index, chapter) in note.chapters.iter().enumerate() {
        typist.reader.turn(Some(index));
        typist.read_steps(chapter.steps.clone());
    }
}

fn read_notes(way: Way) {
    let content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let mut faults = Vec::new();
    let mut tally = Tally::default();

    for (_, note) in &content.notes {
        let is_chosen = !note.steps().is_empty() && curious::is_chosen(&note.slug, SAMPLE.contains(&&*note.slug));
        if is_chosen && catch_unwind(AssertUnwindSafe(|| read(note, way, &mut faults, &mut tally))).is_err() {
            faults.push(format!("{} cannot be finished", note.slug));
        }
    }

    println!("{tally:?}");
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn a_curious_reader_types_line_by_line() {
    read_notes(Way::AtFirstPrompt);
}

#[test]
fn a_curious_reader_works_inside_ssh() {
    read_notes(Way::InsideSsh);
}

#[test]
fn a_printed_line_leads_to_the_next_one_even_after_a_detour() {
    let note = parse("```step a\nCopy\n--- do\nls nothing\necho one \\\n  two\ntouch three\n```");
    let mut reader = Reader::arrive(Browser::start(), &note);
    let next_line = [Current(Progress::Open("Now the next line.".into()))];

    for line in ["ls nothing", "echo one \\"] {
        reader.enter(line);
        assert_eq!(reader.states(), next_line, "{line}");
        assert!(!reader.status().can_restart);
    }

    reader.tab.act(Core::interrupt);
    reader.pause(1);
    reader.enter("ecoh one two");
    assert_ne!(reader.states(), next_line);
    reader.enter("echo one two");
    assert_eq!(reader.states(), next_line);
    reader.enter("touch three");
    assert_eq!(reader.states(), [Done]);
}

#[test]
fn a_solution_can_enter_and_leave_other_shells() {
    let mut text = "---\ntitle: Sample\nsummary: S.\nsection: A\nworld: kubernetes\n---\n".to_owned();
    for (id, login, host) in [
        ("node", "ssh worker1", "worker1"),
        ("pod", "kubectl run web --image=nginx\nsleep 20\nkubectl exec -it web -- sh", "web"),
    ] {
        text += &format!("```step {id}\nVisit\n--- do\n{login}\necho in-$(hostname)\nexit\n");
        text += &format!("--- output\nin-{host}\n```\n");
    }
    let note = lesson::parse_note("sample.md", &text).unwrap();

    let mut faults = Vec::new();
    let mut tally = Tally::default();
    read(&note, Way::InsideSsh, &mut faults, &mut tally);
    assert_eq!((faults, tally.steps_inside_ssh), (Vec::new(), 2));

    let mut reader = Reader::arrive(Browser::start(), &note);
    reader.request(Request::Solve);
    reader.request(Request::Solve);
    assert_eq!(reader.states(), [Done, Done], "{}", reader.situation());
}

#[test]
fn continued_lines_are_one_command_for_the_history_and_for_undo() {
    let commands = ["cat > a <<EOF\none\n\nEOF", "bash", "etcdctl put \\\n  a b"];
    let mut reader = Reader::arrive(Browser::start(), &parse("```step a\nLook\n--- do\nls\n```"));
    reader.pause(1);
    commands.into_iter().flat_map(str::lines).for_each(|line| reader.enter(line));

    reader.reload();
    assert_eq!(reader.tab.core().past_lines(TerminalId(0)), commands);
    let deed = reader.tab.core().latest_deed().unwrap();
    assert_eq!(deed.line.as_deref(), Some(commands[2]));

    reader.tab.act(|core| core.take_back(&deed));
    reader.pause(3);
    reader.enter("pwd");
    reader.enter("date");
    assert!(reader.tab.core().past_lines(TerminalId(0)).ends_with(&["pwd".into(), "date".into()]));
}
