//! Chart repositories (`pkg/repo`, `cmd/helm/repo*.go`, `cmd/helm/search_repo.go`).

use json::{Value, json};

use crate::values::to_yaml;
use crate::version::by_version;
use crate::{Table, chart, version};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;
use net::HttpRequest;
use program::http::{HttpError, Url, visit};
use sha2::{Digest, Sha256};

const MAX_REDIRECTS: usize = 10;

static SEARCH: [Flag; 6] = [
    Flag::switch("devel", "show versions before a release too").unsupported(),
    Flag::text("max-col-width", "width of a column").default("50"),
    Flag::text("output", "table, json or yaml").default("table").short('o'),
    Flag::switch("regexp", "the word is a regular expression").unsupported().short('r'),
    Flag::text("version", "only versions in this range"),
    Flag::switch("versions", "show every version of a chart").short('l'),
];
static OUTPUT: [Flag; 1] = [Flag::text("output", "table, json or yaml").default("table").short('o')];
static ADD: [Flag; 4] = [
    Flag::switch("force-update", "replace a repository of the same name"),
    Flag::switch("insecure-skip-tls-verify", "do not check the server's certificate"),
    Flag::text("username", "user name"),
    Flag::text("password", "password"),
];
/// The flags that select a chart of a repository.
pub static FROM: [Flag; 9] = [
    Flag::text("ca-file", "authorities that the repository's certificate is checked against").unsupported(),
    Flag::text("cert-file", "certificate that identifies you to the repository").unsupported(),
    Flag::text("key-file", "key of that certificate").unsupported(),
    Flag::text("keyring", "public keys for --verify").unsupported(),
    Flag::switch("pass-credentials", "send the password to every domain").inert(),
    Flag::switch("plain-http", "reach a registry without TLS").unsupported(),
    Flag::text("repo", "address of the chart's repository"),
    Flag::text("version", "version of the chart, or a range"),
    Flag::switch("devel", "take versions before a release too").unsupported(),
];

pub static REPO: Command = Command::group(
    "repo",
    "",
    "add, list, remove, and update chart repositories",
    &[
        &Command::leaf("add", "[NAME] [URL]", "add a chart repository", &[&ADD], |cli| {
            Box::pin(async move { add(&cli).await })
        }),
        &Command::leaf("list", "", "list chart repositories", &[&OUTPUT], |cli| Box::pin(async move { list(&cli) }))
            .aliases(&["ls"]),
        &Command::leaf("remove", "[REPO1 [REPO2 ...]]", "remove one or more chart repositories", &[], |cli| {
            Box::pin(async move { remove(&cli) })
        })
        .aliases(&["rm"]),
        &Command::leaf("update", "[REPO1 [REPO2 ...]]", "update the information about available charts", &[], |cli| {
            Box::pin(async move { update(&cli).await })
        })
        .aliases(&["up"]),
    ],
);

pub static SEARCH_COMMAND: Command = Command::group(
    "search",
    "",
    "search for a keyword in charts",
    &[&Command::leaf("repo", "[keyword]", "search repositories for a keyword in charts", &[&SEARCH], |cli| {
        Box::pin(async move { search(&cli) })
    })],
);

fn home(cli: &Cli) -> String {
    cli.process.var("HOME").unwrap_or("/root").to_owned()
}

fn config(cli: &Cli) -> String {
    format!("{}/.config/helm/repositories.yaml", home(cli))
}

fn index_file(cli: &Cli, name: &str) -> String {
    format!("{}/.cache/helm/repository/{name}-index.yaml", home(cli))
}

fn read(cli: &Cli, path: &str) -> Option<Value> {
    let text = cli.process.fs().read(path).ok()?;
    yaml::documents(&String::from_utf8_lossy(&text)).ok()?.into_iter().next()
}

/// Writes a file, and creates its directory.
pub fn write(cli: &Cli, path: &str, text: impl AsRef<[u8]>) -> Result<(), Failure> {
    let files = cli.process.fs();
    let written = files.mkdir_all(shell::path::parent(path)).and_then(|()| files.write(path, text.as_ref()));
    written.map_err(|why| Failure::plain(format!("open {path}: {why}")))
}

/// The configured repositories.
fn known(cli: &Cli) -> Vec<Value> {
    read(cli, &config(cli)).and_then(|file| file["repositories"].as_array().cloned()).unwrap_or_default()
}

fn remember(cli: &Cli, all: &[Value]) -> Result<(), Failure> {
    let file = json!({ "apiVersion": "", "generated": "0001-01-01T00:00:00Z", "repositories": all });
    write(cli, &config(cli), yaml::write(&file))
}

