//! Runs the world in a thread of its own, in real time.
#![expect(clippy::disallowed_types, reason = "the world's clock follows the wall's")]

use super::keyboard::{Raw, Typed, typed};
use super::screen::Screen;
use super::{Origin, TERMINAL, tips};
use crate::exchange::Exchange;
use crate::replay::{self, Failure};
use driver::{Driver, KubernetesSupport, Readiness};
use page::help::ShownTips;
use protocol::files::FileNews;
use protocol::help::{Answer, Request};
use protocol::objects::Packed;
use protocol::{Candidate, CommandState, Frame, FromWorld, Input, PromptState, PromptView, Session, ToWorld};
use provers::output;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The pause between two pumps while a program runs and the world keeps up.
const PAUSE: Duration = Duration::from_millis(10);
/// The same while the prompt waits for input and no output is expected.
const IDLE_PAUSE: Duration = Duration::from_millis(50);
/// The longest pump, after which the keyboard is read again.
const PUMP: Duration = Duration::from_millis(50);
/// The same for a pump after an input, which the shell has to process.
const PUMP_INPUT: Duration = Duration::from_secs(2);
/// World time per pump while the cluster starts, in microseconds.
const STRIDE: u64 = 100_000;
/// How long completion waits for an answer.
const COMPLETION: Duration = Duration::from_secs(10);
/// The exit code for Ctrl-C before there is a command to interrupt.
const INTERRUPTED: i32 = 130;

/// A handle for the running world.
pub struct Live {
    lab: Sender<ToWorld>,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    /// The number of inputs sent.
    given: AtomicU64,
    /// The number of completion requests sent.
    asked: AtomicU64,
    news: Mutex<News>,
    changed: Condvar,
}

/// The state reported by the world.
#[derive(Default)]
struct News {
    has_begun: bool,
    /// What is still missing before the world is ready.
    lacks: String,
    /// The number of inputs that took effect.
    taken: u64,
    prompt: Option<PromptView>,
    /// Whether all output is on the screen.
    is_printed: bool,
    code: i32,
    /// The command that the tip for the last line offers.
    correction: Option<String>,
    shown_tips: ShownTips,
    completion: Option<(u64, u32, Vec<Candidate>)>,
    /// Whether the thread has ended, which only happens because of a bug.
    is_gone: bool,
    /// Why a session could not be opened, or files could not be copied in or out.
    failure: Option<String>,
}

impl Shared {
    fn news(&self) -> MutexGuard<'_, News> {
        self.news.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn tell(&self, change: impl FnOnce(&mut News)) {
        change(&mut self.news());
        self.changed.notify_all();
    }

    fn give(&self, lab: &Sender<ToWorld>, input: Input) {
        self.given.fetch_add(1, Ordering::SeqCst);
        // If the world is gone, the wait for the prompt returns an error.
        let _ = lab.send(ToWorld::Input(input));
    }

    /// Waits for news, for at most `limit`.
    fn wait<'a>(&self, news: MutexGuard<'a, News>, limit: Duration) -> MutexGuard<'a, News> {
        self.changed.wait_timeout(news, limit).unwrap_or_else(PoisonError::into_inner).0
    }
}

impl Live {
    /// Starts the world of a session, and forwards Ctrl-C to it.
    ///
    /// # Errors
    /// If a file to copy cannot be read, or the system refuses to create a thread or to handle the signal.
    pub fn begin(origin: Origin, exchange: Exchange, screen: &Arc<Screen>) -> Result<Self, String> {
        let files = exchange.input()?;
        let (lab, inbox) = channel();
        let shared = Arc::new(Shared::default());
        let (ours, shown) = (shared.clone(), screen.clone());
        let thread = std::thread::Builder::new().name("world".into());
        thread
            .spawn(move || live(origin, (&exchange, files), &inbox, &ours, &shown))
            .map_err(|error| format!("no thread: {error}"))?;
        let live = Self { lab, shared };
        live.pass_interrupts_on(screen)?;
        Ok(live)
    }

    fn pass_interrupts_on(&self, screen: &Arc<Screen>) -> Result<(), String> {
        let (lab, shared, screen) = (self.lab.clone(), self.shared.clone(), screen.clone());
        let pass_on = move || {
            if !shared.news().has_begun {
                screen.say("\n");
                std::process::exit(INTERRUPTED);
            }
            screen.interrupted();
            shared.give(&lab, Input::Interrupt { terminal: TERMINAL });
        };
        ctrlc::set_handler(pass_on).map_err(|error| format!("Ctrl-C cannot be taken: {error}"))
    }

    /// Waits until the cluster is ready, and shows the progress.
    ///
    /// # Errors
    /// If the world has ended.
    pub fn wait_until_begun(&self, screen: &Screen) -> Result<(), String> {
        let mut shown = String::new();
        let mut news = self.shared.news();
        while !news.has_begun {
            self.check(&news)?;
            if !news.lacks.is_empty() && news.lacks != shown {
                shown.clone_from(&news.lacks);
                drop(news);
                screen.progress(&format!("Starting the cluster: {shown}"));
                news = self.shared.news();
                continue;
            }
            news = self.shared.wait(news, PUMP);
        }
        drop(news);
        if !shown.is_empty() {
            screen.progress("");
        }
        Ok(())
    }

