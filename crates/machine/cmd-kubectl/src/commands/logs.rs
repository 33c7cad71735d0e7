//! `kubectl logs` (`k8s.io/kubectl/pkg/cmd/logs`).

use std::task::Poll;

use crate::builder::{Info, Wanted, find};
use crate::cli::Cli;
use crate::client::{Body, query, refusal};
use crate::cmdline::{Command, Flag, Kind};
use crate::commands::pods::{container, pod, pods};
use crate::failure::Failure;
use program::transport::LocalBoxFuture;

static FLAGS: [Flag; 16] = [
    Flag::switch("all-containers", "all containers of the pod"),
    Flag::switch("all-pods", "all pods of the object"),
    Flag::text("container", "container to print the logs of").short('c'),
    Flag::switch("follow", "follow the logs").short('f'),
    Flag::switch("ignore-errors", "continue if the logs of a pod cannot be read"),
    Flag::switch("insecure-skip-tls-verify-backend", "do not check the node's certificate").inert(),
    Flag::int("limit-bytes", "0", "maximum number of bytes to print"),
    Flag::int("max-log-requests", "5", "maximum number of logs to follow at the same time"),
    Flag::new("pod-running-timeout", Kind::Duration, "20s", "how long to wait for a pod that runs"),
    Flag::switch("prefix", "begin each line with its pod and container"),
    Flag::switch("previous", "print the logs of the previous container").short('p'),
    Flag::text("selector", "label selector").short('l'),
    Flag::new("since", Kind::Duration, "0s", "only lines newer than this, such as 5m"),
    Flag::text("since-time", "only lines after this time"),
    Flag::int("tail", "-1", "how many of the last lines to show"),
    Flag::switch("timestamps", "print timestamps"),
];

pub static LOGS: Command = Command::leaf(
    "logs",
    "[-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]",
    "Print the logs of a container",
    &[&FLAGS],
    |cli| Box::pin(async move { logs(&cli).await }),
)
.examples(&[
    ("Logs of a pod", "kubectl logs web"),
    ("Follow the logs", "kubectl logs -f web"),
    ("Logs of the previous container", "kubectl logs -p web"),
    ("Logs of one pod of a Deployment", "kubectl logs deployment/web"),
    ("Logs of all its pods", "kubectl logs deployment/web --all-pods"),
]);

async fn logs(cli: &Cli) -> Result<(), Failure> {
    let selects = cli.flags.changed("selector");
    if cli.args().is_empty() && !selects {
        let line = "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.";
        return Err(cli.usage(format_args!("{line}\nPOD or TYPE/NAME is a required argument for the logs command")));
    }
    if cli.args().len() > 2 {
        let line = "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.";
        return Err(cli.usage(format_args!("{line}\nPOD or TYPE/NAME is a required argument for the logs command")));
    }
    if !cli.args().is_empty() && selects {
        return Err(cli.usage("only a selector (-l) or a POD name is allowed"));
    }
    if cli.flags.changed("since") && cli.flags.changed("since-time") {
        return Err(Failure::plain("at most one of `sinceTime` or `sinceSeconds` may be specified"));
    }
    if cli.flags.duration("since") < 0 {
        return Err(Failure::plain("--since must be greater than 0"));
    }
    since_time(cli)?;
    if cli.flags.changed("tail") && cli.flags.int("tail") < -1 {
        return Err(Failure::plain("--tail must be greater than or equal to -1"));
    }
    let inline = cli.args().get(1).map(String::as_str);
    let wanted = inline.unwrap_or(cli.flags.text("container"));
    if cli.flags.bool("all-containers") && !wanted.is_empty() {
        let line = format!("--all-containers=true should not be specified with container name {wanted}");
        return Err(Failure::plain(line));
    }
    if cli.flags.changed("container") && inline.is_some() {
        return Err(Failure::plain("only one of -c or an inline [CONTAINER] arg is allowed"));
    }
    if cli.flags.int("limit-bytes") < 0 {
        return Err(Failure::plain("--limit-bytes must be greater than 0"));
    }
    let (pods, tail) = match cli.args().first() {
        None => {
            let (pods, failures) = find(cli, &["pods".to_owned()], &Wanted::of(cli)).await?;
            Failure::all(failures)?;
            if pods.is_empty() {
                cli.process.record_fact(|| kube_client::facts::NothingFound);
                cli.eprintln(format_args!("No resources found in {} namespace.", cli.namespace()?));
            }
            (pods, 10)
        }
        Some(word) => {
            let found = match cli.flags.bool("all-pods") {
                true => pods(cli, word).await,
                false => pod(cli, word).await.map(|pod| vec![pod]),
            };
            (found.map_err(|failure| missing(cli, failure))?, -1)
        }
    };
    let mut all = Vec::new();
    for pod in &pods {
        all.extend(containers(cli, pod, wanted)?.into_iter().map(|name| (pod, name)));
    }
    if !cli.flags.bool("follow") || all.len() < 2 {
        for (pod, name) in all {
            of_container(cli, pod, &name, tail).await?;
        }
        return Ok(());
    }
    let most = usize::try_from(cli.flags.int("max-log-requests")).unwrap_or_default();
    if all.len() > most {
        return Err(Failure::plain(format!(
            "you are attempting to follow {} log streams, but maximum allowed concurrency is {most}, use \
             --max-log-requests to increase the limit",
            all.len()
        )));
    }
    together(all.iter().map(|(pod, name)| Box::pin(of_container(cli, pod, name, tail)) as _).collect()).await
}

