//! `kubectl get` (`k8s.io/kubectl/pkg/cmd/get/get.go`).

mod rows;
mod sort;
mod watch;

use std::rc::Rc;

use json::Value;

use crate::builder::{Info, Target, Wanted, fetch, list, named_missing, targets};
use crate::cli::Cli;
use crate::client::{Body, Client, Resource};
use crate::cmdline::{Command, Flag, RunFuture};
use crate::failure::Failure;
use crate::print::{Format, TableWriter, list_of};
use go_compat::go_json::Order;
use rows::{Layout, TABLE};

pub use watch::{Follow, ObjectPrinter};

static FLAGS: [Flag; 20] = [
    Flag::switch("all-namespaces", "list objects in all namespaces").short('A'),
    Flag::switch("allow-missing-template-keys", "ignore missing fields in templates").default("true"),
    Flag::int("chunk-size", "500", "how many objects to ask for at once; 0 is all"),
    Flag::text("field-selector", "field selector, such as status.phase=Running"),
    Flag::list("filename", "file or directory that names the objects, or - for standard input").short('f'),
    Flag::switch("ignore-not-found", "ignore objects that do not exist"),
    Flag::text("kustomize", "directory with a kustomization").short('k'),
    Flag::list("label-columns", "labels to show as columns").short('L'),
    Flag::switch("no-headers", "do not print headers"),
    Flag::text("output", "output format").short('o'),
    Flag::switch("output-watch-events", "show what happened to each object that is watched"),
    Flag::text("raw", "address on the server to ask, as it is"),
    Flag::switch("recursive", "process subdirectories as well").short('R'),
    Flag::text("selector", "label selector").short('l'),
    Flag::switch("server-print", "let the server choose the columns").default("true"),
    Flag::switch("show-kind", "show each object's kind before its name"),
    Flag::switch("show-labels", "show all labels as the last column"),
    Flag::switch("show-managed-fields", "keep managedFields in the output"),
    Flag::text("sort-by", "field to sort by, as a path"),
    Flag::text("subresource", "part of the object to show, such as status or scale"),
];
static WATCH_FLAGS: [Flag; 3] = [
    Flag::text("template", "template or template file for -o go-template"),
    Flag::switch("watch", "list the objects, then watch for changes").short('w'),
    Flag::switch("watch-only", "watch for changes without listing the objects first"),
];

pub static GET: Command = Command::leaf(
    "get",
    "[(-o|--output=)json|yaml|name|wide|jsonpath=...|custom-columns=...] (TYPE[.VERSION][.GROUP] [NAME | -l label] | TYPE[.VERSION][.GROUP]/NAME ...) [flags]",
    "Show one or more objects",
    &[&FLAGS, &WATCH_FLAGS],
    run,
).suggest_for(&["list", "ps"])
.long(
    "Show one or more objects.\n\n Prints a table with the most important fields. Use selectors to filter the objects and -o for other formats. \
     Without a flag, the command uses the current namespace.\n\n \
     Use \"kubectl api-resources\" for a complete list of supported resources.",
)
.examples(&[
    ("All pods of the namespace", "kubectl get pods"),
    ("With the nodes they run on", "kubectl get pods -o wide"),
    ("Pods with a label, in all namespaces", "kubectl get pods --all-namespaces --selector=app=web"),
    ("One object as YAML", "kubectl get deployment web -o yaml"),
    ("A field of each object", "kubectl get pods -o jsonpath='{.items[*].status.podIP}'"),
]);

fn run(cli: Rc<Cli>) -> RunFuture {
    Box::pin(async move { get(&cli).await })
}

