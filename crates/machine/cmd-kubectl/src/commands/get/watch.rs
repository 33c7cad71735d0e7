//! `kubectl get --watch`.

use std::rc::Rc;

use json::{Value, json};

use crate::builder::{Target, Wanted, list, list_path, targets};
use crate::cli::Cli;
use crate::client::{Body, Client, Resource, query, refusal};
use crate::failure::Failure;
use crate::print::{Format, TableWriter, items};
use go_compat::go_json::Order;
use program::http::Exchange;

use super::rows::{Layout, TABLE};
use super::sort;

/// Prints the existing objects, and their changes until the server or the user ends the watch.
///
/// # Errors
/// If more than one kind is requested, or the server rejects the request.
pub async fn watch(cli: &Cli, format: &Format, wanted: &Wanted) -> Result<(), Failure> {
    let sort_by = cli.flags.text("sort-by");
    if !sort_by.is_empty() {
        cli.eprintln(match cli.flags.bool("watch") {
            true => "warning: --watch requested, --sort-by will be ignored for watch events received",
            false => "warning: --watch-only requested, --sort-by will be ignored",
        });
    }

    let targets = targets(cli, cli.args(), wanted).await?;
    let client = cli.client().await?;
    let namespace = cli.namespace()?;
    let (resource, name, namespace) = match &targets[..] {
        [Target::List(resource)] => (resource.clone(), String::new(), namespace),
        [Target::Named { resource, namespace, name }] => (resource.clone(), name.clone(), namespace.clone()),
        [Target::Described(info)] => (info.resource.clone(), info.name.clone(), info.namespace.clone()),
        [Target::Unreadable(failure), ..] => return Err(failure.clone()),
        [Target::Described(_), ..] => {
            let words = "watch is only supported on individual resources and resource collections";
            return Err(Failure::plain(format!("{words} - more than 1 resource was found")));
        }
        _ => return Err(Failure::plain("you may only specify a single resource type")),
    };
    let is_table = format.is_human() && cli.flags.bool("server-print");
    let accept = if is_table { TABLE } else { "application/json" };
    // Only a table reaches the sorter whole. Other objects, and events, are printed one by one.
    let sorts = is_table && !sort_by.is_empty() && !cli.flags.bool("output-watch-events");
    let more: &[(&str, &str)] = if sorts { &[("includeObject", "Object")] } else { &[] };
    let mut first = match name.as_str() {
        "" => list(&client, &resource, &namespace, wanted, accept, more).await?,
        name => {
            let bytes = client.call("GET", &resource.at(&namespace, name), accept, Body::None).await;
            match bytes {
                Err(failure) if failure.is_not_found() && cli.flags.bool("ignore-not-found") => return Ok(()),
                bytes => json::from_slice(&bytes?).map_err(Failure::plain)?,
            }
        }
    };
    // The items of a list do not contain their kind.
    for item in first.get_mut("items").and_then(Value::as_array_mut).into_iter().flatten() {
        item["apiVersion"] = resource.api_version().into();
        item["kind"] = resource.kind.as_str().into();
    }
    let layout = match format {
        Format::Human { wide } => Some(Layout::of(cli, &resource, wanted, *wide, cli.flags.bool("show-kind"))),
        _ => None,
    };
    let kind = resource.kind.clone();
    let mut screen = Screen {
        cli,
        kind,
        objects: ObjectPrinter::new(cli, format),
        layout,
        writer: TableWriter::default(),
        headers: !cli.flags.bool("no-headers"),
    };
    let version = match name.as_str() {
        // The watch continues after the list. A single object is sent again as the first event.
        "" => first["metadata"]["resourceVersion"].text().to_owned(),
        _ => "0".to_owned(),
    };
    if !cli.flags.bool("watch-only") {
        if sorts {
            sort::table(&mut first, sort_by)?;
        }
        screen.show("ADDED", &first)?;
    }
    let follow = Follow { resource, namespace, name, version, accept };
    let mut events = follow.open(&client, wanted).await?;
    let mut skip = !follow.name.is_empty();
    while let Some(event) = events.next().await {
        if event["type"] == "BOOKMARK" {
            continue;
        }
        if event["type"] == "ERROR" {
            return Err(Failure::Status(event["object"].clone()));
        }
        if !std::mem::take(&mut skip) {
            screen.show(event["type"].text(), &event["object"])?;
        }
    }
    if cli.flags.int("v") >= 5 && cli.flags.changed("request-timeout") {
        let why = "context deadline exceeded (Client.Timeout or context cancellation while reading body)";
        let words = "\"Unable to decode an event from the watch stream\"";
        cli.eprintln(format_args!("{} streamwatcher.go:111] {words} err=\"{why}\"", cli.klog('I')));
    }
    Ok(())
}

