//! A port that refuses connections to its node's address, because it is only open on the loopback interface.

use crate::case::Case;
use crate::fields::node_ip;
use crate::verdict::{Fault, Verdict};
use machine_api::node::{Request, Response};
use machine_api::tips::{ConnectionCause, TypedLine};

/// A program that listens on a port at 127.0.0.1, and nowhere else.
pub struct OnlyLoopback {
    pub node: String,
    pub program: String,
    pub port: u16,
}

/// Explains that a port of the node with this address or name is such a port, and returns whether it is.
pub fn explain(case: &mut Case, host: &str, port: u16) -> bool {
    let Some(node) = case.select("Node", "", &|node| node_ip(node) == host || node.name() == host).pop() else {
        return false;
    };
    let Some(Response::Sockets(mut sockets)) = case.ask(node.name(), &Request::Sockets) else { return false };
    sockets.retain(|socket| socket.port == port && socket.peer.is_none());

    let is_local = sockets.iter().all(|socket| socket.address.starts_with("127."));
    let Some(socket) = sockets.pop().filter(|_| is_local) else { return false };
    case.add(OnlyLoopback { node: node.name().to_owned(), program: socket.program, port });
    true
}

/// The same for the connection that your last failed line did not get.
pub fn of_line(case: &mut Case, line: &TypedLine) -> Fault {
    let failed = case.scene.last_failure().filter(|failed| failed.line.id == line.id)?;
    let connection = failed.connection.filter(|connection| connection.cause == ConnectionCause::Refused)?;
    explain(case, &connection.host, connection.port).then(|| Verdict::CommandFailed(line.text.clone()))
}
