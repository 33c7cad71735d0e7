//! `bmuschko/web-app`, which shows whether it can connect to its database.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, TERMINATION};
use crate::net::PodNet;
use container_api::{PacketAnswer, PacketRequest, Reply};
use net::HttpResponse;
use shell::{Process, race};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("web-app", |process, net| Box::pin(run(process, net, &WEB_APP)))], ..PLAIN };

/// An application: the environment variables for host, user, password and database with their defaults, the port, and
/// the response to a path after a connection attempt.
pub(super) struct Application {
    pub(super) settings: [(&'static str, &'static str); 4],
    pub(super) port: u16,
    pub(super) answer: fn(&str, Result<(), String>) -> HttpResponse,
}

const WEB_APP: Application = Application {
    settings: [("DB_HOST", "localhost"), ("DB_USER", ""), ("DB_PASSWORD", ""), ("", "")],
    port: 3000,
    answer: |_, database| match database {
        Ok(()) => HttpResponse::new(200, "text/plain", "Successfully connected to database!"),
        Err(why) => HttpResponse::new(500, "text/plain", format!("Failed to connect to database: {why}")),
    },
};

/// Runs an application until a signal ends it.
pub(super) async fn run(process: Process, net: PodNet, application: &'static Application) -> i32 {
    let _listening = net.listen(vec![application.port]);
    process.print(format!("Server running at http://0.0.0.0:{}/\n", application.port)).await;
    let serving = async {
        loop {
            let (flow, request) = net.next_request(application.port).await;
            let database = test_connection(&process, &net, application).await;
            if let Err(why) = &database {
                process.eprint(format!("Error: {why}\n"));
            }
            let path = request.target.split('?').next().unwrap_or_default();
            net.respond(flow, (application.answer)(path, database));
        }
    };
    race(process.catch(TERMINATION), serving).await;
    0
}

/// Tests the connection to the database.
async fn test_connection(process: &Process, net: &PodNet, application: &Application) -> Result<(), String> {
    let [host, user, password, database] =
        application.settings.map(|(name, otherwise)| process.var(name).unwrap_or(otherwise).to_owned());
    let (host, port) = host.split_once(':').map_or((host.as_str(), "3306"), |(host, port)| (host, port));
    let port = port.parse().unwrap_or(3306);
    let address = net.address_of(host).await.ok_or_else(|| format!("getaddrinfo ENOTFOUND {host}"))?;
    let words = vec![user, password, database, "select 1".to_owned()];
    match net.send_request(&address, port, PacketRequest::Command(words)).await {
        Some(PacketAnswer::Reply(Reply::Error(why))) => {
            let name = if why.starts_with("1045") { "ER_ACCESS_DENIED_ERROR" } else { "ER_BAD_DB_ERROR" };
            Err(format!("{name}: {}", why.split_once(": ").map_or(why.as_str(), |(_, words)| words)))
        }
        Some(PacketAnswer::Reply(_)) => Ok(()),
        Some(_) => Err(format!("connect ECONNREFUSED {address}:{port}")),
        None => Err("connect ETIMEDOUT".to_owned()),
    }
}
