//! `helm create`: creates a new chart.

use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

static FLAGS: [Flag; 1] = [Flag::text("starter", "chart to begin with instead").unsupported().short('p')];

pub static CREATE: Command =
    Command::leaf("create", "NAME", "create a new chart with the given name", &[&FLAGS], |cli| {
        Box::pin(async move { create(&cli) })
    });

/// The files of a new chart. Each one begins with a line `==> PATH`.
const FILES: &str = include_str!("scaffold/chart.txt");

/// The files of a new chart with this name.
pub fn scaffold(name: &str) -> Vec<(String, String)> {
    let sections = FILES.strip_prefix("==> ").unwrap_or(FILES).split("\n==> ");
    let file = |section: &str| {
        let (path, text) = section.split_once('\n')?;
        Some((path.to_owned(), format!("{}\n", text.trim_end_matches('\n')).replace("CHART", name)))
    };
    sections.filter_map(file).collect()
}

fn create(cli: &Cli) -> Result<(), Failure> {
    let [path] = cli.args() else {
        return Err(super::arguments("helm create", "1 argument", cli, "helm create NAME [flags]"));
    };
    let name = shell::path::file_name(path.trim_end_matches('/'));
    if name.is_empty() || name.len() > 250 || !name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c)) {
        return Err(Failure::plain("chart name must match the regular expression \"^[a-zA-Z0-9._-]+$\""));
    }
    let at = cli.process.path(path);
    let files = cli.process.fs();
    let put = |path: &str, text: &str| {
        let full = format!("{at}/{path}");
        if files.exists(&full) {
            cli.eprintln(format_args!("WARNING: File {} already exists. Overwriting.", go_compat::quote(&full)));
        }
        files.mkdir_all(shell::path::parent(&full)).and_then(|()| files.write(&full, text))
    };
    let written = scaffold(name).iter().try_for_each(|(path, text)| put(path, text));
    written
        .and_then(|()| files.mkdir_all(&format!("{at}/charts")))
        .map_err(|why| Failure::plain(format!("{at}: {why}")))?;
    cli.println(format_args!("Creating {path}"));
    Ok(())
}
