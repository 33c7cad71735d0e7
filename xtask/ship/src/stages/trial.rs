//! A worker without a browser: runs the modules in Node (`xtask/trial.mjs`), and reports which functions they call.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Error, Result, anyhow, bail};
use base64::prelude::{BASE64_STANDARD, Engine};
use protocol::trial::{Outcome, Trial};
use protocol::{CommandState, FromWorld, Input, MemberView, Session, TerminalId, ToWorld, objects::Packed};
use serde_json::{Value, json};

use xtask::build::worker;
use xtask::sh;

pub(super) const TERMINAL: TerminalId = TerminalId(0);
/// How long anything may take, in milliseconds of the trial's clock.
const TIMEOUT: u64 = 1_800_000;
const POLL_INTERVAL: u64 = 200;

/// The indexes of the functions that were called, for each file that was loaded.
pub(super) type Called = BTreeMap<String, BTreeSet<u32>>;

/// What the page would know of the current world.
#[derive(Default)]
pub(super) struct Seen {
    pub is_ready: bool,
    /// The world time in microseconds.
    pub now: u64,
    pub members: Vec<MemberView>,
    pub output: String,
    pub exit_codes: Vec<i32>,
    /// The messages about Kubernetes, which only tell what has changed.
    pub news: Vec<FromWorld>,
    outcome: Option<Outcome>,
    has_response: bool,
}

pub(super) struct Worker {
    node: Child,
    answers: Box<dyn BufRead>,
    pub seen: Seen,
}

impl Worker {
    /// Loads a cluster's module and the machine from a folder in which they have counters.
    pub fn spawn(folder: &Path, cluster: &str) -> Result<Self> {
        let command =
            sh::command("node").arg(sh::root().join("xtask/trial.mjs")).arg(folder).args([cluster, worker::MACHINE]);
        let started = Command::from(command).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();

        let mut node = started.context("node")?;
        let answers = Box::new(BufReader::new(node.stdout.take().context("node has no output")?));
        Ok(Self { node, answers, seen: Seen::default() })
    }

    fn ask(&mut self, request: &Value) -> Result<Value> {
        let input = self.node.stdin.as_mut().context("node has no input")?;
        input.write_all(format!("{request}\n").as_bytes()).context("node has ended")?;

        let mut line = String::new();
        self.answers.read_line(&mut line).context("node has ended")?;
        serde_json::from_str(&line).context("node gives no answer")
    }

    pub fn called(&mut self) -> Result<Called> {
        serde_json::from_value(self.ask(&json!({ "do": "count" }))?).map_err(Into::into)
    }

    /// Sets whether the machine's module has arrived.
    pub fn set_machine(&mut self, is_here: bool) -> Result<()> {
        self.ask(&json!({ "do": "machine", "isHere": is_here })).map(drop)
    }

    pub fn send(&mut self, message: &ToWorld) -> Result<()> {
        let message = BASE64_STANDARD.encode(protocol::encode(message).map_err(Error::msg)?);
        self.ask(&json!({ "do": "send", "message": message })).map(drop)
    }

    pub fn start(&mut self, session: Session) -> Result<()> {
        self.seen = Seen::default();
        self.send(&ToWorld::Start(session))
    }

    /// Lets this many milliseconds pass, and returns the world's messages.
    pub fn messages_within(&mut self, milliseconds: u64) -> Result<Vec<FromWorld>> {
        let answer = self.ask(&json!({ "do": "pass", "milliseconds": milliseconds }))?;

        let decode = |message: String| protocol::decode(&BASE64_STANDARD.decode(message)?).map_err(Error::msg);
        serde_json::from_value::<Vec<String>>(answer)?.into_iter().map(decode).collect()
    }

    /// Lets this many milliseconds pass, and adds the world's messages to what is seen.
    pub fn pass(&mut self, milliseconds: u64) -> Result<()> {
        self.messages_within(milliseconds)?.into_iter().for_each(|message| self.seen.add(message));
        Ok(())
    }

    /// Lets time pass until something has happened. `awaited` names it in the error.
    pub fn wait_for(&mut self, awaited: &str, has_happened: impl Fn(&Seen) -> bool) -> Result<()> {
        for _ in 0..TIMEOUT / POLL_INTERVAL {
            if has_happened(&self.seen) {
                return Ok(());
            }
            self.pass(POLL_INTERVAL)?;
        }
        Err(anyhow!("{awaited} does not come:\n{}", self.seen.output))
    }

    pub fn submit(&mut self, line: &str) -> Result<()> {
        self.send(&ToWorld::Input(Input::Submit { terminal: TERMINAL, text: line.to_owned() }))
    }

    /// Runs a line to its end, and returns its exit code.
    pub fn run(&mut self, line: &str) -> Result<i32> {
        let position = self.seen.exit_codes.len();
        self.submit(line)?;

        self.wait_for(&format!("the end of `{line}`"), |seen| seen.exit_codes.len() > position)?;
        Ok(self.seen.exit_codes[position])
    }

    /// Runs lines that have to succeed.
    pub fn run_all(&mut self, lines: &[&str]) -> Result<()> {
        for line in lines {
            if self.run(line)? != 0 {
                bail!("`{line}` fails:\n{}", self.seen.output);
            }
        }
        Ok(())
    }

    /// Runs a step of a drill.
    pub fn try_in_fork(&mut self, trial: &Trial) -> Result<Outcome> {
        self.send(&ToWorld::Trial(Packed::of(trial)))?;

        self.wait_for("the outcome of a drill", |seen| seen.outcome.is_some())?;
        self.seen.outcome.take().context("the drill has no outcome")
    }

    /// Asks what the judge asks, and waits for the response.
    pub fn compare(&mut self, request: &protocol::comparison::Request) -> Result<()> {
        self.seen.has_response = false;
        self.send(&ToWorld::Compare { id: 1, request: Packed::of(request) })?;
        self.wait_for("the response to the judge", |seen| seen.has_response)
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // The script ends with its input, which `wait` closes.
        let _ = self.node.wait();
    }
}

impl Seen {
    fn add(&mut self, message: FromWorld) {
        match message {
            FromWorld::Ready => self.is_ready = true,
            FromWorld::Kubernetes(_) | FromWorld::Inside(protocol::Inside::Objects(_)) => self.news.push(message),
            FromWorld::Trial(outcome) => self.outcome = outcome.open(),
            FromWorld::Compared { .. } => self.has_response = true,
            FromWorld::Frame(frame) => {
                self.now = frame.now;
                self.members = frame.members;
                self.output.extend(frame.console.into_iter().map(|chunk| chunk.text));

                for command in frame.commands {
                    if let CommandState::Ended { code, .. } = command.state {
                        self.exit_codes.push(code);
                    }
                }
            }
            _ => {}
        }
    }
}
