//! `ping`, and checks whether a port is open.

use std::rc::Rc;

use calendar::micros::SECOND;
use shell::{Either, Process, race};

use super::hosts::address_of;
use super::ip::{Network, Way};
use program::Environment;
use program::resolver::{Found, resolve};
use program::transport::{CallError, Endpoint};
use shell::options::Spec;
use shell::read_options;

const OPTIONS: Spec = Spec::new("-c COUNT, -i SECONDS, -W SECONDS")
    .inert("-4, -n, -v")
    .unsupported("-w SECONDS, -s SIZE, -I INTERFACE, -q, -t TTL, -6, -M HINT, -D, -O, -f, -b");

/// This service is not in use any more, so a reachable machine refuses the connection.
const ECHO: u16 = 7;

/// The result of a connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reached {
    Open,
    Refused,
    /// There was no response.
    Silence,
}

/// Tries to connect within a number of microseconds.
pub async fn connect(process: &Process, found: &Rc<Environment>, host: &str, port: u16, patience: u64) -> Reached {
    let to = Endpoint { host: host.to_owned(), port, tls: None };
    match race(found.transport.dial(process.command_id(), &to), process.sleep(patience)).await {
        Either::First(Err(CallError::Refused | CallError::NoSuchHost(_))) => Reached::Refused,
        // The port is open, regardless of its protocol.
        Either::First(_) => Reached::Open,
        Either::Second(()) => Reached::Silence,
    }
}

/// `ping`
pub async fn run(process: &Process, found: &Rc<Environment>) -> i32 {
    let options = read_options!(process, OPTIONS, 2);
    let Some(host) = options.operands.last() else {
        process.eprint("ping: usage error: Destination address required\n");
        return 1;
    };
    // A machine without a cluster has no node either.
    let is_in_pod = process.var("KUBERNETES_SERVICE_HOST").is_some();
    let is_container = is_in_pod && found.node.is_none() && found.host.is_none();
    let mut address = address_of(process, host);
    if address.is_none()
        && is_container
        && let Found::Addresses(_, all) = resolve(&process.fs(), &*found.transport, host).await
    {
        address = all.first().and_then(|first| first.parse().ok());
    }
    let Some(address) = address else {
        program::web::unknown_name(process, host);
        process.eprint(format!("ping: {host}: Name or service not known\n"));
        return 2;
    };
    let count = options.number("-c").unwrap_or(u64::MAX);
    let seconds =
        |name: &str| options.value(name).and_then(|value| value.parse::<f64>().ok()).map(|value| (value * 1e6) as u64);
    let (pause, patience) = (seconds("-i").unwrap_or(SECOND), seconds("-W").unwrap_or(SECOND));
    let way = Network::of(process, found).await.way(process, &process.network(), &address.to_string());
    if way == Way::NoRoute {
        process.eprint("ping: connect: Network is unreachable\n");
        return 2;
    }
    process.stdout.put(format!("PING {host} ({address}) 56(84) bytes of data.\n"));
    let (mut sent, mut times) = (0, Vec::new());
    let began = process.now();
    let interrupt = process.catch_interrupt();
    let rounds = async {
        while sent < count {
            let asked = process.now();
            sent += 1;
            let reached = match way {
                Way::Here => Reached::Open,
                _ if is_container => {
                    let to = Endpoint { host: address.to_string(), port: ECHO, tls: None };
                    match race(found.transport.dial(process.command_id(), &to), process.sleep(patience)).await {
                        Either::First(Ok(()) | Err(CallError::Refused)) => Reached::Open,
                        _ => Reached::Silence,
                    }
                }
                // Outside of a cluster, there are no other machines.
                Way::Outside if found.node.is_some() => {
                    connect(process, found, &address.to_string(), ECHO, patience).await
                }
                _ => Reached::Silence,
            };
            if reached == Reached::Silence {
                program::web::unanswered(process, &address.to_string());
            } else {
                let time = (process.now() - asked).max(40) as f64 / 1_000.0;
                times.push(time);
                let line = format!("64 bytes from {address}: icmp_seq={sent} ttl=64 time={time:.3} ms\n");
                process.stdout.put(line);
            }
            if sent < count {
                process.sleep(pause.saturating_sub(process.now() - asked)).await;
            }
        }
    };
    race(rounds, interrupt).await;
    let received = times.len() as u64;
    let lost = (sent - received) * 100 / sent.max(1);
    let took = (process.now() - began) / 1_000;
    process.stdout.put(format!(
        "\n--- {host} ping statistics ---\n{sent} packets transmitted, {received} received, {lost}% packet loss, time {took}ms\n"
    ));
    if !times.is_empty() {
        let (least, most) =
            times.iter().fold((f64::MAX, 0.0_f64), |(least, most), time| (least.min(*time), most.max(*time)));
        let mean = times.iter().sum::<f64>() / times.len() as f64;
        let deviation =
            (times.iter().map(|time| (time - mean) * (time - mean)).sum::<f64>() / times.len() as f64).sqrt();
        process.stdout.put(format!("rtt min/avg/max/mdev = {least:.3}/{mean:.3}/{most:.3}/{deviation:.3} ms\n"));
    }
    i32::from(times.is_empty())
}
