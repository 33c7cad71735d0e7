//! Commands for installed releases: `list`, `status`, `history`, `get`, `rollback`, `uninstall` and `test`.

use calendar::rfc3339;
use json::{Value, json};

use crate::install::{carry_out, is_dry, prune};
use crate::objects::Owner;
use crate::release::{Release, Store};
use crate::values::to_yaml;
use crate::{Table, hooks, spelling};
use kube_client::cli::Cli;
use kube_client::client::Body;
use kube_client::cmdline::{Command, Flag, Kind};
use kube_client::failure::Failure;

const OUTPUT: Flag = Flag::text("output", "table, json or yaml").default("table").short('o');
const REVISION: Flag = Flag::int("revision", "0", "revision of the release; the last one unless you name one");
const TIMEOUT: Flag = Flag::new("timeout", Kind::Duration, "5m0s", "how long to wait for any single operation");
const HOOKS: Flag = Flag::switch("no-hooks", "do not run hooks");
const WAIT: Flag = Flag::switch("wait", "wait until everything is done");
const DRY_RUN: Flag = Flag::text("dry-run", "only show what would happen").bare("client").default("none");

static LIST_FLAGS: [Flag; 18] = [
    OUTPUT,
    Flag::switch("all", "releases in any state").short('a'),
    Flag::switch("all-namespaces", "in every namespace").short('A'),
    Flag::switch("date", "sort by date").short('d'),
    Flag::switch("deployed", "deployed releases"),
    Flag::switch("failed", "failed releases"),
    Flag::text("filter", "only names that match this expression").short('f'),
    Flag::int("max", "256", "how many are shown").short('m'),
    Flag::switch("no-headers", "no line of headings"),
    Flag::int("offset", "0", "how many are left out"),
    Flag::switch("pending", "pending releases"),
    Flag::switch("reverse", "in reverse order").short('r'),
    Flag::text("selector", "only releases with these labels").short('l'),
    Flag::switch("short", "names only").short('q'),
    Flag::switch("superseded", "superseded releases"),
    Flag::text("time-format", "format of times").unsupported(),
    Flag::switch("uninstalled", "uninstalled releases whose history was kept"),
    Flag::switch("uninstalling", "releases that are being uninstalled"),
];
static STATUS_FLAGS: [Flag; 4] = [
    OUTPUT,
    REVISION,
    Flag::switch("show-desc", "show the description"),
    Flag::switch("show-resources", "show the objects").unsupported(),
];
static HISTORY_FLAGS: [Flag; 2] = [OUTPUT, Flag::int("max", "256", "how many revisions are shown")];
static GET_FLAGS: [Flag; 3] = [OUTPUT, REVISION, Flag::switch("all", "show the chart's values too").short('a')];
static ROLLBACK_FLAGS: [Flag; 9] = [
    WAIT,
    TIMEOUT,
    HOOKS,
    DRY_RUN,
    Flag::switch("cleanup-on-fail", "delete new objects when it fails").unsupported(),
    Flag::switch("force", "replace objects that cannot be changed"),
    Flag::switch("recreate-pods", "start pods again").unsupported(),
    Flag::switch("wait-for-jobs", "with --wait: wait for jobs too"),
    Flag::int("history-max", "10", "how many revisions are kept; 0 is all"),
];
static UNINSTALL_FLAGS: [Flag; 8] = [
    WAIT,
    TIMEOUT,
    HOOKS,
    DRY_RUN,
    Flag::text("cascade", "background, orphan or foreground").default("background"),
    Flag::text("description", "description of the last revision"),
    Flag::switch("ignore-not-found", "it is no error when there is none"),
    Flag::switch("keep-history", "keep what is known of the release"),
];
static TEST_FLAGS: [Flag; 3] = [
    TIMEOUT,
    Flag::list("filter", "only these tests: name=NAME or !name=NAME"),
    Flag::switch("logs", "show what the tests wrote"),
];

pub static LIST: Command =
    Command::leaf("list", "", "list releases", &[&LIST_FLAGS], |cli| Box::pin(async move { list(&cli).await }))
        .aliases(&["ls"]);
pub static STATUS: Command =
    Command::leaf("status", "RELEASE_NAME", "display the status of the named release", &[&STATUS_FLAGS], |cli| {
        Box::pin(async move {
            let release = named(&cli, "status").await?;
            show(&cli, &release, false)
        })
    });
pub static HISTORY: Command =
    Command::leaf("history", "RELEASE_NAME", "fetch release history", &[&HISTORY_FLAGS], |cli| {
        Box::pin(async move { history(&cli).await })
    })
    .aliases(&["hist"]);
