//! Responses of the key-value service.

use etcd::rpc::{DeleteRangeResponse, KeyValue, PutResponse, RangeResponse, ResponseOp, TxnResponse};

use super::{Printable, Style, header_fields, line, message_formats};

/// Prints a key and its value on separate lines.
pub fn simple_kv(style: Style, kv: &KeyValue, out: &mut Vec<u8>) {
    if !style.value_only {
        simple_bytes(style, &kv.key, out);
    }
    simple_bytes(style, &kv.value, out);
}

fn simple_bytes(style: Style, bytes: &[u8], out: &mut Vec<u8>) {
    match style.hex {
        true => line(out, bytes.iter().map(|b| format!("\\x{b:02x}")).collect::<String>()),
        false => line(out, bytes),
    }
}

pub fn fields_kv(style: Style, prefix: &str, kv: &KeyValue, out: &mut Vec<u8>) {
    line(out, format!("\"{prefix}Key\" : {}", go_compat::quote_bytes(&kv.key)));
    line(out, format!("\"{prefix}CreateRevision\" : {}", kv.create_revision));
    line(out, format!("\"{prefix}ModRevision\" : {}", kv.mod_revision));
    line(out, format!("\"{prefix}Version\" : {}", kv.version));
    line(out, format!("\"{prefix}Value\" : {}", go_compat::quote_bytes(&kv.value)));
    line(out, format!("\"{prefix}Lease\" : {}", style.lease(kv.lease)));
}

impl Printable for RangeResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        self.kvs.iter().for_each(|kv| simple_kv(style, kv, out));
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.header, out);
        self.kvs.iter().for_each(|kv| fields_kv(style, "", kv, out));
        line(out, format!("\"More\" : {}", self.more));
        line(out, format!("\"Count\" : {}", self.count));
        Some(())
    }

    message_formats!();
}

impl Printable for PutResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        line(out, "OK");
        self.prev_kv.iter().for_each(|kv| simple_kv(style, kv, out));
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.header, out);
        self.prev_kv.iter().for_each(|kv| fields_kv(style, "Prev", kv, out));
        Some(())
    }

    message_formats!();
}

impl Printable for DeleteRangeResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        line(out, self.deleted.to_string());
        self.prev_kvs.iter().for_each(|kv| simple_kv(style, kv, out));
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.header, out);
        line(out, format!("\"Deleted\" : {}", self.deleted));
        self.prev_kvs.iter().for_each(|kv| fields_kv(style, "Prev", kv, out));
        Some(())
    }

    message_formats!();
}

impl Printable for TxnResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        line(out, if self.succeeded { "SUCCESS" } else { "FAILURE" });
        for response in &self.responses {
            line(out, "");
            match response {
                ResponseOp::Range(r) => r.simple(style, out),
                ResponseOp::Put(r) => r.simple(style, out),
                ResponseOp::DeleteRange(r) => r.simple(style, out),
                ResponseOp::Txn(r) => r.simple(style, out),
            }
        }
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.header, out);
        line(out, format!("\"Succeeded\" : {}", self.succeeded));
        self.responses.iter().try_for_each(|response| match response {
            ResponseOp::Range(r) => r.fields(style, out),
            ResponseOp::Put(r) => r.fields(style, out),
            ResponseOp::DeleteRange(r) => r.fields(style, out),
            ResponseOp::Txn(r) => r.fields(style, out),
        })
    }

    message_formats!();
}
