//! The web server of BusyBox (`networking/httpd.c`). Alpine's BusyBox does not have it.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Running};
use crate::net::PodNet;
use crate::pages::kind_of;
use crate::server::{Context, Outcome, path, stateless};
use net::{HttpRequest, HttpResponse};
use shell::options::Spec;
use shell::path::resolve;
use shell::{Process, read_options};

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("httpd", |process, net| Box::pin(run(process, net)))],
    server: || stateless(answer),
    ..PLAIN
};

const OPTIONS: Spec = Spec::new("-f, -v, -p PORT, -h HOME").unsupported("-i, -c FILE, -r REALM, -u USER");

/// One of the servers in a container.
#[derive(Clone)]
struct Site {
    port: u16,
    home: String,
    logs: bool,
}

async fn run(process: Process, net: PodNet) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let fail = |why: &str| {
        process.stderr.put(format!("httpd: {why}\n"));
        1
    };
    let (address, home) = (options.value("-p").unwrap_or("80"), options.value("-h").unwrap_or("."));
    let Some(port) = address.rsplit(':').next().and_then(|port| port.parse().ok()) else {
        return fail(&format!("bad address '{address}'"));
    };
    if !process.fs().is_dir(&process.path(home)) {
        return fail(&format!("can't change directory to '{home}': No such file or directory"));
    }
    // In a fork, the program starts again and still has its port.
    if !(net.is_copy() && net.is_bound(port) || net.bind(port, container_api::is_loopback(address)).await) {
        return fail("bind: Address already in use");
    }
    let mut sites = net.loaded::<Vec<Site>>().unwrap_or_default().to_vec();
    sites.retain(|site| site.port != port);
    sites.push(Site { port, home: process.path(home), logs: options.has("-v") && options.has("-f") });
    net.load(sites);
    if options.has("-f") {
        let _running = Running::on(&net, port);
        // It handles no signal, so as the first process it outlasts SIGTERM.
        std::future::pending::<()>().await;
    }
    0
}

fn error(status: u16, title: &str, text: &str) -> HttpResponse {
    let page = format!(
        "<HTML><HEAD><TITLE>{status} {title}</TITLE></HEAD>\n<BODY><H1>{status} {title}</H1>\n{text}\n</BODY></HTML>\n"
    );
    HttpResponse::new(status, "text/html", page)
}

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let sites = context.net.loaded::<Vec<Site>>().unwrap_or_default();
    let Some(site) = sites.iter().find(|site| site.port == context.port) else {
        return (PLAIN.server)().http(context, request);
    };
    let uri = path(request);
    if uri.starts_with("/cgi-bin/") {
        context
            .os
            .notice("Kubarium's httpd runs no CGI scripts: it sends them as files; answer with nc -l.".to_owned());
    }
    let place = resolve(&site.home, resolve("/", uri).trim_start_matches('/'));
    let file = if uri.ends_with('/') { resolve(&place, "index.html") } else { place };
    let response = match context.read(&file) {
        _ if !matches!(request.method.as_str(), "GET" | "HEAD") => {
            error(501, "Not Implemented", "The requested method is not recognized")
        }
        Some(body) => HttpResponse::new(200, kind_of(&file), body),
        None if context.os.files().is_dir(&file) => error(302, "Found", "").with("Location", format!("{uri}/")),
        None => error(404, "Not Found", "The requested URL was not found"),
    };
    let line = format!("[::ffff:{}: response:{}", context.client().replace(':', "]:"), response.status);
    Outcome::Answer(response, site.logs.then_some(line))
}
