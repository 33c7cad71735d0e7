//! The pool of tasks: the worlds and checks that they share functions for, and the file that the site fetches.

use calendar::micros::SECOND;
use protocol::{LabSetup, Nodes, Preparation};

use super::{Task, World};
use crate::functions;
use crate::lab::{AS_ADMINISTRATOR, first_steps};

/// How long a cluster runs on by itself before it is scored, in microseconds. Rollouts finish in this time, and broken
/// containers crash.
pub const SETTLE: u64 = 60 * SECOND;

/// The nodes as in the real exams, where `k` stands for `kubectl` and there is no `why`.
const CONSOLE: &str = "for node in controlplane worker1 worker2; do
  ssh $node 'echo alias k=kubectl >> .bashrc; rm /usr/bin/why'
done";
/// The same for the only machine of a world without Kubernetes.
const CONSOLE_OF_ETCD: &str = "rm /usr/bin/why";
/// The number of members in such a world.
pub(crate) const MEMBERS: u8 = 3;

/// The separators of ASCII for tasks and their fields. Text compresses better than postcard in base64.
const RECORD: &str = "\u{1e}";
const UNIT: &str = "\u{1f}";

/// All tasks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pool {
    /// The shell functions of every setup and check.
    pub common: String,
    pub tasks: Vec<Task>,
}

impl Pool {
    /// The task with this name.
    pub fn task(&self, slug: &str) -> Option<&Task> {
        self.tasks.iter().find(|task| task.slug == slug)
    }

    /// The initial world of a task, for a session with this name.
    pub fn world(&self, task: &Task, seed: u64, name: String) -> LabSetup {
        let hand_over = task.host.as_ref().map(|host| format!("hand_over {host}")).unwrap_or_default();
        let setup = functions::before(&format!("(\n{}\nset -e\n{}\n{hand_over}\n)", self.common, task.setup));
        let (kubernetes, members, console) = match task.world {
            World::Kubernetes => (Some(Nodes::FEW), 1, CONSOLE),
            World::Etcd | World::StoppedEtcd => (None, MEMBERS, CONSOLE_OF_ETCD),
        };
        let stopped_members = if task.world == World::StoppedEtcd { members } else { 0 };

        let mut steps = first_steps(kubernetes, stopped_members);
        steps.extend([console.into(), task.values(seed).fill(&setup)].map(Preparation::Script));
        steps.extend(task.host.as_ref().map(|_| Preparation::Base));
        LabSetup { name, members, kubernetes, steps, ..LabSetup::default() }
    }

    /// The script that scores a task; [`Task::misses`] reads its output.
    pub fn check(&self, task: &Task, seed: u64) -> String {
        task.values(seed).fill(&functions::before(&format!("{AS_ADMINISTRATOR}{}\n{}", self.common, task.check)))
    }

    /// The file for the site.
    pub fn to_text(&self) -> String {
        let record = |task: &Task| {
            let Task { slug, title, note, placeholders, text, setup, check, solution, explanation, .. } = task;
            let (domains, weight, goals) = (&task.domains.join(" "), &task.weight.to_string(), &task.goals.join("\n"));
            let (host, is_hard) = (&task.host.clone().unwrap_or_default(), &task.is_hard.to_string());
            let world = &task.world.name().to_owned();
            [
                slug,
                title,
                domains,
                weight,
                note,
                host,
                is_hard,
                placeholders,
                text,
                goals,
                setup,
                check,
                solution,
                explanation,
                world,
            ]
            .map(String::as_str)
            .join(UNIT)
        };
        [self.common.clone()].into_iter().chain(self.tasks.iter().map(record)).collect::<Vec<_>>().join(RECORD)
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        let task = |record: &str| {
            let mut fields = record.split(UNIT);
            let mut next = || fields.next().map(str::to_owned);
            Some(Task {
                slug: next()?,
                title: next()?,
                domains: next()?.split_whitespace().map(str::to_owned).collect(),
                weight: next()?.parse().ok()?,
                note: next()?,
                host: Some(next()?).filter(|host| !host.is_empty()),
                is_hard: next()?.parse().ok()?,
                placeholders: next()?,
                text: next()?,
                goals: next()?.lines().map(str::to_owned).collect(),
                setup: next()?,
                check: next()?,
                solution: next()?,
                explanation: next()?,
                // The tasks that an exam of an earlier release has kept lack this field.
                world: next().map_or(Some(World::Kubernetes), |name| World::named(&name))?,
                attempts: Vec::new(),
            })
        };
        let (common, records) = text.split_once(RECORD)?;
        Some(Self { common: common.to_owned(), tasks: records.split(RECORD).map(task).collect::<Option<_>>()? })
    }
}