/// A watch to open.
pub struct Follow {
    pub resource: Rc<Resource>,
    pub namespace: String,
    pub name: String,
    /// The resource version at which it begins.
    pub version: String,
    pub accept: &'static str,
}

impl Follow {
    /// Opens the watch.
    ///
    /// # Errors
    /// If the server rejects the request.
    pub async fn open(&self, client: &Client, wanted: &Wanted) -> Result<Events, Failure> {
        let pairs = [("watch", "true"), ("resourceVersion", self.version.as_str())];
        let path = match self.name.as_str() {
            "" => list_path(&self.resource, &self.namespace, wanted, &pairs),
            name => {
                let selector = format!("metadata.name={name}");
                let pairs = [("fieldSelector", selector.as_str()), pairs[0], pairs[1]];
                format!("{}?{}", self.resource.path(&self.namespace), query(&pairs))
            }
        };
        let mut exchange = client.open("GET", &path, self.accept, Body::None).await?;
        if exchange.head.status >= 400 {
            let body = exchange.body().await;
            return Err(refusal(exchange.head.status, &body));
        }
        let left = exchange.head.body.to_vec();
        Ok(Events { exchange, left })
    }
}

/// The events of a watch.
pub struct Events {
    exchange: Exchange,
    left: Vec<u8>,
}

impl Events {
    /// The next event; `None` after the server has ended the watch.
    pub async fn next(&mut self) -> Option<Value> {
        loop {
            if let Some(end) = self.left.iter().position(|byte| *byte == b'\n') {
                let line: Vec<u8> = self.left.drain(..=end).collect();
                match json::from_slice(&line) {
                    Ok(event) => return Some(event),
                    Err(_) => continue,
                }
            }
            match self.exchange.next().await {
                Some(part) => self.left.extend_from_slice(&part),
                None if self.left.is_empty() => return None,
                None => self.left.push(b'\n'),
            }
        }
    }
}

/// Prints the objects of a watch one by one, in a format other than the server's table.
pub struct ObjectPrinter<'a> {
    cli: &'a Cli,
    format: &'a Format,
    /// Whether the headers of custom columns are still to be printed.
    headers: bool,
    writer: TableWriter,
}

impl<'a> ObjectPrinter<'a> {
    pub fn new(cli: &'a Cli, format: &'a Format) -> Self {
        Self { cli, format, headers: !cli.flags.bool("no-headers"), writer: TableWriter::default() }
    }

    /// # Errors
    /// If a template fails.
    pub fn print(&mut self, object: &Value) -> Result<(), Failure> {
        let text = match self.format {
            Format::Columns(columns) => {
                let headers = std::mem::take(&mut self.headers).then(|| columns.headers());
                self.writer.rows(&headers.into_iter().chain([columns.row(object)]).collect::<Vec<_>>())
            }
            Format::Yaml => format!("---\n{}", self.format.object(self.cli, object, Order::Sorted)?),
            format => format.object(self.cli, object, Order::Sorted)?,
        };
        self.cli.print(text);
        Ok(())
    }
}

struct Screen<'a> {
    cli: &'a Cli,
    kind: String,
    objects: ObjectPrinter<'a>,
    layout: Option<Layout>,
    writer: TableWriter,
    headers: bool,
}

impl Screen<'_> {
    fn show(&mut self, event: &str, object: &Value) -> Result<(), Failure> {
        let with_event = self.cli.flags.bool("output-watch-events");
        let Some(layout) = &self.layout else {
            for item in items(object) {
                // The printer of names looks into an event.
                let is_event = with_event && !matches!(self.objects.format, Format::Name);
                let shown = if is_event { json!({"type": event, "object": item}) } else { item };
                self.objects.print(&shown)?;
            }
            return Ok(());
        };
        if event != "DELETED" {
            crate::shown::rows(self.cli, &self.kind, object);
        }
        let mut rows = layout.rows(object);
        if rows.is_empty() {
            return Ok(());
        }
        if with_event {
            // All types are as wide as the longest, so that later rows are aligned with the first ones.
            rows.iter_mut().for_each(|row| row.insert(0, format!("{event:<8}")));
        }
        if std::mem::take(&mut self.headers) {
            rows.insert(0, with_event.then(|| "EVENT".to_owned()).into_iter().chain(layout.headers(object)).collect());
        }
        self.cli.print(self.writer.rows(&rows));
        Ok(())
    }
}