/// Downloads a page.
///
/// # Errors
/// With Go's error messages.
pub async fn get(cli: &Cli, address: &str) -> Result<Vec<u8>, Failure> {
    let mut address = address.to_owned();
    for _ in 0..MAX_REDIRECTS {
        let url = Url::parse(&address, "https")
            .ok_or_else(|| Failure::plain(format!("could not find protocol handler for: {address}")))?;
        let headers = vec![("host".to_owned(), url.authority()), ("user-agent".to_owned(), "Helm/3.19.4".to_owned())];
        let request = HttpRequest { method: "GET".into(), target: url.target(), headers, ..HttpRequest::default() };
        let mut answer = match visit(&cli.process, &cli.transport, &url, None, request).await {
            Ok(answer) => answer,
            Err(why) => {
                if why == HttpError::NoSuchHost {
                    cli.eprintln(program::web::CHARTS);
                }
                return Err(Failure::plain(format!("Get {}: {}", go_compat::quote(&address), why.go_words(&url))));
            }
        };
        match (answer.head.status, answer.head.header("Location").map(str::to_owned)) {
            (200, _) => return Ok(answer.body().await),
            (301..=308, Some(next)) => address = next,
            (404, _) => return Err(Failure::plain(format!("failed to fetch {address} : 404 Not Found"))),
            (status, _) => return Err(Failure::plain(format!("failed to fetch {address} : {status}"))),
        }
    }
    Err(Failure::plain(format!("Get {}: stopped after {MAX_REDIRECTS} redirects", go_compat::quote(&address))))
}

async fn add(cli: &Cli) -> Result<(), Failure> {
    let [name, url] = cli.args() else {
        return Err(super::arguments("helm repo add", "2 arguments", cli, "helm repo add [NAME] [URL] [flags]"));
    };
    let mut all = known(cli);
    if let Some(old) = all.iter().find(|one| one["name"] == name.as_str()).filter(|_| !cli.flags.bool("force-update")) {
        if old["url"].text() != url {
            return Err(Failure::plain(format!(
                "repository name ({name}) already exists, please specify a different name"
            )));
        }
        cli.println(format_args!("{} already exists with the same configuration, skipping", go_compat::quote(name)));
        return Ok(());
    }
    fetch_index(cli, name, url).await.map_err(|why| {
        let words =
            format!("looks like {} is not a valid chart repository or cannot be reached: ", go_compat::quote(url));
        why.because(words)
    })?;
    all.retain(|one| one["name"] != name.as_str());
    all.push(json!({
        "caFile": "", "certFile": "", "insecure_skip_tls_verify": false, "keyFile": "", "name": name,
        "pass_credentials_all": false, "password": cli.flags.text("password"), "url": url,
        "username": cli.flags.text("username"),
    }));
    remember(cli, &all)?;
    cli.println(format_args!("{} has been added to your repositories", go_compat::quote(name)));
    Ok(())
}

async fn fetch_index(cli: &Cli, name: &str, url: &str) -> Result<(), Failure> {
    let index = get(cli, &format!("{}/index.yaml", url.trim_end_matches('/'))).await?;
    write(cli, &index_file(cli, name), index)
}

fn list(cli: &Cli) -> Result<(), Failure> {
    let all = known(cli);
    let shown: Vec<Value> = all.iter().map(|one| json!({ "name": one["name"], "url": one["url"] })).collect();
    if all.is_empty() && cli.flags.text("output") == "table" {
        return Err(Failure::plain("no repositories to show"));
    }
    let mut table = Table::new(&["NAME", "URL"], usize::MAX);
    all.iter().for_each(|one| table.row(&[one["name"].text(), one["url"].text()]));
    super::print(cli, &shown.into(), || table.text())
}

fn remove(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() {
        return Err(super::arguments(
            "helm repo remove",
            "at least 1 argument",
            cli,
            "helm repo remove [REPO1 [REPO2 ...]] [flags]",
        ));
    }
    let mut all = known(cli);
    if all.is_empty() {
        return Err(Failure::plain("no repositories configured"));
    }
    for name in cli.args() {
        let count = all.len();
        all.retain(|one| one["name"] != name.as_str());
        if all.len() == count {
            return Err(Failure::plain(format!("no repo named {} found", go_compat::quote(name))));
        }
        let _ = cli.process.fs().remove_file(&index_file(cli, name));
        remember(cli, &all)?;
        cli.println(format_args!("{} has been removed from your repositories", go_compat::quote(name)));
    }
    Ok(())
}

