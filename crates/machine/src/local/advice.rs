//! The machine's part in tips: it gives the record of a line to the rules, and starts the trials that they ask for.

use super::Local;
use machine_api::tips::{Advice, FailedConnection, FailedLine, Inquiry, LineState, Tact, TypedLine};
use shell::record::{Line, Stage};
use shell::{JobHandle, Reader, Session, User};
use tips::{Evidence, Trial, Verdict};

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
    pub(super) fn describe(&self, line: &Line) -> TypedLine {
        TypedLine {
            id: line.id,
            terminal: self.terminals.iter().find(|(_, terminal)| terminal.has_read(line)).map(|(id, _)| *id),
            command: line.command,
            text: line.text.clone(),
            started_at: line.started,
            state: match line.stage() {
                Stage::Incomplete => LineState::Incomplete,
                Stage::Running => LineState::Running,
                Stage::Ended(code) => LineState::Ended(code),
            },
            may_have_tips: tips::may_have_tips(line),
            etcd_reports: cmd_etcd::facts::reports(line),
        }
    }

    pub(super) fn failed_line(&self) -> Option<FailedLine> {
        let lines = self.net.notices().recorder().lines();
        let line = lines.iter().rfind(|line| matches!(line.stage(), Stage::Ended(code) if code != 0))?;
        let connection = line.runs().iter().rev().find_map(|run| run.fact::<FailedConnection>());
        Some(FailedLine {
            line: self.describe(line),
            connection: connection.as_deref().cloned(),
            refusal: tips::last_refusal(line),
            mistake: if connection.is_none() { self.fresh_mistake() } else { None },
        })
    }

    /// This becomes output, so it has no trials: their results would depend on which code has arrived.
    fn fresh_mistake(&self) -> Option<String> {
        let line = self.net.notices().recorder().fresh_failure()?;
        let session = line.session()?.borrow().clone();

        let verdict = self.code.tips.get()?(&Evidence {
            line: &line,
            session: &session,
            // The state of the cluster is left to the rules of "Why?".
            inquiry: &Inquiry { line: line.id, tact: Tact::Exercise, members: Vec::new(), trials: 0 },
            nodes: self.kubernetes_nodes(),
            prepared_files: &[],
            can_try: false,
            trials: &[],
        });
        match verdict {
            Verdict::Tip(tip) => Some(tip?.text),
            Verdict::Try(_) => None,
        }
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

        let verdict = advise(&Evidence {
            line,
            session: &session,
            inquiry,
            nodes: self.kubernetes_nodes(),
            prepared_files: &self.prepared_files,
            can_try: node.is_some() || line.is_on(&self.os),
            trials: &trials.started,
        });
        match verdict {
            Verdict::Try(text) => {
                // A trial has no terminal for the editor of `kubectl edit`.
                session.set_env("KUBE_EDITOR", "true");
                trials.wanted = Some(Wanted { text, session, user: User::clone(&line.user), node });
                Advice::NeedsTrial
            }
            Verdict::Tip(tip) => {
                *trials = Trials::default();
                Advice::Tips(tip.into_iter().collect())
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
