//! `kubectl port-forward` (`k8s.io/kubectl/pkg/cmd/portforward`): listens on a port of its machine and
//! forwards requests through the API server and the kubelet to a port of the pod.

use std::future::poll_fn;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::task::Poll;

use json::Value;
use net::{HttpRequest, HttpResponse};

use crate::builder::Info;
use crate::cli::Cli;
use crate::client::{Body, query, refusal};
use crate::cmdline::{Command, Flag, Kind};
use crate::commands::pods::pod;
use crate::failure::Failure;
use program::transport::Port;

static FLAGS: [Flag; 2] = [
    Flag::list("address", "addresses to listen on").default("localhost"),
    Flag::new("pod-running-timeout", Kind::Duration, "1m0s", "how long to wait for the pod"),
];

pub static PORT_FORWARD: Command = Command::leaf(
    "port-forward",
    "TYPE/NAME [options] [LOCAL_PORT:]REMOTE_PORT [...[LOCAL_PORT_N:]REMOTE_PORT_N]",
    "Forward local ports to a pod",
    &[&FLAGS],
    |cli| crate::extras::run(cli, |extras| extras.forward),
)
.examples(&[("Forward local port 8080 to port 80 of a pod", "kubectl port-forward web 8080:80")]);

/// The first local port to try if none is given.
const FREE: u16 = 34_567;

pub async fn forward(cli: &Cli) -> Result<(), Failure> {
    let [word, ports @ ..] = cli.args() else {
        return Err(cli.usage("TYPE/NAME and list of ports are required for port-forward"));
    };
    if ports.is_empty() {
        return Err(cli.usage("TYPE/NAME and list of ports are required for port-forward"));
    }
    let pod = pod(cli, word).await?;
    let service = match word.split_once('/') {
        Some(("svc" | "service" | "services", name)) => {
            let path = format!("/api/v1/namespaces/{}/services/{name}", pod.namespace);
            Some(cli.client().await?.get(&path).await?)
        }
        _ => None,
    };
    let mut pairs = Vec::new();
    for text in ports {
        pairs.push(pair(text, service.as_ref(), &pod.object)?);
    }
    if pod.object["status"]["phase"] != "Running" {
        let phase = pod.object["status"]["phase"].text();
        let words = format!("unable to forward port because pod is not running. Current status={phase}");
        return Err(Failure::plain(words));
    }
    let addresses = addresses(cli)?;
    let mut open = Vec::new();
    for (local, remote) in &pairs {
        listen(cli, &addresses, (*local, *remote), &mut open).await;
    }
    if open.is_empty() {
        let pairs: Vec<String> = pairs.iter().map(|(local, remote)| format!("{{{local} {remote}}}")).collect();
        return Err(Failure::plain(format!("unable to listen on any of the requested ports: [{}]", pairs.join(" "))));
    }
    if cli.process.stdout_is_terminal() {
        cli.process.notice(
            "Your browser cannot reach a forwarded port of the simulated machine: in another terminal, use curl URL, or \
             xdg-open URL for a preview.",
        );
    }
    loop {
        let (index, (id, request)) = next_request(&mut open).await;
        // The other ports come first next time.
        open.rotate_left(index + 1);
        let Some(Forwarding { local, remote, port }) = open.last_mut() else { return Ok(()) };

        cli.process.print(format!("Handling connection for {local}\n")).await;
        carry(cli, &pod, (*local, *remote), (id, &request), &mut **port).await?;
    }
}

/// An open port at one address.
struct Forwarding {
    local: u16,
    remote: u16,
    port: Box<dyn Port>,
}

/// An address of `--address`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Address {
    ip: IpAddr,
    /// Whether it comes from `localhost`, of whose two addresses one is enough.
    is_optional: bool,
}

/// Waits for a request at any port, and returns it with the index of that port.
async fn next_request(open: &mut [Forwarding]) -> (usize, (u64, HttpRequest)) {
    poll_fn(|context| {
        for (index, forwarding) in open.iter_mut().enumerate() {
            if let Poll::Ready(request) = forwarding.port.next().as_mut().poll(context) {
                return Poll::Ready((index, request));
            }
        }
        Poll::Pending
    })
    .await
}