async fn get(cli: &Cli) -> Result<(), Failure> {
    check(cli)?;
    if cli.flags.changed("raw") {
        let client = cli.client().await?;
        return raw(cli, &client).await;
    }
    // Scripts strip the unit and compute with the rest.
    if cli.flags.text("output").contains(".capacity.memory") {
        cli.process.notice("Kubarium's nodes report their memory as 8Gi, and real ones in Ki; compute with 8388608Ki.");
    }
    if cli.args().is_empty() && cli.flags.list("filename").is_empty() && !cli.flags.changed("kustomize") {
        let all = "Use \"kubectl api-resources\" for a complete list of supported resources.";
        cli.eprint(format!("You must specify the type of resource to get. {all}\n\n"));
        let hint = "Required resource not specified.\nUse \"kubectl explain <resource>\" for a detailed description of \
                    that resource (e.g. kubectl explain pods).";
        return Err(cli.usage(hint));
    }
    let wanted = Wanted::of(cli);
    if cli.flags.bool("watch") || cli.flags.bool("watch-only") {
        return watch::watch(cli, &Format::of(cli)?, &wanted).await;
    }
    let targets = targets(cli, cli.args(), &wanted).await?;
    match &Format::of(cli)? {
        Format::Human { wide } => human(cli, &targets, &wanted, *wide).await,
        format => generic(cli, &targets, &wanted, format).await,
    }
}

fn check(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    let watches = flags.bool("watch") || flags.bool("watch-only");
    let output = flags.text("output");
    if flags.changed("raw") && (watches || flags.changed("selector")) {
        let words = "--raw may not be specified with other flags that filter the server request or alter the output";
        return Err(Failure::plain(words));
    }
    if flags.changed("raw") && !output.is_empty() {
        return Err(Failure::plain("--raw and --output are mutually exclusive"));
    }
    let raw = flags.text("raw");
    if !raw.is_empty() && !raw.starts_with('/') {
        let why = format!("parse {}: invalid URI for request", go_compat::quote(raw));
        return Err(Failure::plain(format!("--raw must be a valid URL path: {why}")));
    }
    if flags.bool("show-labels") && !matches!(output, "" | "wide") {
        return Err(Failure::plain(format!("--show-labels option cannot be used with {output} printer")));
    }
    if !flags.list("label-columns").is_empty() && output.starts_with("custom-columns") {
        return Err(Failure::plain(format!("--label-columns option cannot be used with {output} printer")));
    }
    if flags.bool("output-watch-events") && !watches {
        let words = "--output-watch-events option can only be used with --watch or --watch-only";
        return Err(Failure::plain(words));
    }
    Ok(())
}

async fn raw(cli: &Cli, client: &Client) -> Result<(), Failure> {
    let mut answer = client.open("GET", cli.flags.text("raw"), "*/*", Body::None).await?;
    if answer.head.status >= 400 {
        let body = answer.body().await;
        return Err(crate::client::refusal(answer.head.status, &body));
    }
    cli.print(&*answer.head.body);
    while let Some(part) = answer.next().await {
        cli.print(&*part);
    }
    Ok(())
}

/// Rows of the same kind.
struct Block {
    resource: Rc<Resource>,
    tables: Vec<Value>,
}