async fn update(cli: &Cli) -> Result<(), Failure> {
    let all = known(cli);
    if all.is_empty() {
        return Err(Failure::plain("no repositories found. You must add one before updating"));
    }
    if let Some(unknown) = cli.args().iter().find(|name| !all.iter().any(|one| one["name"] == name.as_str())) {
        let words = format!("no repositories found matching '{unknown}'.  Nothing will be updated");
        return Err(Failure::plain(words));
    }
    cli.println("Hang tight while we grab the latest from your chart repositories...");
    for one in
        all.iter().filter(|one| cli.args().is_empty() || cli.args().iter().any(|name| one["name"] == name.as_str()))
    {
        let (name, url) = (one["name"].text(), one["url"].text());
        match fetch_index(cli, name, url).await {
            Ok(()) => cli.println(format_args!(
                "...Successfully got an update from the {} chart repository",
                go_compat::quote(name)
            )),
            Err(why) => cli.println(format_args!(
                "...Unable to get an update from the {} chart repository ({url}):\n\t{}",
                go_compat::quote(name),
                why.text()
            )),
        }
    }
    cli.println("Update Complete. ⎈Happy Helming!⎈");
    Ok(())
}

/// The versions of a chart in an index, newest first.
fn versions(index: &Value, name: &str) -> Vec<Value> {
    let mut all = index["entries"][name].as_array().cloned().unwrap_or_default();
    all.sort_by(|one, other| by_version(other["version"].text(), one["version"].text()));
    all
}

/// Gives a notice if a chart may only be missing because the index is a built-in one.
fn explain_missing(cli: &Cli, index: &Value, wanted: &str) {
    if index["annotations"].get(crate::PARTIAL).is_none() {
        return;
    }
    let latest = |name: &str| Some(format!("{name} {}", versions(index, name).first()?["version"].text()));
    let all: Vec<String> =
        index["entries"].as_object().into_iter().flatten().filter_map(|(name, _)| latest(name)).collect();
    cli.process.notice(format!(
        "Kubarium has only a few charts and versions of this repository, such as {}; for {wanted}, copy its folder or \
         archive to this machine.",
        all.join(" and ")
    ));
}

fn search(cli: &Cli) -> Result<(), Failure> {
    let repositories = known(cli);
    if repositories.is_empty() {
        return Err(Failure::plain("no repositories configured"));
    }
    let (word, range) = (cli.args().join(" ").to_lowercase(), cli.flags.text("version"));
    let mut found = Vec::new();
    for repository in &repositories {
        let repository = repository["name"].text();
        let Some(index) = read(cli, &index_file(cli, repository)) else { continue };
        for name in index["entries"].as_object().into_iter().flatten().map(|(name, _)| name) {
            let all = versions(&index, name).into_iter();
            let all = all.filter(|one| range.is_empty() || version::fits(one["version"].text(), range) == Some(true));
            for one in all.take(if cli.flags.bool("versions") { usize::MAX } else { 1 }) {
                let full = format!("{repository}/{name}");
                let keywords: Vec<&str> = one["keywords"].texts().collect();
                let about = format!("{full} {} {}", one["description"].text(), keywords.join(" ")).to_lowercase();
                if about.contains(&word) {
                    found.push(json!({
                        "name": full, "version": one["version"], "app_version": one["appVersion"],
                        "description": one["description"],
                    }));
                }
            }
        }
    }
    // The list of a whole repository is incomplete, too.
    let names = repositories.iter().map(|one| one["name"].text());
    for name in names.filter(|name| found.is_empty() || word.is_empty() || *name == word.trim_end_matches('/')) {
        read(cli, &index_file(cli, name)).inspect(|index| explain_missing(cli, index, "another one"));
    }
    if found.is_empty() && cli.flags.text("output") == "table" {
        cli.println("No results found");
        return Ok(());
    }
    let mut table = Table::new(
        &["NAME", "CHART VERSION", "APP VERSION", "DESCRIPTION"],
        cli.flags.int("max-col-width").max(4) as usize,
    );
    for one in &found {
        table.row(&["name", "version", "app_version", "description"].map(|field| one[field].text()));
    }
    super::print(cli, &found.into(), || table.text())
}

/// Downloads the archive of a chart: `REPOSITORY/CHART`, a URL, or a name with `--repo`.
///
/// # Errors
/// With Helm's error messages.
pub async fn fetch(cli: &Cli, name: &str) -> Result<Vec<u8>, Failure> {
    of(cli, cli.flags.text("repo"), name, cli.flags.text("version")).await
}

