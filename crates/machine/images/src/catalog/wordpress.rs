//! WordPress, as far as it shows whether it can connect to its database.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, TERMINATION};
use crate::net::PodNet;
use container_api::{PacketAnswer, PacketRequest, Reply};
use net::HttpResponse;
use shell::{Process, race};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("wordpress", |process, net| Box::pin(run(process, net)))], ..PLAIN };

const PORT: u16 = 80;
/// The variables for host, user, password and database, with their defaults.
const SETTINGS: [(&str, &str); 4] = [
    ("WORDPRESS_DB_HOST", "mysql"),
    ("WORDPRESS_DB_USER", "example username"),
    ("WORDPRESS_DB_PASSWORD", "example password"),
    ("WORDPRESS_DB_NAME", "wordpress"),
];

fn answer(path: &str, has_database: bool) -> HttpResponse {
    let page = |status, title: &str| {
        let body = format!(
            "<!DOCTYPE html>\n<html lang=\"en-US\">\n<head><title>{title}</title></head>\n<body><h1>{title}</h1></body>\n</html>\n"
        );
        HttpResponse::new(status, "text/html; charset=utf-8", body)
    };
    match (has_database, path) {
        (false, _) => page(500, "Error establishing a database connection"),
        (true, "/wp-admin/install.php") => page(200, "WordPress &rsaquo; Installation"),
        (true, _) => HttpResponse::new(302, "text/html; charset=UTF-8", "").with("Location", "/wp-admin/install.php"),
    }
}

/// Runs until a signal ends it.
async fn run(process: Process, net: PodNet) -> i32 {
    let _listening = net.listen(vec![PORT]);
    process.print(format!("Server running at http://0.0.0.0:{PORT}/\n")).await;
    let serving = async {
        loop {
            let (flow, request) = net.next_request(PORT).await;
            let database = test_connection(&process, &net).await;
            if let Err(why) = &database {
                process.eprint(format!("Error: {why}\n"));
            }
            let path = request.target.split('?').next().unwrap_or_default();
            net.respond(flow, answer(path, database.is_ok()));
        }
    };
    race(process.catch(TERMINATION), serving).await;
    0
}

/// Tests the connection to the database.
async fn test_connection(process: &Process, net: &PodNet) -> Result<(), String> {
    let [host, user, password, database] =
        SETTINGS.map(|(name, otherwise)| process.var(name).unwrap_or(otherwise).to_owned());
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