    /// Sends an input to the world.
    pub fn input(&self, input: Input) {
        self.shared.give(&self.lab, input);
    }

    /// Waits until the shell shows a prompt or has ended. Until then, input goes to the running program, and
    /// `resize` keeps a full-screen program informed about the size of the terminal.
    ///
    /// # Errors
    /// If the world has ended.
    pub fn wait_for_prompt(&self, screen: &Screen, resize: &mut dyn FnMut()) -> Result<PromptView, String> {
        // A full-screen program gets single keys.
        let mut raw: Option<Raw> = None;
        loop {
            let news = self.shared.news();
            self.check(&news)?;
            if news.taken >= self.shared.given.load(Ordering::SeqCst)
                && news.is_printed
                && let Some(prompt) = news.prompt.as_ref().filter(|prompt| prompt.state != PromptState::Running)
            {
                return Ok(prompt.clone());
            }
            let takes_keys = news.prompt.as_ref().is_some_and(|prompt| prompt.takes_keys);
            drop(self.shared.wait(news, PAUSE));
            if takes_keys != raw.is_some() {
                raw = if takes_keys { Raw::begin() } else { None };
            }
            if let Some(raw) = &mut raw {
                resize();
                match raw.keys() {
                    // Ctrl-Alt-C ends any program, as on the site.
                    Some(keys) if keys == "\x1b\x03" => self.input(Input::Interrupt { terminal: TERMINAL }),
                    Some(keys) => self.input(Input::Keys { terminal: TERMINAL, keys }),
                    None => {}
                }
                continue;
            }
            match typed() {
                Some(Typed::Line(text)) => {
                    screen.typed(&text);
                    self.input(Input::Submit { terminal: TERMINAL, text });
                }
                Some(Typed::End) => self.input(Input::EndOfInput { terminal: TERMINAL }),
                None => {}
            }
        }
    }

    /// Completes the line at the cursor: returns where the word begins, and the candidates.
    pub fn complete(&self, line: &str, cursor: usize) -> Option<(usize, Vec<Candidate>)> {
        if let Some(text) = self.shared.news().correction.clone().filter(|_| line.is_empty()) {
            return Some((0, vec![Candidate { text, hint: String::new() }]));
        }
        let asked = self.shared.asked.fetch_add(1, Ordering::SeqCst);
        let cursor = u32::try_from(cursor).ok()?;
        self.lab.send(ToWorld::Complete { id: asked, terminal: TERMINAL, line: line.to_owned(), cursor }).ok()?;
        let until = Instant::now() + COMPLETION;
        let mut news = self.shared.news();
        loop {
            if let Some((id, start, candidates)) = news.completion.take()
                && id == asked
            {
                return Some((start as usize, candidates));
            }
            let left = until.checked_duration_since(Instant::now())?;
            news = self.shared.wait(news, left);
        }
    }

    /// The exit code of the last command, which is also that of the shell.
    pub fn exit_code(&self) -> u8 {
        self.shared.news().code.to_le_bytes()[0]
    }

    fn check(&self, news: &News) -> Result<(), String> {
        if let Some(failure) = &news.failure {
            return Err(failure.clone());
        }
        if news.is_gone {
            return Err("The simulated cluster has crashed, which is a defect of Kubarium. Start it again.".to_string());
        }
        Ok(())
    }
}

/// Reports that the world is gone, whatever the reason.
struct Gone<'a>(&'a Shared);

impl Drop for Gone<'_> {
    fn drop(&mut self) {
        self.0.tell(|news| news.is_gone = true);
    }
}

/// Starts the cluster of a new session as fast as possible, and always in the same way.
fn start(session: Session, exchange: &Exchange, shared: &Shared, screen: &Screen) -> Driver {
    let mut readiness = Readiness::of(session.setup);
    let mut out = Vec::new();
    let mut driver = Driver::open(session, &exchange.machines(), Some(KubernetesSupport::kubeadm()), &mut out);

    let mut is_there = false;
    while !is_there || readiness.lacks().is_some() || readiness.waits_for_account(driver.world()) {
        driver.pump(STRIDE, &mut || true, &mut out);
        for message in out.drain(..) {
            readiness.see(&message);
            is_there |= message == FromWorld::Ready;
            if let FromWorld::Frame(frame) = &message {
                show(frame, screen);
            }
        }
        shared.tell(|news| news.lacks = readiness.lacks().unwrap_or_default());
    }
    driver
}