/// Downloads the archive of a chart in a version range. `given` is the URL of its repository, or empty.
///
/// # Errors
/// With Helm's error messages.
pub async fn of(cli: &Cli, given: &str, name: &str, range: &str) -> Result<Vec<u8>, Failure> {
    // Charts in a registry are requested like those in a repository.
    if let Some((folder, chart)) = name.strip_prefix("oci://").and_then(|name| name.rsplit_once('/')) {
        let (chart, tag) = chart.split_once(':').unwrap_or((chart, range));
        let url = format!("https://{folder}");
        let found = Box::pin(of(cli, &url, chart, tag)).await;
        let archive = found.map_err(|_| {
            Failure::plain(format!("failed to perform \"FetchReference\" on source: {folder}/{chart}:{tag}: not found"))
        })?;
        let version = chart::unpacked(&archive).and_then(|files| chart::Chart::of(files).ok());
        let title = version.map_or(String::new(), |chart| chart.text("version").to_owned());
        let digest = base16ct::lower::encode_string(&Sha256::digest(&archive));
        cli.process.eprint(format!("Pulled: {folder}/{chart}:{title}\nDigest: sha256:{digest}\n"));
        return Ok(archive);
    }
    if name.contains("://") {
        return get(cli, name).await;
    }
    let (url, wanted, index) = if given.is_empty() {
        let (repository, wanted) = name.split_once('/').unwrap_or(("", name));
        let all = known(cli);
        let Some(found) = all.iter().find(|one| one["name"] == repository).filter(|_| !name.starts_with(['.', '/']))
        else {
            return Err(Failure::plain(match repository {
                "" | "." | ".." => format!("path {} not found", go_compat::quote(name)),
                repository => format!("repo {repository} not found"),
            }));
        };
        let index = read(cli, &index_file(cli, repository));
        let missing = || Failure::plain("no cached repo found. (try 'helm repo update')");
        (found["url"].text().to_owned(), wanted.to_owned(), index.ok_or_else(missing)?)
    } else {
        let text = get(cli, &format!("{}/index.yaml", given.trim_end_matches('/'))).await?;
        let index = yaml::documents(&String::from_utf8_lossy(&text)).map_err(Failure::plain)?;
        (given.to_owned(), name.to_owned(), index.into_iter().next().unwrap_or_default())
    };
    let fits = |one: &Value| {
        let own = one["version"].text();
        range.is_empty() || own == range || version::fits(own, range) == Some(true)
    };
    let Some(found) = versions(&index, &wanted).into_iter().find(fits) else {
        explain_missing(cli, &index, format!("the chart {wanted} {range}").trim_end());
        let about = if given.is_empty() {
            format!("chart {}", go_compat::quote(&wanted))
        } else {
            format!("chart {} not found in {given} repository", go_compat::quote(&wanted))
        };
        let hint = if given.is_empty() {
            format!(
                " matching {range} not found in {} index. (try 'helm repo update')",
                name.split('/').next().unwrap_or_default()
            )
        } else {
            String::new()
        };
        return Err(Failure::plain(format!("{about}{hint}")));
    };
    let address = found["urls"][0].text();
    let address =
        if address.contains("://") { address.to_owned() } else { format!("{}/{address}", url.trim_end_matches('/')) };
    get(cli, &address).await
}

/// `helm pull`
///
/// # Errors
/// If the chart does not exist, or the disk is full.
pub async fn pull(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() {
        return Err(super::arguments(
            "helm pull",
            "at least 1 argument",
            cli,
            "helm pull [chart URL | repo/chartname] [...] [flags]",
        ));
    }
    let folder = cli.process.path(cli.flags.text("destination"));
    for name in cli.args() {
        let archive = fetch(cli, name).await?;
        let files = chart::unpacked(&archive).ok_or_else(|| Failure::plain(format!("{name} is no chart")))?;
        let chart = chart::Chart::of(files).map_err(Failure::plain)?;
        if !cli.flags.bool("untar") {
            write(cli, &format!("{folder}/{}.tgz", chart.title()), archive)?;
            continue;
        }
        let at = shell::path::resolve(&folder, &format!("{}/{}", cli.flags.text("untardir"), chart.name()));
        if cli.process.fs().exists(&at) {
            return Err(Failure::plain(format!(
                "failed to untar: a file or directory with the name {at} already exists"
            )));
        }
        for (path, content) in chart.files.iter() {
            write(cli, &format!("{at}/{path}"), content)?;
        }
    }
    Ok(())
}

/// Formats a file for `-o yaml`.
pub(super) fn as_yaml(value: &Value) -> String {
    format!("{}\n", to_yaml(value))
}
