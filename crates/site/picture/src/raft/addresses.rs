//! Where each member is said to be, beside where it listens.

use super::members::{Cluster, Seat};
use super::{Action, Node};
use crate::element::el;

/// A row for each member's clients, and one for each address at which its peers call it in vain.
pub(super) fn draw(cluster: &Cluster<'_>) -> Node {
    let column = |name: &str| el("th", "").with("scope", "col").text(name);
    let head = el("tr", "").kids(["Member", "advertises", "listens on"].map(column).into());

    el("table", "raft-addresses")
        .kid(el("caption", "").text("Addresses for clients"))
        .kid(el("thead", "").kid(head))
        .kid(el("tbody", "").kids(cluster.seats.iter().flat_map(rows).collect()))
}

fn rows(seat: &Seat<'_>) -> Vec<Node> {
    let wrong = seat.process.map_or(&[][..], |process| &process.raft.wrong_addresses);
    let mut rows = Vec::new();

    if wrong.iter().all(|address| address.is_for_peers) {
        let url = seat.row.client_urls.first().map_or("", String::as_str);
        let port = url.rsplit_once(':').filter(|_| seat.process.is_some_and(|process| process.runs()));
        rows.push(row(seat, "", url, port.map_or("", |(_, port)| port)));
    }
    for address in wrong {
        let side = if address.is_for_peers { " for peers" } else { "" };
        rows.push(row(seat, side, &address.url, &address.open_port.to_string()).with("class", "is-wrong"));
    }
    rows
}

fn row(seat: &Seat<'_>, side: &str, url: &str, open_port: &str) -> Node {
    let cell = |address: &str| match address.rsplit_once(':') {
        Some((host, port)) if !port.is_empty() => {
            el("td", "").kid(el("span", "").text(host)).kid(el("b", "").text(&format!(":{port}")))
        }
        _ => el("td", "").text("nothing"),
    };
    let address = url.split_once("://").map_or(url, |(_, address)| address);

    el("tr", "")
        .on_press(Action::of(seat))
        .kid(el("th", "").with("scope", "row").text(&format!("{}{side}", seat.name())))
        .kid(cell(address))
        .kid(cell(&format!(":{open_port}")))
}
