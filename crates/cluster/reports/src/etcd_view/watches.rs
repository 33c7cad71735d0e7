//! The open watches.

use etcd::store::KeyRange;
use protocol::WatchView;
use protocol::store::Span;
use world::cluster::Cluster;

/// The most watches that are shown.
const WATCHES_MAX: usize = 64;

/// The open watches of all members, in order.
pub(super) fn open(cluster: &Cluster) -> Vec<WatchView> {
    let mut open = Vec::new();
    for member in cluster.members() {
        let Some(server) = cluster.server(member.node) else { continue };
        let room = WATCHES_MAX.saturating_sub(open.len());
        open.extend(server.watches().take(room).map(|watch| WatchView {
            client: cluster.name_of(watch.client).into(),
            member: member.name.clone(),
            keys: words(watch.range),
            events: watch.events,
        }));
    }
    open
}

/// Describes a range of keys: a key, a prefix with an ellipsis, or a start and an end.
fn words(range: &KeyRange) -> String {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    match world::records::calls::values::span_of(range) {
        Span::Key(key) => text(&key),
        Span::Prefix(prefix) if prefix.is_empty() => "every key".into(),
        Span::Prefix(prefix) => format!("{}…", text(&prefix)),
        Span::From(start) => format!("from {} on", text(&start)),
        Span::Between(start, end) => format!("from {} to before {}", text(&start), text(&end)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd::Bytes;

    fn check(start: &str, end: &[u8], expected: &str) {
        assert_eq!(words(&KeyRange::new(&Bytes::from(start), &Bytes::from(end))), expected);
    }

    #[test]
    fn key_ranges_are_described_in_words() {
        check("greeting", b"", "greeting");
        check("/registry/pods/", b"/registry/pods0", "/registry/pods/…");
        check("a", b"c", "from a to before c");
        check("", b"\0", "every key");
        check("\0", b"\0", "every key");
        check("m", b"\0", "from m on");
    }
}
