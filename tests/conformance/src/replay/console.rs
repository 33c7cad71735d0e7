//! Runs lines in the simulated shell, in real time and with real clients.
#![expect(clippy::disallowed_types, reason = "real servers follow the wall clock")]

use std::rc::Rc;
use std::time::{Duration, Instant, UNIX_EPOCH};
use std::{fs, thread};

use serde::{Deserialize, Serialize};
use shell::{JobHandle, Os, Progress, Reader, Session, SessionHandle, Vfs};
use world::HOME;

use super::Result;
use super::bridge::Bridge;
use super::mirror::Mirror;
use crate::transcript::{self, LINE_LIMIT};

/// The real programs that a transcript can start.
pub const CLIENTS: [&str; 4] = ["kubectl", "etcdctl", "etcdutl", "curl"];
/// Those that only the scripts can start.
const SERVERS: [&str; 6] =
    ["etcd", "kubarium", "kubeadm", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
/// The time limit for a function of a script, in microseconds.
const SCRIPT_LIMIT: u64 = 3 * LINE_LIMIT;
/// The line that restarts a throwaway API server.
pub const RESTART: &str = "! restart kube-apiserver";

/// What happens in one sandbox.
#[derive(Clone, Serialize, Deserialize)]
pub struct Plan {
    /// Defines the functions `before` and `after`.
    pub script: String,
    /// The commands of each section.
    pub sections: Vec<Vec<String>>,
}

impl Plan {
    /// Returns the output of each command, and that of `after` as a last section.
    pub fn run(&self) -> Result<Vec<Vec<String>>> {
        let stage = Stage::prepare(&self.script)?;
        let console = Console::new(&CLIENTS)?;
        let play = |lines: &Vec<String>| {
            let session = Session::new(HOME).into_handle();
            let run = |line: &String| match line.as_str() {
                RESTART => stage.call("restart_api_server"),
                line => Ok(output(&console.run(line, &session, LINE_LIMIT))),
            };
            lines.iter().map(run).collect()
        };
        let outputs: Vec<Vec<String>> = self.sections.iter().map(play).collect::<Result<_>>()?;
        drop(console);

        let last_words = stage.call("after")?;
        Ok(outputs.into_iter().chain([vec![last_words]]).collect())
    }
}

/// The machine of a script. It is a separate one, so that a transcript cannot kill its servers.
pub struct Stage {
    console: Console,
    session: SessionHandle,
}

impl Stage {
    /// Runs a script and its function `before`. Its servers end with the stage.
    pub fn prepare(script: &str) -> Result<Self> {
        let console = Console::new(&[&CLIENTS[..], &SERVERS].concat())?;
        if let Ok(kubeconfig) = fs::read_to_string("/etc/kubeconfig") {
            console.os.files().write("/etc/kubeconfig", kubeconfig)?;
        }

        let stage = Self { console, session: Session::new(HOME).into_handle() };
        stage.call(&format!("{script}\nbefore"))?;
        Ok(stage)
    }

    fn call(&self, script: &str) -> Result<String> {
        match self.console.run(script, &self.session, SCRIPT_LIMIT) {
            job if job.code() == Some(0) => Ok(output(&job)),
            job => Err(format!("cannot prepare or clean up the cluster:\n{}", output(&job)).into()),
        }
    }
}

fn output(job: &JobHandle) -> String {
    transcript::output(&job.stdout(), &job.stderr(), job.code())
}

fn machine() -> Os {
    Os::new(Vfs::new(256 << 20), 1)
}

/// The names of all programs that a transcript can start.
pub fn programs() -> Vec<String> {
    let tools = machine().files().list("/usr/bin").expect("the shell installs its tools there");
    tools.into_iter().map(|(name, _)| name).chain(CLIENTS.map(str::to_owned)).collect()
}

/// A machine whose programs are real.
pub struct Console {
    pub os: Os,
    /// The machine's time zero.
    start: Instant,
}

impl Console {
    pub fn new(programs: &[&'static str]) -> Result<Self> {
        let (os, now) = (machine(), UNIX_EPOCH.elapsed()?);
        os.set_epoch(now.as_secs().try_into()?);
        let mirror = Rc::new(Mirror::new(os.files()));
        mirror.synchronize()?;
        for name in programs {
            os.install(name, Rc::new(Bridge { name, mirror: mirror.clone() }))?;
        }
        Ok(Self { os, start: Instant::now() - Duration::new(0, now.subsec_nanos()) })
    }

    /// Runs a line for at most `limit` microseconds.
    pub fn run(&self, line: &str, session: &SessionHandle, limit: u64) -> JobHandle {
        let job = self.os.exec_script(line, session, Reader::null());
        self.wait(&[&job], limit);
        job
    }

    /// Runs the machine until these jobs have ended, for at most `limit` microseconds.
    pub fn wait(&self, jobs: &[&JobHandle], limit: u64) {
        let now = || self.start.elapsed().as_micros() as u64;
        let is_running = || jobs.iter().any(|job| job.code().is_none());
        let end = now() + limit;

        while is_running() && now() < end {
            if self.os.run(now(), 10_000) == Progress::Idle && is_running() {
                let next = self.os.next_timer().map_or(end, |next| next.min(end));
                thread::sleep(Duration::from_micros(next.saturating_sub(now())));
            }
        }
    }
}
