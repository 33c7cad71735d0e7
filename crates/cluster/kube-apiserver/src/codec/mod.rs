//! Decodes the values in etcd, which anybody may have written (`staging/src/k8s.io/apiserver/pkg/storage/etcd3`).
//! A stored object gets its defaults, but neither validation nor admission.

mod built_in;
mod custom;
mod envelope;
mod error;

use std::sync::LazyLock;

use json::Value;

use crate::backend::REGISTRY;
use kube_api::{Object, Resource, json_words, stored};

pub(crate) use built_in::{has_other_format, has_other_version};
pub(crate) use error::DecodeError;

static RESOURCES: LazyLock<Vec<Resource>> = LazyLock::new(kube_api::built_in);

/// The resource to which a key belongs.
#[derive(Clone, Copy)]
pub(crate) enum Owner<'a> {
    BuiltIn(&'static Resource),
    Custom { group: &'a str, plural: &'a str },
}

impl<'a> Owner<'a> {
    pub(crate) fn of(key: &'a str) -> Option<Self> {
        let stores_it = |resource: &&Resource| {
            key.strip_prefix(&resource.prefix).is_some_and(|rest| rest.starts_with('/'))
                && resource.strategy.conversion.is_none()
                && resource.can("watch")
        };
        if let Some(resource) = RESOURCES.iter().find(stores_it) {
            return Some(Self::BuiltIn(resource));
        }

        let (group, rest) = key.strip_prefix(REGISTRY)?.split_once('/')?;
        let (plural, _) = rest.split_once('/')?;
        group.contains('.').then_some(Self::Custom { group, plural })
    }

    /// The prefix of all its keys, with the final slash.
    pub(crate) fn prefix(self) -> String {
        match self {
            Self::BuiltIn(resource) => format!("{}/", resource.prefix),
            Self::Custom { group, plural } => format!("{REGISTRY}{group}/{plural}/"),
        }
    }

    /// The namespace and the name in one of its keys.
    pub(crate) fn names_in(self, key: &str) -> (&str, &str) {
        let rest = key.strip_prefix(&self.prefix()).unwrap_or_default();
        rest.split_once('/').unwrap_or(("", rest))
    }

    /// Decodes a value that is not encrypted. Only a custom resource has a `definition`.
    pub(crate) fn decode(self, bytes: &[u8], definition: Option<&Object>) -> Result<Value, DecodeError> {
        // Only API servers write deferred values.
        if let Some(value) = stored::deferred(bytes).and_then(|text| json::from_slice(text).ok()) {
            return Ok(value);
        }

        let value = match self {
            Self::BuiltIn(resource) => built_in::decode(resource, bytes)?,
            Self::Custom { group, .. } => custom::decode(group, definition, bytes)?,
        };
        Ok(crate::meta::order(value))
    }
}

/// Whether a key belongs to a resource, and this value, which is not encrypted, is no object of it.
pub fn is_undecodable(key: &str, value: &[u8]) -> bool {
    Owner::of(key).is_some_and(|owner| owner.decode(value, None).is_err())
}

/// Go replaces bytes that are not UTF-8.
fn parse_json(bytes: &[u8]) -> Result<Value, String> {
    json::from_str(&String::from_utf8_lossy(bytes)).map_err(|error| json_words::syntax_error(bytes, &error.to_string()))
}

/// The group and the version in an API version; `None` if it has more parts.
fn split_version(api_version: &str) -> Option<(&str, &str)> {
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    (!version.contains('/')).then_some((group, version))
}

/// The Go type into which the server decodes a kind, such as `core.Pod`.
pub(crate) fn internal_type(resource: &Resource) -> String {
    let package = resource.group.split('.').next().filter(|package| !package.is_empty());
    format!("{}.{}", package.unwrap_or("core"), resource.kind)
}
