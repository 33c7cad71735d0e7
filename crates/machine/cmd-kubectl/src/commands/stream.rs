//! Streams to a program in a container, with the protocol `v5.channel.k8s.io` (`k8s.io/client-go/tools/remotecommand`).
//! The first byte of a frame is its channel.

use json::Value;
use shell::{Either, Relay, race};

use crate::builder::Info;
use crate::cli::Cli;
use crate::client::{Body, query, refusal};
use crate::failure::Failure;
use program::http::Exchange;

const INPUT: u8 = 0;
const OUTPUT: u8 = 1;
const ERRORS: u8 = 2;
const STATUS: u8 = 3;
const CLOSE: u8 = 255;
const BROKEN: &str =
    "error reading from error stream: next reader: websocket: close 1006 (abnormal closure): unexpected EOF";

/// The requested stream.
pub struct Wanted<'a> {
    /// `exec` or `attach`
    pub what: &'a str,
    pub container: &'a str,
    pub command: &'a [String],
    pub stdin: bool,
    pub tty: bool,
}

/// Whether the program gets a terminal, which requires standard input. Prints a warning if one is requested but not
/// available.
pub fn terminal(cli: &Cli, wanted: bool) -> bool {
    let wanted = wanted && cli.flags.bool("stdin");
    let is_one = cli.process.stdin_is_terminal();
    if wanted && !is_one && !cli.flags.bool("quiet") {
        cli.eprintln("Unable to use a TTY - input is not a terminal or the right kind of file");
    }
    wanted && is_one
}

/// Opens the stream.
///
/// # Errors
/// If the server or the kubelet rejects the request.
pub async fn open(cli: &Cli, pod: &Info, wanted: &Wanted<'_>) -> Result<Exchange, Failure> {
    let truth = |set: bool| if set { "true" } else { "" };
    let mut pairs: Vec<(&str, &str)> = wanted.command.iter().map(|word| ("command", word.as_str())).collect();
    pairs.extend([
        ("container", wanted.container),
        ("stdin", truth(wanted.stdin)),
        ("stdout", "true"),
        ("stderr", truth(!wanted.tty)),
        ("tty", truth(wanted.tty)),
    ]);
    let path = format!("{}/{}?{}", pod.path(), wanted.what, query(&pairs));
    let mut answer = cli.client().await?.open("POST", &path, "*/*", Body::None).await?;
    if answer.head.status >= 400 {
        let body = answer.body().await;
        if json::from_slice(&body).is_ok() {
            let refusal = refusal(answer.head.status, &body);
            if let Failure::Status(status) = &refusal {
                cli.process.record_fact(|| kube_client::facts::Refusal(status.clone()));
            }
            return Err(refusal.because("unable to upgrade connection: "));
        }
        let why = String::from_utf8_lossy(&body).into_owned();
        return Err(Failure::plain(format!("unable to upgrade connection: {why}")));
    }
    Ok(answer)
}

/// Opens the stream, and forwards input and output until the program ends. A full-screen program, such as an editor, can
/// use the local terminal.
///
/// # Errors
/// Those of [`open`], and the program's exit status, unless it is 0.
pub async fn talk(cli: &Cli, pod: &Info, wanted: &Wanted<'_>) -> Result<(), Failure> {
    let relay = if wanted.tty { Relay::of(&cli.process) } else { None };
    let mut answer = open(cli, pod, wanted).await?;
    let mut typing = wanted.stdin;
    let read = async || match &relay {
        Some(relay) => relay.typed().await,
        None => cli.process.stdin.read_chunk().await.unwrap_or_default(),
    };
    loop {
        let came = match typing {
            true => race(answer.next(), read()).await,
            false => Either::First(answer.next().await),
        };
        let frame = match came {
            Either::First(frame) => frame,
            Either::Second(typed) => {
                typing = !typed.is_empty() || relay.as_ref().is_some_and(Relay::outlives_end_of_input);
                match !typed.is_empty() {
                    // Programs wait for whole lines.
                    true => typed.split_inclusive(|byte| *byte == b'\n').for_each(|line| {
                        answer.send(&[&[INPUT], line].concat());
                    }),
                    false => answer.send(&[CLOSE, INPUT]),
                }
                continue;
            }
        };
        let frame = frame.unwrap_or_default();
        if let (Some(relay), Some((&(OUTPUT | ERRORS), text))) = (&relay, frame.split_first()) {
            relay.receive(text);
        }
        match frame.split_first() {
            Some((&OUTPUT, text)) => match &relay {
                Some(relay) => relay.show(text).await,
                None => cli.process.print(text).await,
            },
            Some((&ERRORS, text)) => cli.eprint(text),
            Some((&STATUS, text)) => return ending(cli, &json::from_slice(text).unwrap_or_default()),
            _ => return Err(Failure::plain(BROKEN)),
        }
    }
}

/// The output of a program.
pub struct Said {
    pub out: Vec<u8>,
    pub errors: Vec<u8>,
    status: Value,
}

impl Said {
    pub fn succeeded(&self) -> bool {
        self.status["status"] == "Success"
    }

    /// Whether the runtime has not found the program in the container.
    pub fn lacks_program(&self) -> bool {
        self.status["message"].text().contains("executable file not found")
    }

    /// Reports how the program ended, unless it was successful.
    ///
    /// # Errors
    /// The program's exit status, unless it is 0.
    pub fn end(&self, cli: &Cli) -> Result<(), Failure> {
        ending(cli, &self.status)
    }
}

/// Sends input to a program, and returns its output after it has ended.
///
/// # Errors
/// If the connection breaks.
pub async fn collect(mut answer: Exchange, input: Option<&[u8]>) -> Result<Said, Failure> {
    let (mut out, mut errors) = (Vec::new(), Vec::new());
    if let Some(input) = input {
        answer.send(&[&[INPUT], input].concat());
        answer.send(&[CLOSE, INPUT]);
    }
    loop {
        let frame = answer.next().await.unwrap_or_default();
        match frame.split_first() {
            Some((&OUTPUT, text)) => out.extend_from_slice(text),
            Some((&ERRORS, text)) => errors.extend_from_slice(text),
            Some((&STATUS, text)) => {
                return Ok(Said { out, errors, status: json::from_slice(text).unwrap_or_default() });
            }
            _ => return Err(Failure::plain(BROKEN)),
        }
    }
}

fn ending(cli: &Cli, status: &Value) -> Result<(), Failure> {
    if status["status"] == "Success" {
        return Ok(());
    }
    let code = status.pointer("/details/causes/0/message").and_then(Value::as_str).and_then(|code| code.parse().ok());
    match code {
        Some(code) if status["reason"] == "NonZeroExitCode" => {
            // The error on record stays that of the command.
            cli.process.stderr.put(format!("command terminated with exit code {code}\n"));
            Err(Failure::Silent(code))
        }
        _ => Err(Failure::plain(status["message"].as_str().unwrap_or("unknown error"))),
    }
}
