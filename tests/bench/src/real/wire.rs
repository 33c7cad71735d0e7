//! The few messages of etcd's API that the loads need, encoded in protobuf (etcd: api/etcdserverpb/rpc.proto).

use protowire::{read, write};

/// Encodes a field that contains bytes or a message.
fn field(number: u64, bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    write::delimited(number, bytes, &mut out);
    out
}

/// `PutRequest`.
pub fn put(key: &[u8], value: &[u8]) -> Vec<u8> {
    [field(1, key), field(2, value)].concat()
}

/// `RangeRequest`, linearizable.
pub fn range(key: &[u8], end: &[u8]) -> Vec<u8> {
    [field(1, key), field(2, end)].concat()
}

/// `WatchRequest` with a `WatchCreateRequest` in it.
pub fn watch(key: &[u8]) -> Vec<u8> {
    field(1, &field(1, key))
}

/// The number of keys in a `RangeResponse`.
pub fn count_kvs(message: &[u8]) -> u64 {
    count(message, 2)
}

/// The number of events in a `WatchResponse`.
pub fn count_events(message: &[u8]) -> u64 {
    count(message, 11)
}

/// How often a field occurs in a message. Stops at invalid data.
fn count(message: &[u8], wanted: u64) -> u64 {
    read::fields(message).flatten().filter(|(number, _)| *number == wanted).count() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_fields_are_counted_and_others_passed_over() {
        let value = [b'x'; 300];
        let kv = put(b"key", &value);
        let message = [field(1, b"header"), field(2, &kv), vec![3 << 3, 1], field(2, &kv)].concat();
        assert_eq!(count_kvs(&message), 2);
        assert_eq!(count_events(&message), 0);
        assert_eq!(count_kvs(&message[..message.len() - 1]), 1, "a message cut short");
    }
}