/// Opens a port at all addresses, or prints why that fails (client-go: `tools/portforward`, `listenOnPort`).
async fn listen(cli: &Cli, addresses: &[Address], (mut local, remote): (u16, u16), open: &mut Vec<Forwarding>) {
    let mut opened = Vec::new();
    let mut errors = Vec::new();
    let mut lacks_required = false;
    let mut has_localhost = false;

    for address in addresses {
        match super::proxy::bind(cli, address.ip, local, FREE) {
            Ok((number, port)) => {
                local = number;
                has_localhost |= address.is_optional;
                opened.push(Forwarding { local, remote, port });
                cli.process
                    .print(format!("Forwarding from {} -> {remote}\n", SocketAddr::new(address.ip, local)))
                    .await;
            }
            Err(error) => {
                let network = if address.ip.is_ipv4() { "tcp4" } else { "tcp6" };
                let place = SocketAddr::new(address.ip, local);
                errors.push(format!("unable to create listener: Error listen {network} {place}: {error}"));
                lacks_required |= !address.is_optional;
            }
        }
    }

    if lacks_required || !has_localhost && addresses.iter().any(|address| address.is_optional) {
        let errors = errors.join(" ");
        cli.eprintln(format_args!(
            "Unable to listen on port {local}: Listeners failed to create with the following errors: [{errors}]"
        ));
    } else {
        open.extend(opened);
    }
}

/// The addresses in `--address`, each once.
fn addresses(cli: &Cli) -> Result<Vec<Address>, Failure> {
    const LOCALHOST: [IpAddr; 2] = [IpAddr::V4(Ipv4Addr::LOCALHOST), IpAddr::V6(Ipv6Addr::LOCALHOST)];

    let mut all = Vec::new();
    for text in cli.flags.list("address") {
        match text.parse() {
            _ if text == "localhost" => all.extend(LOCALHOST.map(|ip| Address { ip, is_optional: true })),
            Ok(ip) => all.push(Address { ip, is_optional: false }),
            Err(_) => return Err(Failure::plain(format!("{text} is not a valid IP"))),
        }
    }

    all.sort_unstable();
    all.dedup_by_key(|address| address.ip);
    Ok(all)
}

/// The number of a port with this name in a list.
fn named(ports: &[&Value], name: &str, field: &str) -> Option<u16> {
    let found = ports.iter().find(|port| port["name"] == name)?;
    found[field].as_u64().and_then(|port| u16::try_from(port).ok())
}

/// The local and remote port of `8080:80`, `80`, `:80` or `8080:http`. For a Service, the remote port is that of its pods.
fn pair(text: &str, service: Option<&Value>, pod: &Value) -> Result<(u16, u16), Failure> {
    let (local, remote) = text.split_once(':').unwrap_or((text, text));
    if remote.is_empty() && service.is_none() {
        return Err(Failure::plain("remote port cannot be empty"));
    }
    let asked: u16 = match remote.parse::<u64>() {
        Ok(number) => {
            // If there is only one port, upstream checks it as the local one first.
            let side = if local == remote { "local" } else { "remote" };
            u16::try_from(number).map_err(|_| wrong(side, remote))?
        }
        Err(_) => {
            let containers = pod["spec"]["containers"].items().iter();
            let (kind, object, ports, field) = match service {
                Some(service) => ("Service", service, service["spec"]["ports"].as_array(), "port"),
                None => ("Pod", pod, None, "containerPort"),
            };
            let own = containers.flat_map(|one| one["ports"].items());
            let ports: Vec<&Value> = ports.map_or_else(|| own.collect(), |ports| ports.iter().collect());
            let name = object["metadata"]["name"].text();
            let missing = || Failure::plain(format!("{kind} '{name}' does not have a named port '{remote}'"));
            named(&ports, remote, field).ok_or_else(missing)?
        }
    };
    let local = match local {
        "" => 0,
        _ if local == remote => asked,
        _ => local.parse().map_err(|_| wrong("local", local))?,
    };
    let Some(service) = service else {
        return if asked == 0 { Err(Failure::plain("remote port must be > 0")) } else { Ok((local, asked)) };
    };
    let ports = service["spec"]["ports"].as_array();
    let Some(port) = ports.into_iter().flatten().find(|port| port["port"] == asked) else {
        let name = service["metadata"]["name"].text();
        return Err(Failure::plain(format!("Service {name} does not have a service port {asked}")));
    };
    let remote = match &port["targetPort"] {
        Value::String(name) => {
            let containers = pod["spec"]["containers"].items().iter();
            let mut ports = containers.flat_map(|container| container["ports"].items());
            ports.find(|port| port["name"] == name.as_str()).and_then(|port| port["containerPort"].as_u64())
        }
        number => number.as_u64(),
    };
    Ok((local, remote.and_then(|port| u16::try_from(port).ok()).unwrap_or(asked)))
}

