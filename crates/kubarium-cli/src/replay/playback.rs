//! Replays a session, and shows its inputs and their output as they come.

use std::time::Duration;

use driver::{Driver, KubernetesSupport};
use machine_api::Maker;
use protocol::{CommandView, ConsoleChunk, FromWorld, Input, Logged, Session, Stream, TerminalId};

use super::crash;
use crate::console::without_escapes;

/// The most characters of an input that a message repeats.
const QUOTE_MAX: usize = 400;

/// Why a replay has not reached the end of its session.
#[derive(Debug)]
pub enum Failure {
    /// This build cannot open the session, for this reason.
    Refused(String),
    /// The simulator has panicked. The lines give the place, the message and the last input.
    Crashed(String),
}

/// Replays a session, and gives its text to `show`. Returns the driver, whose world is at the end of the session.
///
/// # Errors
/// See [`Failure`].
pub fn play(session: Session, machines: &Maker, show: &mut dyn FnMut(Stream, &str)) -> Result<Driver, Failure> {
    let mut playback = Playback { log: session.log.clone(), applied: 0, terminal: TerminalId(0), show };

    let mut messages = Vec::new();
    let opened = crash::catch(|| Driver::open(session, machines, Some(KubernetesSupport::kubeadm()), &mut messages));
    let mut driver = opened.map_err(|panic| playback.failure(&panic))?;
    if let Some(FromWorld::SessionRefused { reason }) = messages.first() {
        return Err(Failure::Refused(format!("replay: the session cannot be opened: {reason}")));
    }

    if let Err(panic) = crash::catch(|| playback.run(&mut driver)) {
        // The world may be too damaged to give its last output.
        let _ = crash::catch(|| playback.catch_up(&mut driver));
        return Err(playback.failure(&panic));
    }
    Ok(driver)
}

struct Playback<'a> {
    log: Vec<Logged>,
    /// The number of inputs that the world has begun to apply.
    applied: usize,
    /// The terminal of the latest output.
    terminal: TerminalId,
    show: &'a mut dyn FnMut(Stream, &str),
}

impl Playback<'_> {
    fn run(&mut self, driver: &mut Driver) {
        while !driver.step_replay() {
            self.catch_up(driver);
        }
        self.catch_up(driver);

        let mut messages = Vec::new();
        while !driver.is_ready() {
            driver.pump(0, &mut || true, &mut messages);
        }
        for message in messages {
            match message {
                FromWorld::Frame(frame) => frame.console.iter().for_each(|chunk| self.print(chunk)),
                FromWorld::Retold { differ, .. } => differ.iter().for_each(|command| self.warn_about(command)),
                _ => {}
            }
        }
    }

    /// Shows the inputs and the output since the last call.
    fn catch_up(&mut self, driver: &mut Driver) {
        let applied = self.log.len() - driver.inputs_left();
        for index in std::mem::replace(&mut self.applied, applied)..applied {
            let input = &self.log[index].input;
            if !is_part_of_terminal(input) {
                (self.show)(Stream::Notice, &format!("input {}: {}", index + 1, describe(input)));
            }
        }

        driver.take_replayed_output().iter().for_each(|chunk| self.print(chunk));
    }

    fn print(&mut self, chunk: &ConsoleChunk) {
        if std::mem::replace(&mut self.terminal, chunk.terminal) != chunk.terminal {
            (self.show)(Stream::Notice, &format!("in terminal {}", chunk.terminal.0 + 1));
        }

        // The screen leaves out the echo of Ctrl-C, because your own terminal usually shows it.
        let stream =
            if chunk.text.contains("^C\n") && chunk.stream == Stream::Echo { Stream::Out } else { chunk.stream };
        (self.show)(stream, &harmless(&chunk.text));
    }

    fn warn_about(&mut self, command: &CommandView) {
        let text = format!("this command had another result when the session was stored: {}", quote(&command.text));
        (self.show)(Stream::Notice, &text);
    }

    fn failure(&self, panic: &str) -> Failure {
        let cause = match self.log[..self.applied].last() {
            None => "It happened before the first input, while the cluster was prepared.\n".to_owned(),
            Some(Logged { at, input }) => format!(
                "The last input was number {number} of {count}, after {time:.1?} of cluster time:\n  {input}\n\
                 Add `--before {number}` to get the cluster without it.\n",
                number = self.applied,
                count = self.log.len(),
                time = Duration::from_micros(*at),
                input = describe(input),
            ),
        };
        Failure::Crashed(format!("\n{}\n{cause}", harmless(panic)))
    }
}

