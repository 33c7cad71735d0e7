//! The `wget` of BusyBox.

use std::rc::Rc;

use net::HttpRequest;
use shell::options::{Spec, lenient};
use shell::{Either, Process, race};

use super::seconds;
use program::http::Url;
use program::resolver::{Found, resolve};
use program::transport::{CallError, Endpoint, Tls, Transport};

/// The options of the command line.
struct Options {
    quiet: bool,
    spider: bool,
    shows_headers: bool,
    output: Option<String>,
    limit: Option<u64>,
    headers: Vec<(String, String)>,
    body: Option<String>,
    url: Option<String>,
}

const OPTIONS: Spec = Spec::new(
    "-q --quiet, --spider, -S --server-response, -O --output-document FILE, -T --timeout SECONDS, \
         --header LINE, --post-data TEXT",
)
.inert("-t --tries N, -Y PROXY, -n WHAT, --no-check-certificate")
.unsupported("-U --user-agent NAME, -P --directory-prefix FOLDER");

fn options(process: &Process) -> Options {
    let given = lenient(process, &OPTIONS);
    let headers = given.values("--header").filter_map(|line| line.split_once(':'));
    Options {
        quiet: given.has('q'),
        spider: given.has("--spider"),
        shows_headers: given.has('S'),
        output: given.value('O').map(str::to_owned),
        limit: given.value('T').and_then(seconds),
        headers: headers.map(|(name, value)| (name.to_owned(), value.trim().to_owned())).collect(),
        body: given.value("--post-data").map(str::to_owned),
        url: given.operands.iter().rfind(|word| *word != "-").cloned(),
    }
}

pub(crate) async fn run(process: Process, transport: Rc<dyn Transport>) -> i32 {
    let options = options(&process);
    let Some(url) = options.url.as_deref().and_then(|url| Url::parse(url, "http")) else {
        process
            .eprint("BusyBox v1.37.0 multi-call binary.\n\nUsage: wget [-cqS] [--spider] [-O FILE] [-T SEC] URL...\n");
        return 1;
    };
    match get(&process, &*transport, &options, &url).await {
        Ok(()) => 0,
        Err(words) => {
            process.eprint(format!("wget: {words}\n"));
            1
        }
    }
}

async fn get(process: &Process, transport: &dyn Transport, options: &Options, url: &Url) -> Result<(), String> {
    let usual = if url.scheme == "https" { 443 } else { 80 };
    let authority = if url.port == usual { url.host.clone() } else { format!("{}:{}", url.host, url.port) };
    let tell = |words: String| {
        if !options.quiet {
            process.eprint(words);
        }
    };
    let head = match program::web::ask(process, transport, &url.host, &url.path).await {
        Some(head) => head,
        None => {
            let Found::Addresses(_, addresses) = resolve(&process.fs(), transport, &url.host).await else {
                program::web::unresolved(process, &url.host);
                return Err(format!("bad address '{authority}'"));
            };
            let address = addresses.into_iter().next().unwrap_or_default();
            tell(format!("Connecting to {authority} ({address}:{})\n", url.port));
            let mut own = vec![("host".to_owned(), authority), ("user-agent".to_owned(), "Wget".to_owned())];
            own.retain(|(name, _)| !options.headers.iter().any(|(given, _)| given.eq_ignore_ascii_case(name)));
            let request = HttpRequest {
                method: if options.body.is_some() { "POST" } else { "GET" }.into(),
                target: url.target(),
                headers: own.into_iter().chain(options.headers.clone()).collect(),
                body: options.body.clone().unwrap_or_default().as_str().into(),
                ..HttpRequest::default()
            };
            let tls = (url.scheme == "https").then(|| Tls { skip_verify: true, ..Tls::default() });
            let to = Endpoint { host: address.clone(), port: url.port, tls };
            let answer = program::http::send(transport, process.command_id(), to, request);
            let answer = Box::pin(program::web::expect_response(process, &address, answer));
            let answer = match options.limit {
                Some(limit) => match race(answer, process.sleep(limit)).await {
                    Either::First(answer) => answer,
                    Either::Second(()) => return Err("download timed out".into()),
                },
                None => answer.await,
            };
            match answer {
                Ok(response) => response,
                Err(CallError::Refused) => {
                    return Err(format!("can't connect to remote host ({address}): Connection refused"));
                }
                _ => return Err("error getting response".into()),
            }
        }
    };
    if url.scheme == "https" {
        tell("wget: note: TLS certificate validation not implemented\n".into());
    }
    if options.shows_headers {
        let headers: String = head.headers.iter().map(|(name, value)| format!("  {name}: {value}\n")).collect();
        process.eprint(format!("  HTTP/1.1 {} {}\n{headers}  \n", head.status, reason(head.status)));
    }
    if head.status >= 400 {
        return Err(format!("server returned error: HTTP/1.1 {} {}", head.status, reason(head.status)));
    }
    if options.spider {
        tell("remote file exists\n".into());
        return Ok(());
    }
    let bar = format!("100% |********************************| {:>5}  0:00:00 ETA\n", head.body.len());
    let name = url.path.rsplit('/').next().filter(|name| !name.is_empty()).unwrap_or("index.html");
    match options.output.as_deref() {
        Some("-") => {
            tell("writing to stdout\n".into());
            process.print(&head.body).await;
            tell(format!("-                    {bar}written to stdout\n"));
        }
        given => {
            let name = given.unwrap_or(name);
            tell(format!("saving to '{name}'\n{name:<20.20} {bar}'{name}' saved\n"));
            let path = process.path(name);
            process.fs().write(&path, head.body.to_vec()).map_err(|error| format!("can't open '{name}': {error}"))?;
        }
    }
    Ok(())
}

/// The text after a status code.
pub(crate) fn reason(status: u16) -> &'static str {
    match status {
        200 => "OK",
        201 => "Created",
        301 => "Moved Permanently",
        302 => "Found",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        500 => "Internal Server Error",
        502 => "Bad Gateway",
        503 => "Service Unavailable",
        504 => "Gateway Time-out",
        _ => "",
    }
}