pub static ROLLBACK: Command = Command::leaf(
    "rollback",
    "<RELEASE> [REVISION]",
    "roll back a release to a previous revision",
    &[&ROLLBACK_FLAGS],
    |cli| Box::pin(async move { rollback(&cli).await }),
);
pub static UNINSTALL: Command =
    Command::leaf("uninstall", "RELEASE_NAME [...]", "uninstall a release", &[&UNINSTALL_FLAGS], |cli| {
        Box::pin(async move { uninstall(&cli).await })
    })
    .aliases(&["del", "delete", "un"]);
pub static TEST: Command = Command::leaf("test", "[RELEASE]", "run tests for a release", &[&TEST_FLAGS], |cli| {
    Box::pin(async move { test(&cli).await })
});
pub static GET: Command = Command::group(
    "get",
    "",
    "download extended information of a named release",
    &[
        &Command::leaf("all", "RELEASE_NAME", "download all information for a named release", &[&GET_FLAGS], |cli| {
            Box::pin(async move { get(&cli, "all").await })
        }),
        &Command::leaf("hooks", "RELEASE_NAME", "download all hooks for a named release", &[&GET_FLAGS], |cli| {
            Box::pin(async move { get(&cli, "hooks").await })
        }),
        &Command::leaf("manifest", "RELEASE_NAME", "download the manifest for a named release", &[&GET_FLAGS], |cli| {
            Box::pin(async move { get(&cli, "manifest").await })
        }),
        &Command::leaf("metadata", "RELEASE_NAME", "fetch metadata for a given release", &[&GET_FLAGS], |cli| {
            Box::pin(async move { get(&cli, "metadata").await })
        }),
        &Command::leaf("notes", "RELEASE_NAME", "download the notes for a named release", &[&GET_FLAGS], |cli| {
            Box::pin(async move { get(&cli, "notes").await })
        }),
        &Command::leaf(
            "values",
            "RELEASE_NAME",
            "download the values file for a named release",
            &[&GET_FLAGS],
            |cli| Box::pin(async move { get(&cli, "values").await }),
        ),
    ],
);

/// The release that the argument names.
async fn named(cli: &Cli, command: &str) -> Result<Release, Failure> {
    let [name] = cli.args() else {
        let usage = format!("helm {command} {} [flags]", cli.command.usage);
        return Err(super::arguments(&format!("helm {command}"), "1 argument", cli, &usage));
    };
    Store::open(cli).await?.get(&cli.namespace()?, name, cli.flags.int("revision")).await
}

/// Prints the status of a release, after an installation and for `status`.
pub fn show(cli: &Cli, release: &Release, with_manifest: bool) -> Result<(), Failure> {
    super::print(cli, &release.0, || {
        let mut out = format!(
            "NAME: {}\nLAST DEPLOYED: {}\nNAMESPACE: {}\nSTATUS: {}\nREVISION: {}\n",
            release.name(),
            release.updated(),
            release.namespace(),
            release.status(),
            release.revision()
        );
        if cli.flags.bool("show-desc") || !cli.flags.text("description").is_empty() {
            out.push_str(&format!("DESCRIPTION: {}\n", release.text("/info/description")));
        }
        let all = release.0["hooks"].items().iter();
        let tests: Vec<&Value> = all.filter(|hook| hooks::is_for(hook, "test")).collect();
        if tests.is_empty() {
            out.push_str("TEST SUITE: None\n");
        }
        for test in tests.iter().filter(|test| test["last_run"]["phase"].is_string()) {
            let run = &test["last_run"];
            let moment = |field: &str| {
                let micros = rfc3339::parse_micros(run[field].text()).unwrap_or_default();
                ansi(micros)
            };
            out.push_str(&format!(
                "TEST SUITE:     {}\nLast Started:   {}\nLast Completed: {}\nPhase:          {}\n",
                test["name"].text(),
                moment("started_at"),
                moment("completed_at"),
                run["phase"].text()
            ));
        }
        if spelling::is_debugging(&cli.process) {
            let (set, all) = (to_yaml(&release.config()), to_yaml(&release.computed()));
            out.push_str(&format!("USER-SUPPLIED VALUES:\n{set}\n\nCOMPUTED VALUES:\n{all}\n\n"));
        }
        if with_manifest {
            let all = release.0["hooks"].items().iter();
            let hooks =
                all.map(|hook| format!("---\n# Source: {}\n{}\n", hook["path"].text(), hook["manifest"].text()));
            out.push_str(&format!("HOOKS:\n{}MANIFEST:\n{}\n", hooks.collect::<String>(), release.text("/manifest")));
        }
        let notes = release.text("/info/notes").trim();
        if !notes.is_empty() && !cli.flags.bool("hide-notes") {
            out.push_str(&format!("NOTES:\n{notes}\n"));
        }
        out
    })
}

