//! The events of a watcher. etcdctl prints the client library's struct instead of the message, so the names in JSON
//! differ.

use etcd::rpc::{EventType, WatchResponse};
use protowire::ToWire;

use super::json::{Object, array};
use super::json_messages::ToJson;
use super::kv::{fields_kv, simple_kv};
use super::{Printable, Style, header_fields, line};
use crate::invocation::Exit;

/// One message of a watch.
pub struct WatchShown<'a>(pub &'a WatchResponse);

fn type_name(kind: EventType) -> &'static str {
    match kind {
        EventType::Put => "PUT",
        EventType::Delete => "DELETE",
    }
}

impl Printable for WatchShown<'_> {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        for event in &self.0.events {
            line(out, type_name(event.r#type));
            event.prev_kv.iter().for_each(|kv| simple_kv(style, kv, out));
            simple_kv(style, &event.kv, out);
        }
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.0.header, out);
        for event in &self.0.events {
            line(out, format!("\"Type\" : {}", type_name(event.r#type)));
            event.prev_kv.iter().for_each(|kv| fields_kv(style, "Prev", kv, out));
            fields_kv(style, "", &event.kv, out);
        }
        Some(())
    }

    fn json(&self, _: Style) -> Option<String> {
        let r = self.0;
        // If a watcher fails in the client, there is no list of events.
        let none = r.canceled && r.compact_revision == 0;
        let events = if none { "null".to_owned() } else { array(r.events.iter().map(|e| e.object().finish())) };
        let object = Object::new()
            .raw("Header", r.header.object().finish())
            .raw("Events", events)
            .raw("CompactRevision", r.compact_revision)
            .raw("Canceled", r.canceled)
            .raw("Created", r.created);
        Some(object.finish())
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        Some(Ok(self.0.encode()))
    }
}
