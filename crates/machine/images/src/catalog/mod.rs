//! The images with behavior, one in each module. The table in `container-api/src/table.rs` names the modules.

mod agnhost;
mod bootcamp;
mod busybox;
mod certgen;
mod control_plane;
mod curl;
mod echoserver;
mod etcd;
mod file_server;
mod gateway;
mod gateway_proxy;
mod greeting;
mod hello_app;
mod hello_go;
mod hpa_example;
mod http_echo;
mod httpd;
mod ingress_nginx;
mod kube_proxy;
mod local_path;
mod metallb;
mod mysql;
mod nginx;
mod node;
mod node_exporter;
mod perl;
mod plain;
mod podinfo;
mod postgres;
mod psql;
mod redis;
mod redis_cli;
mod redis_server;
mod registry;
mod serve_hostname;
mod stress;
mod tigera_operator;
mod ubuntu;
mod whoami;
mod wordpress;

use crate::behaviour::{Behaviour, Run};

/// The programs that described images can borrow. Under these names, other images still give a notice that they lack them.
pub(crate) const CLIENTS: [(&str, Run); 3] = [
    ("lent/mysql", |process, net| Box::pin(mysql::client::client(process, net))),
    ("lent/psql", |process, net| Box::pin(psql::run(process, net))),
    ("lent/redis-cli", |process, net| Box::pin(redis_cli::cli(process, net))),
];

/// What the other end of a connection to Redis needs of its protocol.
pub mod resp {
    pub use super::redis::encode_reply;
    pub use super::redis_cli::split;
    pub use super::redis_server::signed;
}

/// The behavior for each row of the table.
static BEHAVIOURS: &[&Behaviour] = &container_api::behaviours!();

/// The behavior of the image with this reference.
pub fn behaviour(image: &str) -> &'static Behaviour {
    container_api::find(image).row.map_or(&plain::BEHAVIOUR, |row| BEHAVIOURS[row])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_image_gets_the_behaviour_that_its_row_names() {
        let user = |image| behaviour(image).login.map(|login| login.name);
        let images =
            ["nginx:1.29", "valkey/valkey", "ubuntu", "ghcr.io/nginx/nginx-gateway-fabric/nginx", "example/mine"];
        assert_eq!(images.map(user), [Some("nginx"), Some("redis"), Some("ubuntu"), None, None]);
    }

    #[test]
    fn every_program_is_installed_by_a_row() {
        let of = |image: &container_api::Image| behaviour(image.name).programs.iter().map(|(name, _)| *name);
        for name in container_api::images().flat_map(|image| of(&image)) {
            let installs = |image: container_api::Image| image.has(name) && of(&image).any(|own| own == name);
            assert!(container_api::images().any(installs), "no row has the program {name}");
        }
    }
}
