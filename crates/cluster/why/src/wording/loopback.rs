//! A port on the loopback interface.

use super::show;
use super::words::on_node;
use crate::case::Link;
use crate::loopback::OnlyLoopback;
use protocol::Step;

impl Link for OnlyLoopback {
    fn step(&self) -> Step {
        let Self { node, program, port } = self;
        let setting = match program.as_str() {
            "kubelet" => " Its setting healthzBindAddress chooses that address.",
            "kube-proxy" => " Its setting metricsBindAddress chooses that address.",
            program if program.starts_with("kube-") => " Its flag --bind-address chooses that address.",
            _ => "",
        };
        let text = format!(
            "On {node}, {program} listens on port {port} only at 127.0.0.1, so it is only reached from that node, as \
             localhost.{setting}"
        );
        show(text, on_node(node, "ss -ltnp"))
    }
}
