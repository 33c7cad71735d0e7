//! Waits for the end of a run: a signal, or the end of its command.

use std::process::ExitStatus;
use tokio::process::Command;
#[cfg(unix)]
use tokio::signal::unix::{Signal, SignalKind, signal};

/// The exit code of a command that a signal has ended is this plus the signal's number, as in a shell.
const SIGNALED: i32 = 128;

/// The signals that end a run.
pub struct Signals {
    /// SIGINT, SIGTERM and SIGHUP.
    #[cfg(unix)]
    caught: [Signal; 3],
}

impl Signals {
    /// Keeps them from ending the process at once.
    pub fn catch() -> Result<Self, String> {
        #[cfg(unix)]
        let catch = |kind| signal(kind).map_err(|error| format!("Ctrl-C cannot be taken: {error}"));
        Ok(Self {
            #[cfg(unix)]
            caught: [catch(SignalKind::interrupt())?, catch(SignalKind::terminate())?, catch(SignalKind::hangup())?],
        })
    }

    /// Waits for one, and returns whether it is Ctrl-C.
    #[cfg(unix)]
    async fn next(&mut self) -> bool {
        let [interrupt, terminate, hangup] = &mut self.caught;
        tokio::select! {
            _ = interrupt.recv() => true,
            _ = terminate.recv() => false,
            _ = hangup.recv() => false,
        }
    }

    #[cfg(not(unix))]
    async fn next(&mut self) -> bool {
        tokio::signal::ctrl_c().await.is_ok()
    }

    /// Runs a command with these variables, or waits for a signal if it is empty. Returns the exit code.
    pub async fn until_end(&mut self, command: &[String], variables: &[(&str, String)]) -> Result<u8, String> {
        let Some((program, arguments)) = command.split_first() else {
            self.next().await;
            return Ok(0);
        };
        let say = |error| format!("{program}: {error}");
        let mut child = Command::new(program).args(arguments).envs(variables.iter().cloned()).spawn().map_err(say)?;
        loop {
            tokio::select! {
                status = child.wait() => return status.map(code).map_err(say),
                // The terminal sends Ctrl-C to the command, too, and a shell survives it.
                is_ctrl_c = self.next() => if !is_ctrl_c { child.start_kill().map_err(say)? },
            }
        }
    }
}

fn code(status: ExitStatus) -> u8 {
    #[cfg(unix)]
    let signal = std::os::unix::process::ExitStatusExt::signal(&status);
    #[cfg(not(unix))]
    let signal: Option<i32> = None;
    status.code().or(signal.map(|signal| SIGNALED + signal)).and_then(|code| code.try_into().ok()).unwrap_or(1)
}
