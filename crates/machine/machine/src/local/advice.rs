//! The machine's part in tips: it gives the record of a line to the rules, and starts the trials that they ask for.

use super::Local;
use machine_api::tips::{Advice, FailedLine, Inquiry, LineState, TypedLine};
use protocol::TerminalId;
use shell::record::{Line, Stage};
use shell::{JobHandle, Reader, Session, User};
use tips::{Evidence, Reach, Trial, Verdict};

/// The trials for the latest inquiry. A machine shares them with its forks, which run them.
#[derive(Default)]
pub(super) struct Trials {
    wanted: Option<Wanted>,
    started: Vec<Trial>,
}

struct Wanted {
    text: String,
    session: Session,
    user: User,
    /// The node to run on; `None` for the learner's machine.
    node: Option<String>,
}

impl Local {
    fn is_in_container(&self, line: &Line) -> bool {
        !self.machines().any(|os| line.is_on(os))
    }

    pub(super) fn terminal_of(&self, line: &Line) -> Option<TerminalId> {
        self.terminals.iter().find(|(_, terminal)| terminal.has_read(line)).map(|(id, _)| *id)
    }

    pub(super) fn describe(&self, line: &Line) -> TypedLine {
        TypedLine {
            id: line.id,
            terminal: self.terminal_of(line),
            command: line.command,
            text: line.text.clone(),
            programs: line.programs().iter().map(|run| run.words().to_vec()).collect(),
            started_at: line.started,
            state: match line.stage() {
                Stage::Incomplete => LineState::Incomplete,
                Stage::Running => LineState::Running,
                Stage::Ended(code) => LineState::Ended(code),
            },
            may_have_tips: tips::may_have_tips(line),
            etcd_reports: cmd_etcd::facts::reports(line),
            etcd_setback: cmd_etcd::facts::setback(line),
        }
    }

    pub(super) fn failed_line(&self) -> Option<FailedLine> {
        let lines = self.net.notices().recorder().lines();
        let has_failed = |line: &Line| matches!(line.stage(), Stage::Ended(code) if code != 0);
        let line = lines.iter().rfind(|line| has_failed(line) && !self.describe(line).is_question())?;
        let mut failed = line.runs();
        failed.retain(|run| run.code() != Some(0));
        let culprit = failed.iter().max_by_key(|run| run.has_facts() || run.last_error().is_some());

        Some(FailedLine {
            line: self.describe(line),
            words: culprit.map(|run| run.words().to_vec()).unwrap_or_default(),
            connection: failed.iter().rev().find_map(|run| tips::failed_connection(run)).as_deref().cloned(),
            refusal: tips::last_refusal(line),
            error: culprit.and_then(|run| {
                let not_started = || Some(format!("{}: {}", run.words()[0], run.fact::<shell::SpawnError>()?));
                run.last_error().or_else(not_started)
            }),
        })
    }

    fn kubernetes_nodes(&self) -> Vec<String> {
        let count = if self.setup.kubernetes { self.setup.nodes.count() } else { 0 };
        (0..count).map(|number| self.setup.nodes.name(number)).collect()
    }

    pub(super) fn advice(&self, inquiry: &Inquiry) -> Advice {
        let lines = self.net.notices().recorder().lines();
        let Some(line) = lines.iter().find(|line| line.id == inquiry.line && tips::may_have_tips(line)) else {
            return Advice::Tips(Vec::new());
        };
        let Some(session) = line.session() else { return Advice::Tips(Vec::new()) };
        let Some(advise) = self.code.tips.get() else { return Advice::Loading };

        let mut session = session.borrow().clone();
        session.set_cwd(&line.cwd);
        let node = self.guests.nodes().find(|(_, os)| line.is_on(os)).map(|(name, _)| name.to_owned());
        let mut trials = self.trials.borrow_mut();
        trials.started.truncate(inquiry.trials as usize);

        let reach = match node.is_some() || line.is_on(&self.os) {
            true => Reach::Shell,
            false if self.is_in_container(line) => Reach::Cluster,
            false => Reach::Nothing,
        };
        let verdict = advise(&Evidence {
            line,
            lines: &lines,
            session: &session,
            inquiry,
            nodes: self.kubernetes_nodes(),
            prepared: self.prepared.as_ref(),
            reach,
            trials: &trials.started,
        });
        match verdict {
            Verdict::Ask(topic) => Advice::NeedsCause(topic),
            Verdict::Try(text) if reach == Reach::Cluster => {
                let session = crate::provision::login_session();
                trials.wanted = Some(Wanted { text, session, user: User::default(), node: None });
                Advice::NeedsTrial
            }
            Verdict::Try(text) => {
                // A trial has no terminal for the editor of `kubectl edit`.
                session.set_env("KUBE_EDITOR", "true");
                session.keep_aliases_in_scripts();
                trials.wanted = Some(Wanted { text, session, user: User::clone(&line.user), node });
                Advice::NeedsTrial
            }
            Verdict::Tips(tips) => {
                *trials = Trials::default();
                Advice::Tips(tips)
            }
        }
    }

    pub(super) fn run_wanted_trial(&self) -> JobHandle {
        let mut trials = self.trials.borrow_mut();
        let Wanted { text, session, user, node } = trials.wanted.take().expect("the rules have asked for a trial");
        let os = node.and_then(|name| self.guests.os(&name)).unwrap_or_else(|| self.os.clone());

        let job = os.exec_script(&text, &session.into_handle(), Reader::null());
        job.run_as(user);
        trials.started.push(Trial { text, job: job.clone(), recorder: self.net.notices().recorder() });
        job
    }
}