async fn human(cli: &Cli, targets: &[Target], wanted: &Wanted, wide: bool) -> Result<(), Failure> {
    let client = cli.client().await?;
    let namespace = cli.namespace()?;
    let mut blocks: Vec<Block> = Vec::new();
    let mut failures = Vec::new();
    for target in targets {
        if let Target::Unreadable(failure) = target {
            failures.push(failure.clone());
            continue;
        }
        let (resource, table) = table_of(cli, &client, target, &namespace, wanted).await;
        let table = match table {
            Ok(table) => table,
            Err(failure) if failure.is_not_found() && cli.flags.bool("ignore-not-found") => continue,
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => {
                failures.push(failure);
                continue;
            }
        };
        match blocks.last_mut() {
            Some(block) if *block.resource == *resource => block.tables.push(table),
            _ => blocks.push(Block { resource, tables: vec![table] }),
        }
    }
    sort::check_tables(blocks.iter().flat_map(|block| &block.tables), cli.flags.text("sort-by"))?;
    let several = blocks.iter().any(|block| *block.resource != *blocks[0].resource);
    let headers = !cli.flags.bool("no-headers");
    let mut written = String::new();
    for block in &mut blocks {
        let layout = Layout::of(cli, &block.resource, wanted, wide, several || cli.flags.bool("show-kind"));
        let sort_by = cli.flags.text("sort-by");
        let sorted = sort_by.is_empty() || sort::tables(&mut block.tables, sort_by)?;
        if !sorted {
            continue;
        }
        let mut rows = Vec::new();
        for table in &block.tables {
            rows.extend(layout.rows(table));
            crate::shown::rows(cli, &block.resource.kind, table);
        }
        if rows.is_empty() {
            continue;
        }
        if headers {
            rows.insert(0, layout.headers(&block.tables[0]));
        }
        if headers && !written.is_empty() {
            written.push('\n');
        }
        written.push_str(&TableWriter::default().rows(&rows));
    }
    cli.print(&written);
    if written.is_empty() && !cli.flags.bool("ignore-not-found") && failures.is_empty() {
        cli.process.record_fact(|| kube_client::facts::NothingFound);
        let namespaced = !wanted.all_namespaces && blocks.iter().all(|block| block.resource.namespaced);
        match namespaced {
            true => cli.eprintln(format_args!("No resources found in {namespace} namespace.")),
            false => cli.eprintln("No resources found"),
        }
    }
    Failure::all_listed(failures)
}

async fn table_of(
    cli: &Cli,
    client: &Client,
    target: &Target,
    namespace: &str,
    wanted: &Wanted,
) -> (Rc<Resource>, Result<Value, Failure>) {
    let is_table = cli.flags.bool("server-print");
    let sorts = is_table && cli.flags.changed("sort-by");
    let more: &[(&str, &str)] = if sorts { &[("includeObject", "Object")] } else { &[] };
    let accept = if is_table { TABLE } else { "application/json" };
    let (resource, namespace, path) = match target {
        Target::List(resource) => {
            return (resource.clone(), list(client, resource, namespace, wanted, accept, more).await);
        }
        Target::Named { resource, namespace, name } => (resource, namespace, resource.at(namespace, name)),
        Target::Described(info) => (&info.resource, &info.namespace, info.path()),
        Target::Unreadable(failure) => return (Rc::default(), Err(failure.clone())),
    };
    let path = match cli.flags.text("subresource") {
        "" => path,
        part => format!("{path}/{part}"),
    };
    let path = if sorts { format!("{path}?includeObject=Object") } else { path };
    let bytes = named_missing(client, namespace, client.call("GET", &path, accept, Body::None).await).await;
    let table = bytes.and_then(|bytes| json::from_slice(&bytes).map_err(Failure::plain));
    (resource.clone(), table)
}

async fn generic(cli: &Cli, targets: &[Target], wanted: &Wanted, format: &Format) -> Result<(), Failure> {
    let (mut infos, mut failures) = fetch(cli, targets, wanted).await?;
    if cli.flags.bool("ignore-not-found") {
        failures.retain(|failure| !failure.is_not_found());
    }
    let part = cli.flags.text("subresource");
    if !part.is_empty() {
        for info in &mut infos {
            info.object = cli.client().await?.get(&format!("{}/{part}", info.path())).await?;
        }
    }
    let single = matches!(targets, [Target::Named { .. } | Target::Described(_)]);
    if single && infos.is_empty() {
        return Failure::all(failures);
    }
    if cli.flags.changed("sort-by") {
        sort::objects(&mut infos, cli.flags.text("sort-by"))?;
    }
    let object = match (single, infos.len()) {
        (true, 1) => infos.remove(0).object,
        _ => list_of(infos.into_iter().map(|info: Info| info.object).collect()),
    };
    if single && matches!(format, Format::Yaml) {
        crate::shown::objects(cli, [&object]);
    }
    let text = format.object(cli, &object, Order::Sorted)?;
    cli.print(text);
    Failure::all_listed(failures)
}
