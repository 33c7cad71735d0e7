//! The values in etcd that the server cannot decrypt or decode. Requests that have to read one fail.

use std::collections::BTreeMap;

use json::json;

use crate::codec::DecodeError;
use crate::encryption::DecryptError;
use kube_api::{Reason, Status};

#[derive(Clone, Debug)]
pub(super) enum ReadError {
    Decrypt(DecryptError),
    Decode(DecodeError),
}

impl ReadError {
    pub(super) fn message(&self) -> String {
        match self {
            Self::Decrypt(error) => error.message().to_owned(),
            Self::Decode(error) => error.to_string(),
        }
    }

    /// The message of a list that has reached this key.
    pub(super) fn list_message(&self, key: &str) -> String {
        match self {
            Self::Decrypt(error) => format!("unable to transform key {key:?}: {}", error.message()),
            Self::Decode(_) => self.message(),
        }
    }

    /// The response with one of these messages.
    pub(super) fn status(&self, message: String) -> Status {
        match self {
            Self::Decrypt(_) => Status {
                reason: Reason::InternalError,
                message: format!("Internal error occurred: {message}"),
                details: json!({ "causes": [{ "message": message }] }),
            },
            Self::Decode(_) => Status::new(Reason::Unknown, message),
        }
    }
}

/// The keys with such values.
#[derive(Clone, Debug, Default)]
pub(super) struct Unreadable(BTreeMap<String, ReadError>);

impl Unreadable {
    pub(super) fn add(&mut self, key: String, error: ReadError) {
        self.0.insert(key, error);
    }

    pub(super) fn remove(&mut self, key: &str) {
        self.0.remove(key);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn at(&self, key: &str) -> Option<&ReadError> {
        self.0.get(key)
    }

    /// The first key with this prefix.
    pub(super) fn first_below(&self, prefix: &str) -> Option<(&String, &ReadError)> {
        self.0.iter().find(|(key, _)| key.starts_with(prefix))
    }
}
