//! `etcd gateway` and `etcd grpc-proxy`: local ports that forward to members (etcd: server/etcdmain/gateway.go,
//! grpc_proxy.go). The proxy forwards requests unchanged: it neither caches nor combines watches.

use std::rc::Rc;

use etcd::rpc::Member;
use etcd::server::Fields;
use shell::Process;

use super::report::Report;
use crate::client::address;
use program::transport::{Forward, Tls, Transport};

const USAGE: &str = "Usage:\n  etcd gateway start --endpoints=ADDRESS,… [--listen-addr=127.0.0.1:23790]\n  etcd grpc-proxy start \
                     --endpoints=ADDRESS,… [--listen-addr=127.0.0.1:23790] [--advertise-client-url=ADDRESS] [--cacert=FILE \
                     --cert=FILE --key=FILE]\n";

/// Runs the gateway or proxy until a signal ends it.
pub async fn run(process: &Process, transport: &Rc<dyn Transport>) -> i32 {
    let words = process.args.get(2..).unwrap_or_default();
    if words.is_empty() || words.iter().any(|word| matches!(word.as_str(), "-h" | "--help")) {
        process.print(USAGE).await;
        return 0;
    }
    match start(process, transport).await {
        Ok(never) => never,
        Err(why) => {
            process.eprint(format!("Error: {why}\n{USAGE}"));
            super::code::FAILED
        }
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).trim().to_owned()
}

async fn start(process: &Process, transport: &Rc<dyn Transport>) -> Result<i32, String> {
    let words = process.args.get(1..).unwrap_or_default();
    let is_proxy = words.first().is_some_and(|word| word == "grpc-proxy");
    let mut values = sorted::SortedMap::new();
    let mut rest = words.iter().skip(2);
    if words.get(1).is_none_or(|word| word != "start") {
        return Err("the subcommand is start".into());
    }
    while let Some(word) = rest.next() {
        let name = word.trim_start_matches('-');
        let (name, value) = match name.split_once('=') {
            Some((name, value)) => (name, value.to_owned()),
            None => (name, rest.next().cloned().unwrap_or_default()),
        };
        if !["advertise-client-url", "cacert", "cert", "endpoints", "key", "listen-addr"].contains(&name) {
            shell::options::skipped(process, word);
        }
        values.insert(name.to_owned(), value);
    }
    let value = |name: &str| values.get(name).map(String::as_str).filter(|value| !value.is_empty());
    let file = |name: &str| match value(name) {
        Some(path) => {
            let content = process.fs().read(&process.path(path));
            content.map(|content| Some(content.to_vec())).map_err(|error| crate::log::file_error("open", path, error))
        }
        None => Ok(None),
    };
    let tls = match (file("cacert")?, file("cert")?.zip(file("key")?)) {
        (None, None) => None,
        (ca, identity) => Some(Tls { ca, identity, ..Tls::default() }),
    };
    let endpoints: Vec<String> = value("endpoints").unwrap_or("127.0.0.1:2379").split(',').map(str::to_owned).collect();
    let to = endpoints.iter().map(|endpoint| address(endpoint, tls.clone())).collect::<Result<_, _>>()?;
    let listen = value("listen-addr").unwrap_or("127.0.0.1:23790");
    let port = address(listen, None)?.port;
    // A proxy lists itself as the only member.
    let member = is_proxy.then(|| Member {
        name: process.fs().read("/etc/hostname").map_or_else(|_| String::new(), |name| text(&name)),
        client_urls: vec![value("advertise-client-url").unwrap_or("127.0.0.1:23790").to_owned()],
        ..Member::default()
    });
    let open = transport.forward(port, Forward { to, member });
    let _open = open.ok_or_else(|| format!("listen tcp {listen}: bind: address already in use"))?;
    let report = Report::new(process, "info", "");
    let fields = Fields::default();
    if is_proxy {
        let fields = fields.text("address", listen);
        report.info("etcdmain/grpc_proxy.go:461", "listening for gRPC proxy client requests", fields).await;
    } else {
        let fields = fields.texts("endpoints", &endpoints);
        report.info("tcpproxy/userspace.go:90", "ready to proxy client requests", fields).await;
    }
    std::future::pending().await
}
