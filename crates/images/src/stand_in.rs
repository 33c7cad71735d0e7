//! The stand-in for a program that Kubarium does not have. It says what it is, and does what its pod describes.

use container_api::{PacketAnswer, PacketRequest, StandIn};
use net::{HttpRequest, HttpResponse};
use shell::{Either, Process, race};

use crate::behaviour::TERMINATION;
use crate::net::PodNet;
use crate::server::{Context, path, text};

/// The name under which a container's machine has the stand-in as a program.
pub const STAND_IN: &str = "kubarium-stand-in";

/// Runs in place of `what`, such as "the program of the image shop:1".
pub(crate) async fn run(process: Process, net: PodNet, what: String) -> i32 {
    let described = net.stand_in().clone();
    let does = match (described.end, &described.ports[..]) {
        (Some((_, code)), _) => format!("ends with exit code {code}"),
        (None, []) => "does nothing and listens on no port".to_owned(),
        (None, ports) => {
            format!("only answers on port {}", ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", "))
        }
    };
    process.notice(format!(
        "Kubarium cannot run {what}: a stand-in {does}; use a shell script, or describe the application with the \
         annotations stand-in.kubarium/…."
    ));
    for (key, example) in &described.mistakes {
        process.notice(format!("The stand-in ignores the annotation {key}: write a value such as \"{example}\"."));
    }
    process.print(format!("[stand-in] Kubarium cannot run {what}. This stand-in {does}.\n")).await;
    match race(act(&process, &net, &described), process.catch(TERMINATION)).await {
        Either::First(code) => code,
        Either::Second(_) => 0,
    }
}

async fn act(process: &Process, net: &PodNet, described: &StandIn) -> i32 {
    let _memory = process.allocate(described.memory).await;
    for (host, port) in &described.needs {
        if let Err(why) = connect(net, host, *port).await {
            process.eprint(format!("cannot connect to {host}:{port}: {why}\n"));
            return 1;
        }
    }
    if described.startup > 0 {
        process.sleep(described.startup).await;
    }
    let _listening = net.listen(described.ports.clone());
    let Some((time, code)) = described.end else { return std::future::pending().await };
    process.sleep(time).await;
    code
}

async fn connect(net: &PodNet, host: &str, port: u16) -> Result<(), &'static str> {
    let address = net.address_of(host).await.ok_or("no such host")?;
    match net.send_request(&address, port, PacketRequest::Connect).await {
        Some(PacketAnswer::Refused) => Err("connection refused"),
        Some(PacketAnswer::Unreachable) => Err("no route to host"),
        Some(_) => Ok(()),
        None => Err("connection timed out"),
    }
}

/// The stand-in's response to a request.
pub(crate) fn answer(context: &Context, request: &HttpRequest) -> HttpResponse {
    let responses = &context.net.stand_in().responses;
    match responses.iter().find(|(own, ..)| own == path(request)) {
        Some((_, status, body)) => text(*status, format!("{body}\n")),
        None if !responses.is_empty() => text(404, "404 page not found\n"),
        None => {
            let image = &context.spec.image;
            text(200, format!("{image} runs here without its program, and answers every request with this line.\n"))
        }
    }
}