/// `Thu Jan  1 00:00:10 2026` (Go: `time.ANSIC`)
pub fn ansi(micros: i64) -> String {
    let moment = calendar::Moment::of(micros.div_euclid(1_000_000));
    let (weekday, month, time) = (moment.weekday_name(), moment.month_name(), moment.time());
    format!("{weekday} {month} {:>2} {time} {}", moment.day, moment.year)
}

async fn list(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    let store = Store::open(cli).await?;
    let namespace = if flags.bool("all-namespaces") { String::new() } else { cli.namespace()? };
    let all = store.list(&namespace, flags.text("selector")).await?;
    // Lists only the last revision of each release, unless older ones are requested.
    let is_last = |at: usize| {
        let key = |one: &Release| (one.name().to_owned(), one.namespace().to_owned());
        all.get(at + 1).is_none_or(|next| key(next) != key(&all[at]))
    };
    let states = ["deployed", "failed", "pending", "superseded", "uninstalled", "uninstalling"];
    let mut wanted: Vec<&str> = states.into_iter().filter(|state| flags.bool(state)).collect();
    if wanted.is_empty() {
        wanted = vec!["deployed", "failed"];
    }
    let filter = regex_lite::Regex::new(flags.text("filter"))
        .map_err(|why| Failure::plain(format!("error parsing regexp: {why}")))?;
    let fits = |one: &Release| {
        let state = if one.status().starts_with("pending") { "pending" } else { one.status() };
        (flags.bool("all") || wanted.contains(&state)) && filter.is_match(one.name())
    };
    let keeps = |at: usize, one: &Release| is_last(at) || flags.bool("superseded") && one.status() == "superseded";
    let mut found: Vec<&Release> =
        all.iter().enumerate().filter(|(at, one)| keeps(*at, one) && fits(one)).map(|(_, one)| one).collect();
    if flags.bool("date") {
        found.sort_by_key(|one| one.text("/info/last_deployed").to_owned());
    }
    if flags.bool("reverse") {
        found.reverse();
    }
    let from = usize::try_from(flags.int("offset")).unwrap_or(0);
    let found = found.into_iter().skip(from).take(usize::try_from(flags.int("max")).unwrap_or(256));
    let rows: Vec<[String; 7]> = found
        .map(|one| {
            [
                one.name().to_owned(),
                one.namespace().to_owned(),
                one.revision().to_string(),
                one.updated_in_full(),
                one.status().to_owned(),
                one.chart(),
                one.text("/chart/metadata/appVersion").to_owned(),
            ]
        })
        .collect();
    if flags.bool("short") {
        rows.iter().for_each(|[name, ..]| cli.println(name));
        return Ok(());
    }
    let fields = ["name", "namespace", "revision", "updated", "status", "chart", "app_version"];
    let value: Value = rows
        .iter()
        .map(|row| {
            Value::Object(
                fields.iter().zip(row).map(|(field, text)| ((*field).to_owned(), text.as_str().into())).collect(),
            )
        })
        .collect();
    super::print(cli, &value, || {
        let mut table = Table::new(&["NAME", "NAMESPACE", "REVISION", "UPDATED", "STATUS", "CHART", "APP VERSION"], 80);
        rows.iter().for_each(|row| table.row(&row.each_ref().map(String::as_str)));
        let text = table.text();
        if flags.bool("no-headers") {
            text.split_once('\n').map_or(String::new(), |(_, rest)| rest.to_owned())
        } else {
            text
        }
    })
}

async fn history(cli: &Cli) -> Result<(), Failure> {
    let [name] = cli.args() else {
        return Err(super::arguments("helm history", "1 argument", cli, "helm history RELEASE_NAME [flags]"));
    };
    let all = Store::open(cli).await?.history(&cli.namespace()?, name).await?;
    let skipped = all.len().saturating_sub(usize::try_from(cli.flags.int("max")).unwrap_or(256));
    let all = &all[skipped..];
    let value: Value = all
        .iter()
        .map(|one| {
            json!({
                "revision": one.revision(), "updated": one.0["info"]["last_deployed"], "status": one.status(),
                "chart": one.chart(), "app_version": one.0["chart"]["metadata"]["appVersion"],
                "description": one.0["info"]["description"],
            })
        })
        .collect();
    super::print(cli, &value, || {
        let mut table = Table::new(&["REVISION", "UPDATED", "STATUS", "CHART", "APP VERSION", "DESCRIPTION"], 80);
        for one in all {
            let revision = one.revision().to_string();
            let (updated, chart) = (one.updated(), one.chart());
            let (version, description) = (one.text("/chart/metadata/appVersion"), one.text("/info/description"));
            table.row(&[&revision, &updated, one.status(), &chart, version, description]);
        }
        table.text()
    })
}

