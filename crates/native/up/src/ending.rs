//! Waits for the end of a run: a signal, or the end of its command.

#[cfg(unix)]
use nix::{sys::signal::Signal as Number, unistd};
use std::process::ExitStatus;
use std::time::Duration;
use tokio::process::{Child, Command};
#[cfg(unix)]
use tokio::signal::unix::{Signal, SignalKind, signal};

/// The exit code of a command that a signal has ended is this plus the signal's number, as in a shell.
const SIGNALED: i32 = 128;
/// How long a command has after SIGTERM or SIGHUP before it is killed. The cluster still serves it meanwhile.
const GRACE: Duration = Duration::from_secs(30);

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

    /// Waits for one, passes it on to the process with this id, and returns whether it is Ctrl-C.
    #[cfg(unix)]
    async fn next(&mut self, command: Option<u32>) -> bool {
        let [interrupt, terminate, hangup] = &mut self.caught;
        let number = tokio::select! {
            _ = interrupt.recv() => Number::SIGINT,
            _ = terminate.recv() => Number::SIGTERM,
            _ = hangup.recv() => Number::SIGHUP,
        };
        // A terminal sends Ctrl-C to the command itself.
        let foreground = std::fs::File::open("/dev/tty").ok().and_then(|terminal| unistd::tcgetpgrp(terminal).ok());
        if let Some(id) = command.filter(|_| number != Number::SIGINT || foreground != Some(unistd::getpgrp())) {
            // It may have just ended.
            let _ = nix::sys::signal::kill(unistd::Pid::from_raw(id.cast_signed()), number);
        }
        number == Number::SIGINT
    }

    #[cfg(not(unix))]
    async fn next(&mut self, _command: Option<u32>) -> bool {
        tokio::signal::ctrl_c().await.is_ok()
    }

    /// Runs a command with these variables, or waits for a signal if it is empty. Returns the exit code.
    pub async fn until_end(&mut self, command: &[String], variables: &[(&str, String)]) -> Result<u8, String> {
        let Some((program, arguments)) = command.split_first() else {
            self.next(None).await;
            return Ok(0);
        };
        let say = |error| format!("{program}: {error}");
        let mut child = Command::new(program).args(arguments).envs(variables.iter().cloned()).spawn().map_err(say)?;
        self.wait(&mut child).await.map(code).map_err(say)
    }

    async fn wait(&mut self, child: &mut Child) -> std::io::Result<ExitStatus> {
        let id = child.id();
        let overdue = async {
            // A shell survives Ctrl-C.
            while self.next(id).await {}
            tokio::time::sleep(GRACE).await;
        };
        tokio::select! {
            status = child.wait() => return status,
            () = overdue => {}
        }
        child.start_kill()?;
        child.wait().await
    }
}

fn code(status: ExitStatus) -> u8 {
    #[cfg(unix)]
    let signal = std::os::unix::process::ExitStatusExt::signal(&status);
    #[cfg(not(unix))]
    let signal: Option<i32> = None;
    status.code().or(signal.map(|signal| SIGNALED + signal)).and_then(|code| code.try_into().ok()).unwrap_or(1)
}
