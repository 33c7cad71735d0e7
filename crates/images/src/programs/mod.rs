//! Programs that only exist in images.

mod api;
mod component;
mod events;
mod gateway;
mod iptables;
mod mysql;
mod operator;
mod pi;
mod redis;
mod server;
mod shop;
mod stress;

use crate::net::PodNet;
use container_api::Spec;
use program::transport::LocalBoxFuture;
use shell::{Os, Process, Program};
use std::rc::Rc;

pub use mysql::perform as perform_sql;
pub use redis::{Store, encode_reply};

type Run = fn(Process, PodNet) -> LocalBoxFuture<'static, i32>;

/// The programs with their own behaviour. All other programs of images are servers that wait for requests.
const KNOWN: [(&str, Run); 23] = [
    ("envoy-gateway", |process, net| Box::pin(gateway::run(process, net))),
    ("event-simulator", |process, _| Box::pin(events::run(process))),
    ("gateway", |process, net| Box::pin(gateway::run(process, net))),
    ("iptables", |process, net| Box::pin(iptables::list(process, net))),
    ("iptables-save", |process, net| Box::pin(iptables::save(process, net))),
    ("kube-apiserver", |process, net| Box::pin(component::run(process, net))),
    ("kube-controller-manager", |process, net| Box::pin(component::run(process, net))),
    ("kube-proxy", |process, net| Box::pin(component::run(process, net))),
    ("kube-scheduler", |process, net| Box::pin(component::run(process, net))),
    ("mariadb", |process, net| Box::pin(mysql::client(process, net))),
    ("mariadb-admin", |process, net| Box::pin(mysql::admin(process, net))),
    ("mariadbd", |process, net| Box::pin(mysql::server(process, net))),
    ("mysql", |process, net| Box::pin(mysql::client(process, net))),
    ("mysqladmin", |process, net| Box::pin(mysql::admin(process, net))),
    ("mysqld", |process, net| Box::pin(mysql::server(process, net))),
    ("nginx", |process, net| Box::pin(server::nginx(process, net))),
    ("operator", |process, net| Box::pin(operator::run(process, net))),
    ("perl", |process, _| Box::pin(pi::run(process))),
    ("redis-cli", |process, net| Box::pin(redis::cli(process, net))),
    ("web-app", |process, net| Box::pin(shop::run(process, net, &shop::SHOP))),
    ("stress", |process, _| Box::pin(stress::run(process))),
    ("stress-ng", |process, _| Box::pin(stress::run(process))),
    ("wordpress", |process, net| Box::pin(shop::run(process, net, &shop::WORDPRESS))),
];

struct Own {
    run: Run,
    net: PodNet,
}

impl Program for Own {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        (self.run)(process, self.net.clone())
    }
}

/// The program for containers with this network.
fn own(name: &str, net: &PodNet) -> Rc<Own> {
    let known = KNOWN.iter().find(|(known, _)| *known == name);
    let run = known.map_or((|process, net| Box::pin(server::run(process, net))) as Run, |(_, run)| *run);
    Rc::new(Own { run, net: net.clone() })
}

/// Installs the missing programs of an image. Returns their names.
pub fn install(os: &Os, spec: &Spec, net: &PodNet) -> Vec<&'static str> {
    let files = os.files();
    let all = container_api::find(&spec.image).tools.split_ascii_whitespace();
    let names: Vec<&str> = all.filter(|name| !files.exists(&format!("/usr/bin/{name}"))).collect();
    for name in &names {
        // The disk of a new container has enough space for a few programs.
        let _ = os.install(name, own(name, net));
    }
    names
}

/// Connects these programs to the network of a container's copy.
pub fn connect(os: &Os, names: &[&'static str], net: &PodNet) {
    names.iter().for_each(|name| os.register(name, own(name, net)));
}