async fn get(cli: &Cli, what: &str) -> Result<(), Failure> {
    let release = named(cli, &format!("get {what}")).await?;
    let hooks = || -> String {
        let all = release.0["hooks"].items().iter();
        let text = |hook: &Value, field: &str| hook[field].text().to_owned();
        all.map(|hook| format!("---\n# Source: {}\n{}\n", text(hook, "path"), text(hook, "manifest"))).collect()
    };
    match what {
        "hooks" => cli.print(hooks()),
        "manifest" => cli.println(release.text("/manifest")),
        "notes" => cli.println(format_args!("NOTES:\n{}", release.text("/info/notes").trim_end())),
        "metadata" => {
            let about = json!({
                "name": release.name(), "chart": release.text("/chart/metadata/name"),
                "version": release.text("/chart/metadata/version"), "appVersion": release.text("/chart/metadata/appVersion"),
                "namespace": release.namespace(), "revision": release.revision(), "status": release.status(),
                "deployedAt": release.text("/info/last_deployed"),
            });
            let names = ["NAME", "CHART", "VERSION", "APP_VERSION", "NAMESPACE", "REVISION", "STATUS", "DEPLOYED_AT"];
            let lines = || {
                names
                    .iter()
                    .zip(about.as_object().into_iter().flatten())
                    .map(|(name, (_, value))| {
                        format!("{name}: {}\n", value.as_str().map_or(value.to_string(), str::to_owned))
                    })
                    .collect()
            };
            return super::print(cli, &about, lines);
        }
        "values" => {
            let values = if cli.flags.bool("all") { release.computed() } else { release.config() };
            let is_empty = values == json!({});
            let title = if cli.flags.bool("all") { "COMPUTED VALUES:" } else { "USER-SUPPLIED VALUES:" };
            return super::print(cli, &values, || {
                format!("{title}\n{}\n", if is_empty { "null".to_owned() } else { to_yaml(&values) })
            });
        }
        _ => {
            let values = release.config();
            cli.print(format!(
                "NAME: {}\nLAST DEPLOYED: {}\nNAMESPACE: {}\nSTATUS: {}\nREVISION: {}\nCHART: {}\nUSER-SUPPLIED VALUES:\n{}\n\nCOMPUTED VALUES:\n{}\n\nHOOKS:\n{}MANIFEST:\n{}\n\nNOTES:\n{}\n",
                release.name(),
                release.updated(),
                release.namespace(),
                release.status(),
                release.revision(),
                release.text("/chart/metadata/name"),
                to_yaml(&values),
                to_yaml(&release.computed()),
                hooks(),
                release.text("/manifest"),
                release.text("/info/notes").trim_end(),
            ));
        }
    }
    Ok(())
}

async fn rollback(cli: &Cli) -> Result<(), Failure> {
    let (name, wanted) = match cli.args() {
        [name] => (name, 0),
        [name, revision] => {
            let number = revision.parse::<u64>();
            (
                name,
                number.map_err(|_| {
                    Failure::plain(format!(
                        "could not convert revision to a number: strconv.Atoi: parsing {}: invalid syntax",
                        go_compat::quote(revision)
                    ))
                })?,
            )
        }
        _ => {
            return Err(super::arguments(
                "helm rollback",
                "at least 1 argument",
                cli,
                "helm rollback <RELEASE> [REVISION] [flags]",
            ));
        }
    };
    let (store, namespace) = (Store::open(cli).await?, cli.namespace()?);
    let all = store.history(&namespace, name).await?;
    let Some(last) = all.last() else { return Err(Failure::plain("release: not found")) };
    let wanted = if wanted == 0 { last.revision() - 1 } else { wanted };
    let Some(old) = all.iter().find(|one| one.revision() == wanted) else {
        return Err(Failure::plain(if wanted == 0 {
            "release has no 0 version".to_owned()
        } else {
            format!("release has no {wanted} version")
        }));
    };
    if !is_dry(cli) {
        roll_back(&Owner { cli, name, namespace: &namespace }, &store, &all, old).await?;
    }
    cli.println("Rollback was a success! Happy Helming!");
    Ok(())
}