fn wrong(side: &str, port: &str) -> Failure {
    let why = match port.bytes().all(|byte| byte.is_ascii_digit()) {
        true => "value out of range",
        false => "invalid syntax",
    };
    let quoted = go_compat::quote(port);
    Failure::plain(format!("error parsing {side} port '{port}': strconv.ParseUint: parsing {quoted}: {why}"))
}

/// Forwards a request and its response.
async fn carry(
    cli: &Cli,
    pod: &Info,
    (local, remote): (u16, u16),
    (id, request): (u64, &HttpRequest),
    port: &mut dyn Port,
) -> Result<(), Failure> {
    let mut bytes = format!("{} {} HTTP/1.1\r\n", request.method, request.target);
    request.headers.iter().for_each(|(name, value)| bytes.push_str(&format!("{name}: {value}\r\n")));
    bytes.push_str("\r\n");
    bytes.push_str(&String::from_utf8_lossy(&request.body));
    let path = format!("{}/portforward?{}", pod.path(), query(&[("ports", &remote.to_string())]));
    let client = cli.client().await?;
    let answer = client.open("POST", &path, "*/*", Body::Patch("application/octet-stream", bytes)).await;
    let mut answer = match answer {
        Ok(answer) if answer.head.status < 400 => answer,
        other => {
            port.answer(id, None);
            let why = match other {
                Ok(mut answer) => {
                    let body = answer.body().await;
                    refusal(answer.head.status, &body)
                }
                Err(failure) => failure,
            };
            lost(cli, local, remote, why.text());
            return Err(Failure::plain("lost connection to pod"));
        }
    };
    while let Some(frame) = answer.next().await {
        match frame.split_first() {
            Some((1, text)) => port.answer(id, Some(response(text))),
            Some((3, status)) => {
                let status: Value = json::from_slice(status).unwrap_or_default();
                port.answer(id, None);
                if status["status"] == "Success" {
                    return Ok(());
                }
                let why = status["details"]["causes"][0]["message"].text();
                let name = pod.object["metadata"]["uid"].text();
                lost(cli, local, remote, format!("error forwarding port {remote} to pod {name}, uid : {why}"));
                return Err(Failure::plain("lost connection to pod"));
            }
            _ => {}
        }
    }
    port.answer(id, None);
    Err(Failure::plain("lost connection to pod"))
}

fn lost(cli: &Cli, local: u16, remote: u16, why: String) {
    let why = format!("an error occurred forwarding {local} -> {remote}: {why}");
    cli.eprintln(format_args!(
        "{} portforward.go:404] \"Unhandled Error\" err={}",
        cli.klog('E'),
        go_compat::quote(&why)
    ));
}

/// Parses an HTTP response.
fn response(bytes: &[u8]) -> HttpResponse {
    let text = String::from_utf8_lossy(bytes);
    let (head, body) = text.split_once("\r\n\r\n").unwrap_or((&text, ""));
    let mut lines = head.split("\r\n");
    let status = lines.next().and_then(|line| line.split(' ').nth(1)).and_then(|code| code.parse().ok());
    let mut response = HttpResponse::new(status.unwrap_or(0), "", body);
    let header = |line: &str| line.split_once(": ").map(|(name, value)| (name.to_owned(), value.to_owned()));
    response.headers = lines.filter_map(header).collect();
    response
}