/// The time of `--since-time` in UTC; empty without the flag.
fn since_time(cli: &Cli) -> Result<String, Failure> {
    match cli.flags.text("since-time") {
        "" => Ok(String::new()),
        text => parse_time(text).map(calendar::rfc3339::seconds).map_err(Failure::plain),
    }
}

/// Parses a time in RFC 3339 to Unix seconds, with the errors of Go's `time.Parse`.
fn parse_time(text: &str) -> Result<i64, String> {
    const LIMITS: [(&str, &str, u32, u32); 4] =
        [("01", "month", 1, 12), ("15", "hour", 0, 23), ("04", "minute", 0, 59), ("05", "second", 0, 59)];
    let start = format!("parsing time {}", go_compat::quote(text));
    let wrong = |rest: &str, part: &str| {
        let rest = go_compat::quote(rest);
        Err(format!("{start} as \"2006-01-02T15:04:05Z07:00\": cannot parse {rest} as \"{part}\""))
    };
    let mut rest = text;
    for part in ["2006", "-", "01", "-", "02", "T", "15", ":", "04", ":", "05"] {
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let fits =
            if part.starts_with(|c: char| c.is_ascii_digit()) { digits >= part.len() } else { rest.starts_with(part) };
        if !fits {
            return wrong(rest, part);
        }
        let (value, after) = rest.split_at(part.len());
        let number: u32 = value.parse().unwrap_or(0);
        if let Some((_, name, ..)) =
            LIMITS.iter().find(|(field, _, least, most)| *field == part && !(*least..=*most).contains(&number))
        {
            return Err(format!("{start}: {name} out of range"));
        }
        rest = after;
    }
    // The format does not contain the fraction, which is allowed.
    let zone = rest.strip_prefix('.').map_or(rest, |rest| rest.trim_start_matches(|c: char| c.is_ascii_digit()));
    let number = |at: usize| zone[at..at + 2].parse::<i64>().unwrap_or(0);
    let (length, offset) = match zone.as_bytes() {
        [b'Z', ..] => (1, 0),
        [sign @ (b'+' | b'-'), b'0'..=b'9', b'0'..=b'9', b':', b'0'..=b'9', b'0'..=b'9', ..] => {
            (6, (number(1) * 60 + number(4)) * if *sign == b'+' { 60 } else { -60 })
        }
        _ => return wrong(zone, "Z07:00"),
    };
    if length < zone.len() {
        return Err(format!("{start}: extra text: {}", go_compat::quote(&zone[length..])));
    }
    // A day beyond the end of its month becomes one of the next month.
    let local = calendar::rfc3339::parse(text).filter(|local| calendar::rfc3339::seconds(*local)[..10] == text[..10]);
    local.map(|local| local - offset).ok_or_else(|| format!("{start}: day out of range"))
}