/// Adds a revision to a history that is a copy of an old one (`pkg/action/rollback.go`).
pub async fn roll_back(owner: &Owner<'_>, store: &Store, history: &[Release], old: &Release) -> Result<(), Failure> {
    let (last, mut release) = (history.last().unwrap_or(old), old.clone());
    release.0["version"] = (last.revision() + 1).into();
    release.0["info"]["last_deployed"] = rfc3339::micros(owner.cli.process.wall_clock()).into();
    release.set_status("pending-rollback", &format!("Rollback to {}", old.revision()));
    store.create(&release).await?;
    if let Err(failure) = carry_out(owner, &mut release, Some(&last.objects()), "rollback").await {
        release.set_status("failed", &format!("Rollback {} failed: {}", go_compat::quote(owner.name), failure.text()));
        store.update(&release).await?;
        return Err(failure);
    }
    for mut one in history.iter().filter(|one| one.status() == "deployed").cloned() {
        one.set_status("superseded", "");
        store.update(&one).await?;
    }
    release.set_status("deployed", "");
    store.update(&release).await?;
    prune(owner.cli, store, &release).await
}

async fn uninstall(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() {
        return Err(super::arguments(
            "helm uninstall",
            "at least 1 argument",
            cli,
            "helm uninstall RELEASE_NAME [...] [flags]",
        ));
    }
    let (store, namespace) = (Store::open(cli).await?, cli.namespace()?);
    for name in cli.args() {
        let all = match store.history(&namespace, name).await {
            Err(_) if cli.flags.bool("ignore-not-found") => continue,
            Err(failure) => return Err(failure.because(format!("uninstall: Release not loaded: {name}: "))),
            Ok(all) => all,
        };
        if !is_dry(cli) {
            remove(&Owner { cli, name, namespace: &namespace }, &store, &all).await?;
        }
        cli.println(format_args!("release {} uninstalled", go_compat::quote(name)));
    }
    Ok(())
}

/// Deletes the objects of a release, and its history unless `--keep-history` is set (`pkg/action/uninstall.go`).
pub async fn remove(owner: &Owner<'_>, store: &Store, history: &[Release]) -> Result<(), Failure> {
    let (cli, keeps) = (owner.cli, owner.cli.flags.bool("keep-history"));
    let Some(mut last) = history.last().cloned() else { return Ok(()) };
    if last.status() != "uninstalled" {
        hooks::run(owner, &mut last, "pre-delete").await?;
        let objects = last.objects();
        let kept = owner.delete(&objects).await?;
        if cli.flags.bool("wait") {
            owner.wait_until_gone(&objects).await?;
        }
        hooks::run(owner, &mut last, "post-delete").await?;
        if !kept.is_empty() {
            cli.println(format_args!("These resources were kept due to the resource policy:\n{}\n", kept.join("\n")));
        }
    } else if keeps {
        return Err(Failure::plain(format!("the release named {} is already deleted", go_compat::quote(owner.name))));
    }
    if keeps {
        let given = cli.flags.text("description");
        last.set_status("uninstalled", if given.is_empty() { "Uninstallation complete" } else { given });
        return store.update(&last).await;
    }
    for one in history {
        store.delete(one).await?;
    }
    Ok(())
}

async fn test(cli: &Cli) -> Result<(), Failure> {
    let mut release = named(cli, "test").await?;
    let (name, namespace) = (release.name().to_owned(), release.namespace().to_owned());
    let ended = hooks::run(&Owner { cli, name: &name, namespace: &namespace }, &mut release, "test").await;
    let store = Store::open(cli).await?;
    store.update(&release).await?;
    show(cli, &release, false)?;
    if cli.flags.bool("logs") {
        cli.println("");
        let all = release.0["hooks"].items().iter();
        for pod in
            all.filter(|hook| hooks::is_for(hook, "test") && hook["kind"] == "Pod" && hook["last_run"].is_object())
        {
            let name = pod["name"].text();
            let path = format!("/api/v1/namespaces/{namespace}/pods/{name}/log");
            let log = store.client.call("GET", &path, "*/*", Body::None).await;
            let log = log.map_err(|failure| failure.because(format!("unable to get pod logs for {name}: ")))?;
            cli.println(format_args!("POD LOGS: {name}\n{}", String::from_utf8_lossy(&log)));
        }
    }
    ended
}
