//! `kubectl events` (`k8s.io/kubectl/pkg/cmd/events`).

use std::rc::Rc;

use json::Value;

use crate::age;
use crate::builder::{Wanted, list, of_list};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::commands::get::{Follow, ObjectPrinter};
use crate::failure::Failure;
use crate::generate::{PRINT, known};
use crate::print::{Format, TableWriter, list_of};
use go_compat::go_json::Order;

static FLAGS: [Flag; 6] = [
    Flag::switch("all-namespaces", "use all namespaces").short('A'),
    Flag::int("chunk-size", "500", "how many objects to ask for at once; 0 is all"),
    Flag::text("for", "only events of this object, as TYPE/NAME"),
    Flag::switch("no-headers", "do not print headers"),
    Flag::list("types", "only events of these types: Normal, Warning"),
    Flag::switch("watch", "list the events, then watch for new ones").short('w'),
];

pub static EVENTS: Command = Command::leaf(
    "events",
    "[(-o|--output=)json|yaml|name] [--for TYPE/NAME] [--event=warning] [--watch]",
    "List events, the latest last",
    &[&FLAGS, &PRINT],
    |cli| Box::pin(async move { events(&cli).await }),
)
.examples(&[("Events of a pod", "kubectl events --for pod/web"), ("Warnings only", "kubectl events --types=Warning")]);

pub async fn events(cli: &Cli) -> Result<(), Failure> {
    let mut wanted = Wanted { all_namespaces: cli.flags.bool("all-namespaces"), ..Wanted::default() };
    let types = cli.flags.list("types");
    if types.iter().any(|kind| !matches!(kind.to_lowercase().as_str(), "normal" | "warning")) {
        return Err(Failure::plain("valid --types are Normal or Warning"));
    }
    if cli.flags.changed("for") {
        let word = cli.flags.text("for");
        let Some((kind, name)) = word.split_once('/') else {
            return Err(Failure::plain("--for must be in resource/name form"));
        };
        let resource = cli.discovery().await?.find(kind).await?;
        wanted.field_selector = format!("involvedObject.kind={},involvedObject.name={name}", resource.kind);
    }
    let client = cli.client().await?;
    let namespace = cli.namespace()?;
    let resource = Rc::new(known("", "v1", "events", "Event", true));
    let found = list(&client, &resource, &namespace, &wanted, "application/json", &[]).await?;
    let version = found["metadata"]["resourceVersion"].text().to_owned();
    let fits = |event: &Value| {
        types.is_empty()
            || types.iter().any(|kind| event["type"].as_str().is_some_and(|t| t.eq_ignore_ascii_case(kind)))
    };
    let mut all: Vec<Value> = of_list(&resource, found).into_iter().map(|info| info.object).filter(fits).collect();
    all.sort_by_key(moment);
    let format = Format::of(cli)?;
    let watches = cli.flags.bool("watch");
    if !format.is_human() && !watches {
        let text = format.object(cli, &list_of(all), Order::Sorted)?;
        cli.print(text);
        return Ok(());
    }
    if all.is_empty() && !watches {
        match wanted.all_namespaces {
            true => cli.eprintln("No events found."),
            false => cli.eprintln(format_args!("No events found in {namespace} namespace.")),
        }
        return Ok(());
    }
    let mut writer = TableWriter::default();
    let mut objects = ObjectPrinter::new(cli, &format);
    let mut has_headers = cli.flags.bool("no-headers");
    let mut show = |events: &[Value]| {
        if !format.is_human() || events.is_empty() {
            return events.iter().try_for_each(|event| objects.print(event));
        }
        let mut rows = Vec::new();
        if !std::mem::replace(&mut has_headers, true) {
            let headers = ["LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"].map(str::to_owned);
            let place = wanted.all_namespaces.then(|| "NAMESPACE".to_owned());
            rows.push(place.into_iter().chain(headers).collect());
        }
        rows.extend(events.iter().map(|event| row(event, wanted.all_namespaces, cli.now())));
        cli.print(writer.rows(&rows));
        Ok(())
    };
    show(&all)?;
    crate::shown::warnings(cli, &all);
    if !watches {
        return Ok(());
    }
    let follow = Follow { resource, namespace, name: String::new(), version, accept: "application/json" };
    let mut stream = follow.open(&client, &wanted).await?;
    while let Some(change) = stream.next().await {
        if matches!(change["type"].as_str(), Some("ADDED" | "MODIFIED")) && fits(&change["object"]) {
            show(std::slice::from_ref(&change["object"]))?;
        }
    }
    Ok(())
}

/// When an event was last seen: seconds, and the fraction.
fn moment(event: &Value) -> (i64, String) {
    let times = [&event["series"]["lastObservedTime"], &event["lastTimestamp"], &event["eventTime"]];
    let time = times.into_iter().find_map(Value::as_str).unwrap_or_default();
    let fraction = time.split_once('.').map_or("", |(_, rest)| rest.trim_end_matches('Z'));
    (calendar::rfc3339::parse(time).unwrap_or(0), fraction.to_owned())
}

fn row(event: &Value, with_namespace: bool, now: i64) -> Vec<String> {
    let text = |value: &Value| value.text().to_owned();
    let first = if event["eventTime"].is_string() { &event["eventTime"] } else { &event["firstTimestamp"] };
    let first = age::since(first.as_str(), now);
    let count = event["series"]["count"].as_i64().or(event["count"].as_i64()).unwrap_or(0);
    let last = [&event["series"]["lastObservedTime"], &event["lastTimestamp"]].into_iter().find_map(Value::as_str);
    let seen = match count {
        count if count > 1 => format!("{} (x{count} over {first})", age::since(last, now)),
        _ => first,
    };
    let object = &event["involvedObject"];
    let place = with_namespace.then(|| text(&event["metadata"]["namespace"]));
    let cells = [
        seen,
        text(&event["type"]),
        text(&event["reason"]),
        format!("{}/{}", text(&object["kind"]), text(&object["name"])),
        text(&event["message"]).trim().to_owned(),
    ];
    place.into_iter().chain(cells).collect()
}