fn missing(cli: &Cli, failure: Failure) -> Failure {
    if !failure.is_not_found() {
        return failure;
    }
    let namespace = go_compat::quote(&cli.namespace().unwrap_or_default());
    Failure::plain(format!("error from server (NotFound): {} in namespace {namespace}", failure.text()))
}

/// The containers of a pod whose logs were requested.
fn containers(cli: &Cli, pod: &Info, wanted: &str) -> Result<Vec<String>, Failure> {
    if !cli.flags.bool("all-containers") {
        return Ok(vec![container(cli, pod, wanted, cli.flags.bool("all-pods"))?]);
    }
    let fields = ["initContainers", "containers", "ephemeralContainers"].into_iter();
    let all = fields.flat_map(|field| pod.object["spec"][field].items());
    Ok(all.map(|one| one["name"].text().to_owned()).collect())
}

/// Waits for all futures, or for the first one that fails.
async fn together(mut all: Vec<LocalBoxFuture<'_, Result<(), Failure>>>) -> Result<(), Failure> {
    std::future::poll_fn(|context| {
        let mut failed = None;
        all.retain_mut(|one| match one.as_mut().poll(context) {
            Poll::Pending => true,
            Poll::Ready(Ok(())) => false,
            Poll::Ready(Err(failure)) => {
                failed.get_or_insert(failure);
                false
            }
        });
        match failed {
            Some(failure) => Poll::Ready(Err(failure)),
            None if all.is_empty() => Poll::Ready(Ok(())),
            None => Poll::Pending,
        }
    })
    .await
}

async fn of_container(cli: &Cli, pod: &Info, container: &str, tail: i64) -> Result<(), Failure> {
    let flags = &cli.flags;
    let number = |value: i64| if value > 0 { value.to_string() } else { String::new() };
    let truth = |name: &str| if flags.bool(name) { "true" } else { "" };
    let tail = if flags.changed("tail") { flags.int("tail") } else { tail };
    let tail = if tail >= 0 { tail.to_string() } else { String::new() };
    // A fraction of a second is rounded up.
    let since = number((flags.duration("since") + 999_999_999) / 1_000_000_000);
    let limit = number(flags.int("limit-bytes"));
    let pairs = query(&[
        ("container", container),
        ("follow", truth("follow")),
        ("limitBytes", &limit),
        ("previous", truth("previous")),
        ("sinceSeconds", &since),
        ("sinceTime", &since_time(cli)?),
        ("tailLines", &tail),
        ("timestamps", truth("timestamps")),
    ]);
    let path = format!("{}/log?{pairs}", pod.path());
    let mut answer = cli.client().await?.open("GET", &path, "application/json, */*", Body::None).await?;
    if answer.head.status >= 400 {
        let body = answer.body().await;
        let failure = refusal(answer.head.status, &body);
        if cli.flags.bool("ignore-errors") {
            cli.println(format_args!("error: {}", failure.text()));
            return Ok(());
        }
        return Err(failure);
    }
    let prefix = if flags.bool("prefix") || flags.bool("all-pods") {
        format!("[pod/{}/{container}] ", pod.name)
    } else {
        String::new()
    };
    let mut fresh = true;
    let mut part = Some(answer.head.body.clone());
    while let Some(bytes) = part {
        if prefix.is_empty() {
            cli.process.print(&*bytes).await;
        } else {
            for line in bytes.split_inclusive(|byte| *byte == b'\n') {
                if std::mem::replace(&mut fresh, line.ends_with(b"\n")) {
                    cli.print(&prefix);
                }
                cli.print(line);
            }
        }
        part = answer.next().await;
    }
    Ok(())
}
