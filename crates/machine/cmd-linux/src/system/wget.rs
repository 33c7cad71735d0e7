//! `wget`: runs `curl` and prints the messages of GNU Wget.

use calendar::rfc3339;
use shell::Process;

use crate::busybox::reason;
use shell::options::{Options, Spec};
use shell::read_options;

const OPTIONS: Spec = Spec::new(
    "-q --quiet, -O --output-document FILE, -P --directory-prefix PATH, -T --timeout SECONDS, \
     -U --user-agent TEXT, --method METHOD, --post-data --body-data DATA, --ca-certificate FILE, \
     --certificate FILE, --private-key FILE, --header LINE, --spider, --no-check-certificate, \
     -S --server-response, -i --input-file FILE",
)
.inert(
    "--show-progress, --progress TYPE, --https-only, -N --timestamping, -c --continue, -4 --inet4-only, \
     --no-cache, --no-proxy, -v --verbose, -L --relative",
)
.unsupported(
    "-t --tries N, -o --output-file FILE, -w --wait SECONDS, -n TYPE, \
     --no-verbose, --no-clobber, -r --recursive, --user USER, --password TEXT, \
     --connect-timeout SECONDS, --read-timeout SECONDS, --max-redirect N, --post-file FILE, \
     --content-on-error",
);

/// The exit code of Wget for one of curl.
fn code_of(code: i32) -> i32 {
    match code {
        0 => 0,
        22 => 8,
        35 | 51 | 58 | 60 | 77 => 5,
        23 => 3,
        _ => 4,
    }
}

pub async fn run(process: &Process) -> i32 {
    let options = read_options!(process, OPTIONS, 2);
    let mut urls = options.operands.clone();
    if let Some(file) = options.value("--input-file") {
        match process.fs().read(&process.path(file)) {
            Ok(list) => urls.extend(String::from_utf8_lossy(&list).split_whitespace().map(str::to_owned)),
            Err(why) => {
                process.eprint(format!("{file}: {why}\nNo URLs found in {file}.\n"));
                return 1;
            }
        }
    } else if urls.is_empty() {
        process.eprint("wget: missing URL\nUsage: wget [OPTION]... [URL]...\n\nTry `wget --help' for more options.\n");
        return 1;
    }
    if let Some(folder) = options.value("--directory-prefix") {
        // If this fails, so does the download.
        let _ = process.fs().mkdir_all(&process.path(folder));
    }
    let mut codes = Vec::new();
    for url in &urls {
        codes.push(download(process, &options, url).await);
    }
    codes.into_iter().filter(|code| *code != 0).min().unwrap_or(0)
}

async fn download(process: &Process, options: &Options, url: &str) -> i32 {
    // `-q` can be combined with `-O-`.
    let is_quiet = options.has("-q --quiet");
    let name = url.split_once("://").map_or(url, |(_, rest)| rest);
    let name = name
        .split('?')
        .next()
        .and_then(|path| path.split_once('/'))
        .map_or("", |(_, path)| shell::path::file_name(path));
    let name = if name.is_empty() { "index.html" } else { name };
    let target = options.value("-O --output-document").map_or_else(
        || options.value("-P --directory-prefix").map_or_else(|| name.to_owned(), |folder| format!("{folder}/{name}")),
        str::to_owned,
    );
    let mut words: Vec<String> = ["curl", "-sSLf"].map(str::to_owned).to_vec();
    let mut add = |flag: &str, value: &str| words.extend([flag.to_owned(), value.to_owned()]);
    let passed = [
        ("-T --timeout", "-m"),
        ("-U --user-agent", "-A"),
        ("--method", "-X"),
        ("--post-data --body-data", "-d"),
        ("--ca-certificate", "--cacert"),
        ("--certificate", "--cert"),
        ("--private-key", "--key"),
    ];
    for (names, flag) in passed {
        options.value(names).into_iter().for_each(|value| add(flag, value));
    }
    options.values("--header").for_each(|header| add("-H", header));
    let is_spider = options.has("--spider");
    add("-o", if is_spider { "/dev/null" } else { &target });
    if options.has("--no-check-certificate") {
        words.push("-k".into());
    }
    if options.has("-S --server-response") {
        words.push("-v".into());
    }
    words.push(url.to_owned());
    let say = |text: String| {
        if !is_quiet {
            process.eprint(text);
        }
    };
    let date = rfc3339::seconds(process.unix_time()).replace('T', " ").replace('Z', "");
    say(format!("--{date}--  {url}\n"));
    let (stderr, complaint) = shell::Capture::new(1 << 16);
    let child = process.spawn(words, process.env.clone(), process.stdin.clone(), process.stdout.clone(), stderr);
    let code = match child {
        Ok(child) => child.wait().await.code,
        Err(why) => {
            process.eprint(format!("wget: {why}\n"));
            return 1;
        }
    };
    let complaint = String::from_utf8_lossy(&complaint.take()).into_owned();
    if options.has("-S --server-response") {
        let headers = complaint.lines().filter_map(|line| line.strip_prefix("< ")).filter(|line| !line.is_empty());
        say(headers.map(|line| format!("  {line}\n")).collect());
    }
    if code != 0 {
        let place = url.split_once("://").map_or(url, |(_, rest)| rest).split('/').next().unwrap_or_default();
        let host = place.split(':').next().unwrap_or_default();
        let why = complaint.lines().find_map(|line| line.strip_prefix("curl: (")?.split_once(") "));
        let why = why.map_or(complaint.trim(), |(_, why)| why);
        say(match code {
            6 => format!("wget: unable to resolve host address '{host}'\n"),
            7 => format!("Connecting to {place}... failed: Connection refused.\n"),
            22 => {
                let status = why.rsplit(' ').next().unwrap_or_default();
                let reason = reason(status.parse().unwrap_or_default());
                format!(
                    "HTTP request sent, awaiting response... {status} {reason}\n{date} ERROR {status}: {reason}.\n\n"
                )
            }
            _ => format!("wget: {why}\n"),
        });
    } else if is_spider {
        say("Remote file exists.\n".into());
    } else if target != "-" {
        let size = process.fs().metadata(&process.path(&target)).map_or(0, |about| about.size);
        say(format!("{date} - '{target}' saved [{size}/{size}]\n\n"));
    }
    code_of(code)
}
