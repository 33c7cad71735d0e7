//! Encodes membership changes as entry data in etcd's own protobuf encoding (etcd: raft/raftpb/raft.proto), so that
//! entries have the same size as in etcd and a dump of the log reads the same.

use protowire::read::{self, Raw};
use protowire::write;

use super::{ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2};
use crate::{Bytes, Error, Result};

fn damaged(error: read::Error) -> Error {
    Error::Decode(match error {
        read::Error::Truncated => "membership change: the data ends too early",
        read::Error::Overflow => "membership change: a number has more than 64 bits",
        read::Error::IllegalTag => "membership change: a field has the number 0",
        read::Error::IllegalType(_) | read::Error::WrongType => "membership change: unknown wire type",
    })
}

fn change_type(number: u64) -> Result<ConfChangeType> {
    Ok(match number {
        0 => ConfChangeType::AddNode,
        1 => ConfChangeType::RemoveNode,
        2 => ConfChangeType::UpdateNode,
        3 => ConfChangeType::AddLearnerNode,
        _ => return Err(Error::Decode("membership change: unknown type of change")),
    })
}

fn transition(number: u64) -> Result<ConfChangeTransition> {
    Ok(match number {
        0 => ConfChangeTransition::Auto,
        1 => ConfChangeTransition::JointImplicit,
        2 => ConfChangeTransition::JointExplicit,
        _ => return Err(Error::Decode("membership change: unknown transition")),
    })
}

impl ConfChange {
    /// Encodes the change as entry data.
    pub fn encode(&self) -> Bytes {
        let mut out = Vec::new();
        if self.id != 0 {
            write::unsigned(1, self.id, &mut out);
        }
        write::unsigned(2, self.change_type as u64, &mut out);
        write::unsigned(3, self.node_id, &mut out);
        if !self.context.is_empty() {
            write::delimited(4, &self.context, &mut out);
        }
        out.into()
    }

    /// Decodes entry data.
    ///
    /// # Errors
    /// [`Error::Decode`] with what is wrong with it.
    pub fn decode(data: &[u8]) -> Result<ConfChange> {
        let mut change = ConfChange::default();
        for field in read::fields(data) {
            match field.map_err(damaged)? {
                (1, Raw::Varint(id)) => change.id = id,
                (2, Raw::Varint(number)) => change.change_type = change_type(number)?,
                (3, Raw::Varint(node_id)) => change.node_id = node_id,
                (4, Raw::Delimited(context)) => change.context = context.into(),
                _ => {}
            }
        }
        Ok(change)
    }
}

impl ConfChangeSingle {
    fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        write::unsigned(1, self.change_type as u64, &mut out);
        write::unsigned(2, self.node_id, &mut out);
        out
    }

    fn decode(data: &[u8]) -> Result<ConfChangeSingle> {
        let mut change = ConfChangeSingle::default();
        for field in read::fields(data) {
            match field.map_err(damaged)? {
                (1, Raw::Varint(number)) => change.change_type = change_type(number)?,
                (2, Raw::Varint(node_id)) => change.node_id = node_id,
                _ => {}
            }
        }
        Ok(change)
    }
}

impl ConfChangeV2 {
    /// Encodes the change as entry data. The empty change is empty data, which raft never refuses for its size.
    pub fn encode(&self) -> Bytes {
        let mut out = Vec::new();
        if *self == ConfChangeV2::default() {
            return Bytes::EMPTY;
        }
        write::unsigned(1, self.transition as u64, &mut out);
        for change in &self.changes {
            write::delimited(2, &change.encode(), &mut out);
        }
        if !self.context.is_empty() {
            write::delimited(3, &self.context, &mut out);
        }
        out.into()
    }

    /// Decodes entry data.
    ///
    /// # Errors
    /// [`Error::Decode`] with what is wrong with it.
    pub fn decode(data: &[u8]) -> Result<ConfChangeV2> {
        let mut change = ConfChangeV2::default();
        for field in read::fields(data) {
            match field.map_err(damaged)? {
                (1, Raw::Varint(number)) => change.transition = transition(number)?,
                (2, Raw::Delimited(single)) => change.changes.push(ConfChangeSingle::decode(single)?),
                (3, Raw::Delimited(context)) => change.context = context.into(),
                _ => {}
            }
        }
        Ok(change)
    }
}
