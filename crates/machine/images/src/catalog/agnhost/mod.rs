//! The test server of Kubernetes. Its first argument selects what it does.

mod webhook;

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, listen};
use crate::net::PodNet;
use crate::server::{Context, Outcome, parameter, path, stateless, text};
use container_api::flag;
use net::HttpRequest;
use protocol::Quirk;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("agnhost", |process, net| Box::pin(run(process, net)))],
    server: || stateless(answer),
    ..PLAIN
};

/// The commands of the real program that Kubarium does not simulate (`test/images/agnhost/agnhost.go`).
const OTHER_COMMANDS: &str = "audit-proxy completion connect dns-server-list dns-suffix entrypoint-tester etc-hosts \
    external-metrics fake-gitserver fake-registry-server guestbook help inclusterclient logs-generator mounttest \
    mtlsclient mtlsserver net nettest no-snat-test no-snat-test-proxy nonewprivs podcertificatesigner \
    port-forward-tester porter resource-consumer-controller stress tcp-reset test-service-account-issuer-discovery \
    test-webserver";

async fn run(process: Process, net: PodNet) -> i32 {
    let arguments = process.args.get(1..).unwrap_or_default();
    if container_api::has_simulated_command("agnhost", arguments) {
        return listen(process, net).await;
    }

    let command = container_api::subcommand(arguments);
    if let Some(word) = command
        && !OTHER_COMMANDS.split(' ').any(|known| known == word)
        && !net.revision.keeps(Quirk::LenientAgnhost)
    {
        process.eprint(format!("Error: unknown command {word:?} for \"app\"\n"));
        return 1;
    }

    let what = command.map_or("without a command".to_owned(), |word| format!("with the command {word:.100}"));
    process.notice(format!(
        "Kubarium does not simulate agnhost {what}: it only waits, as with pause; for a server, use netexec or \
         serve-hostname."
    ));
    listen(process, net).await
}

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let host = context.spec.hostname.as_str();
    let started = context.spec.started;
    let arguments = context.arguments();
    let mode = arguments.first().map(String::as_str);
    let response = match (mode, path(request)) {
        (Some("serve-hostname"), _) => text(200, host),
        (Some(command @ ("webhook" | "crd-conversion-webhook")), path) => {
            let certificate = flag(&arguments, "tls-cert-file").and_then(|path| context.read(path));
            webhook::answer(request, command, path, certificate)
        }
        // The server is healthy for the first ten seconds.
        (Some("liveness"), _) => match context.os.now().saturating_sub(started) {
            ..11_000_000 => text(200, "ok"),
            age => text(500, format!("error: {}.{:09}", age / 1_000_000, age % 1_000_000 * 1_000)),
        },
        (_, "/hostname" | "/hostName") => text(200, host),
        (_, "/clientip") => text(200, format!("{}:{}", context.from, 32_768 + started % 28_000)),
        (_, "/echo") => {
            let status = parameter(request, "code").and_then(|code| code.parse().ok());
            text(status.unwrap_or(200), parameter(request, "msg").unwrap_or_default().replace("%20", " "))
        }
        (_, "/header") => text(200, parameter(request, "key").and_then(|key| request.header(key)).unwrap_or_default()),
        (_, "/serverport") => text(200, context.port.to_string()),
        (_, "/healthz") => text(200, ""),
        (_, "/") => text(200, format!("NOW: {}", context.clock())),
        _ => text(404, "404 page not found\n"),
    };
    let event = match mode {
        Some("netexec") => Some(format!("{} {}", request.method, request.target)),
        Some("serve-hostname") => Some(format!("HTTP request from {}", context.client())),
        _ => None,
    };
    let time = context.stamp().get(5..).unwrap_or_default().replace('/', "");
    Outcome::Answer(response, event.map(|event| format!("I{time}.000000       1 log.go:245] {event}")))
}