/// Whether a terminal echoes the input, or its output says enough about it.
fn is_part_of_terminal(input: &Input) -> bool {
    matches!(
        input,
        Input::Submit { .. }
            | Input::Interrupt { .. }
            | Input::Keys { .. }
            | Input::Resize { .. }
            | Input::OpenTerminal { .. }
    )
}

fn describe(input: &Input) -> String {
    match input {
        Input::Submit { text, .. } => quote(text),
        Input::Files(parcel) => format!("an upload of {} files", parcel.files.len()),
        Input::Fetched { address, .. } => format!("a download of {}", quote(address)),
        Input::Outside(_) => "a message of a real client".to_owned(),
        Input::Disks(_) => "a start from stored disks".to_owned(),
        // The names of the variants lead a developer to their code.
        other => quote(&format!("{other:?}")),
    }
}

fn quote(text: &str) -> String {
    let (start, rest) = text.split_at(text.char_indices().nth(QUOTE_MAX).map_or(text.len(), |(at, _)| at));
    format!("{}{}", harmless(start), if rest.is_empty() { "" } else { "…" })
}

/// A session comes from a stranger, so its text must not control your terminal.
fn harmless(text: &str) -> String {
    without_escapes(text).chars().filter(|letter| !letter.is_control() || matches!(letter, '\n' | '\t')).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use calendar::micros::SECOND;
    use machine::{Code, Online};
    use protocol::{Ended, Fault, Setup};

    /// The address whose download panics in these tests.
    const FATAL: &str = "curl -s https://raw.githubusercontent.com/a/b/main/c";

    fn line(terminal: u32, text: &str) -> Input {
        Input::Submit { terminal: TerminalId(terminal), text: text.to_owned() }
    }

    /// A session with an input every two seconds.
    fn session(inputs: Vec<Input>) -> Session {
        let log: Vec<Logged> = (1..).zip(inputs).map(|(turn, input)| Logged { at: turn * 2 * SECOND, input }).collect();
        Session { now: (log.len() as u64 + 1) * 2 * SECOND, log, ..Session::fresh(1, Setup::default()) }
    }

    fn shown(session: Session) -> (String, Result<(), Failure>) {
        let online = Online { get: |_| panic!("a planted bug"), replaces: false };
        let machines = machine::maker_with(Code { online: Some(online), ..Code::LINKED });

        let mut all = String::new();
        let outcome = play(session, &machines, &mut |stream, text| match stream {
            Stream::Notice => all.push_str(&format!("[{text}]\n")),
            _ => all.push_str(text),
        });
        (all.replace("root@kubarium:~# ", "$ "), outcome.map(drop))
    }

    #[test]
    fn lines_faults_and_other_terminals_are_shown_in_order() {
        let fault = Input::Fault { component: "etcd-2".into(), fault: Fault::Kill };
        let (text, outcome) = shown(session(vec![line(0, "sleep 1; echo one"), fault, line(1, "echo two")]));

        outcome.unwrap();
        let expected = "$ sleep 1; echo one\none\n[input 2: Fault { component: \"etcd-2\", fault: Kill }]\n\
                        [in terminal 2]\n$ echo two\ntwo\n";
        assert_eq!(text, expected);
    }

    #[test]
    fn a_panic_is_shown_with_its_message_its_place_and_its_input() {
        let (text, outcome) = shown(session(vec![line(0, "echo before"), line(0, FATAL), line(0, "echo after")]));

        let Err(Failure::Crashed(report)) = outcome else { panic!("{outcome:?} after {text}") };
        assert!(text.starts_with("$ echo before\nbefore\n") && !text.contains("after"), "{text}");
        assert!(report.contains(&format!("panicked at {}:", file!())), "{report}");
        assert!(report.contains(":\na planted bug\n"), "{report}");
        assert!(report.contains(&format!("number 2 of 3, after 4.0s of cluster time:\n  {FATAL}\n")), "{report}");
    }

    #[test]
    fn a_command_with_another_result_is_named() {
        let mut session = session(vec![line(0, "echo one")]);
        session.ended.push(Ended { terminal: TerminalId(0), at: 2 * SECOND, code: 7, digest: 0 });

        let (text, _) = shown(session);
        assert!(text.ends_with("[this command had another result when the session was stored: echo one]\n"), "{text}");
    }

    #[test]
    fn a_session_cannot_send_control_sequences_to_the_terminal() {
        let (text, _) = shown(session(vec![line(0, r"printf '\033[31mred\033]0;title\007\r\033c!\n'")]));

        assert!(text.contains("\nred") && !text.contains(['\x1b', '\x07', '\r']), "{text:?}");
    }
}
