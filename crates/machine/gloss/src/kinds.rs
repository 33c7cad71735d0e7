//! The built-in kinds of Kubernetes. Their tables load with `kubectl`, so a line about etcd does not wait for them.

/// A kind, with a sentence about it if the API has one.
pub struct Kind {
    pub(crate) name: String,
    pub(crate) description: Option<&'static str>,
}

/// The type of [`find_kind`].
pub type FindKind = fn(&str) -> Option<Kind>;

/// The kind for any name that `kubectl` accepts.
pub fn find_kind(word: &str) -> Option<Kind> {
    let name = kube_api::find(&kube_api::built_in(), word)?.kind.to_string();
    Some(Kind { description: kube_api::schema::describe_kind(&name), name })
}