/// Replays a reported session on the screen, and opens a new shell if its own has ended. A panic ends the program.
fn resume(session: Session, exchange: &Exchange, shared: &Shared, screen: &Screen) -> Result<Driver, String> {
    let mut driver = match replay::play(session, &exchange.machines(), &mut |stream, text| screen.print(stream, text)) {
        Ok(driver) => driver,
        Err(Failure::Refused(reason)) => return Err(reason),
        Err(Failure::Crashed(report)) => {
            output::complain(&report);
            std::process::exit(replay::CRASHED.into());
        }
    };

    let is_open = |prompt: &PromptView| prompt.terminal == TERMINAL && prompt.state != PromptState::Closed;
    if !driver.world().prompts().iter().any(is_open) {
        for input in [Input::CloseTerminal { terminal: TERMINAL }, Input::OpenTerminal { terminal: TERMINAL }] {
            shared.given.fetch_add(1, Ordering::SeqCst);
            driver.handle(ToWorld::Input(input), &mut Vec::new());
        }
    }
    Ok(driver)
}

/// Runs the world until the handle is dropped.
fn live(
    origin: Origin,
    (exchange, files): (&Exchange, Option<Input>),
    inbox: &Receiver<ToWorld>,
    shared: &Shared,
    screen: &Screen,
) {
    let _gone = Gone(shared);
    let mut driver = match origin {
        Origin::New(session) => start(session, exchange, shared, screen),
        Origin::Reported(session) => match resume(session, exchange, shared, screen) {
            Ok(driver) => driver,
            Err(reason) => return shared.tell(|news| news.failure = Some(reason)),
        },
    };

    let mut out = Vec::new();
    if let Some(files) = files {
        shared.given.fetch_add(1, Ordering::SeqCst);
        driver.handle(ToWorld::Input(files), &mut out);
    }
    driver.handle(ToWorld::Help(Packed::of(&Request::Tips(tips::are_on()))), &mut out);
    shared.tell(|news| news.has_begun = true);
    let mut is_copied_out = false;
    let (mut pumped, mut runs) = (Instant::now(), false);
    loop {
        let pause = match runs {
            _ if driver.is_behind() => Duration::ZERO,
            true => PAUSE,
            false => IDLE_PAUSE,
        };
        let mut limit = PUMP;
        match inbox.recv_timeout(pause) {
            Ok(message) => {
                driver.handle(message, &mut out);
                limit = PUMP_INPUT;
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        let started = Instant::now();
        let passed = u64::try_from((started - pumped).as_micros()).unwrap_or(u64::MAX);
        pumped = started;
        driver.pump(passed, &mut || started.elapsed() < limit, &mut out);
        // Without a frame, nothing has changed, unless there was no time for one.
        let mut is_printed = !driver.is_behind();
        for message in &out {
            if let FromWorld::Frame(frame) = message {
                is_printed = show(frame, screen) < driver::CONSOLE_MAX;
            }
        }
        // Not every terminal can print above a prompt, so the tip comes before it.
        driver.continue_help(0, &mut out);
        let prompt = driver.world().prompts().into_iter().find(|prompt| prompt.terminal == TERMINAL);
        runs = prompt.as_ref().is_none_or(|prompt| prompt.state == PromptState::Running);
        let is_closed = prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Closed);
        if is_closed && !std::mem::replace(&mut is_copied_out, true) {
            let failure = exchange.copy_out(driver.world().machine()).err();
            shared.tell(|news| news.failure = failure);
        }
        shared.tell(|news| {
            (news.prompt, news.is_printed) = (prompt, is_printed);
            out.drain(..).for_each(|message| news.hear(message, screen));
        });
    }
}

impl News {
    fn hear(&mut self, message: FromWorld, screen: &Screen) {
        match message {
            FromWorld::Logged(logged) => {
                self.taken += 1;
                self.correction.take_if(|_| matches!(logged.input, Input::Submit { .. }));
            }
            // A tip would damage the picture of a full-screen program.
            FromWorld::Help(answer) if self.prompt.as_ref().is_none_or(|prompt| !prompt.takes_keys) => {
                let Some(Answer::Tips(found)) = answer.open() else { return };
                for tip in found.tips {
                    screen.tip(&tips::text(&found.line, &tip, self.shown_tips.repeats(&tip)));
                    self.correction = tip.command;
                }
            }
            FromWorld::Files(news) => {
                if let Some(FileNews::Stored { refusal: Some(why) }) = news.open() {
                    self.failure = Some(format!("--copy: {why}"));
                }
            }
            FromWorld::Completion { id, start, candidates } => self.completion = Some((id, start, candidates)),
            FromWorld::Frame(frame) => {
                let ended = frame.commands.iter().rev().find_map(|command| match command.state {
                    CommandState::Ended { code, .. } => Some(code),
                    CommandState::Running => None,
                });
                self.code = ended.unwrap_or(self.code);
            }
            _ => {}
        }
    }
}

/// Prints the console's output in a frame. Returns the size in bytes of all output, because programs of a reported
/// session may still run in other terminals.
fn show(frame: &Frame, screen: &Screen) -> usize {
    let own = frame.console.iter().filter(|chunk| chunk.terminal == TERMINAL);
    own.for_each(|chunk| screen.print(chunk.stream, &chunk.text));
    frame.console.iter().map(|chunk| chunk.text.len()).sum()
}
