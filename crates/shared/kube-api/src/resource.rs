//! The resources of the API, and where etcd stores their objects.

use crate::kinds::{self, Strategy};
use crate::{Words, facts};

/// Whether objects are namespaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    Namespaced,
    Cluster,
}

/// A resource, as in the discovery API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource {
    /// `apps`; empty for the core group.
    pub group: Words,
    /// `v1`
    pub version: Words,
    /// `deployments`
    pub plural: Words,
    /// `deployment`
    pub singular: String,
    /// `Deployment`
    pub kind: Words,
    pub short_names: Vec<Words>,
    pub scope: Scope,
    pub verbs: Vec<Words>,
    /// `all`, for resources that `kubectl get all` shows.
    pub categories: Vec<Words>,
    /// The prefix of its keys in etcd, without a slash at the end: `/registry/deployments`.
    pub prefix: String,
    /// Whether a CustomResourceDefinition defines it.
    pub custom: bool,
    /// Its subresources, separated by commas. Those of a custom resource are in its definition.
    pub parts: &'static str,
    pub strategy: &'static Strategy,
}

impl Resource {
    /// `apps/v1` or `v1`
    pub fn api_version(&self) -> String {
        if self.group.is_empty() { self.version.to_string() } else { [&*self.group, "/", &*self.version].concat() }
    }

    /// The name in messages: `deployments.apps`, `pods`.
    pub fn qualified(&self) -> String {
        if self.group.is_empty() { self.plural.to_string() } else { [&*self.plural, ".", &*self.group].concat() }
    }

    /// The key of an object in etcd. `namespace` is empty for a cluster-scoped one.
    pub fn key(&self, namespace: &str, name: &str) -> String {
        match self.scope {
            Scope::Namespaced => [&*self.prefix, "/", namespace, "/", name].concat(),
            Scope::Cluster => [&*self.prefix, "/", name].concat(),
        }
    }

    /// Whether its objects are namespaced.
    pub fn is_namespaced(&self) -> bool {
        self.scope == Scope::Namespaced
    }

    pub fn is(&self, group: &str, plural: &str) -> bool {
        self.group == group && self.plural == plural
    }

    /// Whether it is a built-in resource with this subresource.
    pub fn has_part(&self, name: &str) -> bool {
        self.parts.as_bytes().split(|byte| *byte == b',').any(|part| part == name.as_bytes())
    }

    pub fn can(&self, verb: &str) -> bool {
        self.verbs.iter().any(|known| known == verb)
    }
}

const ALL: [&str; 8] = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];
/// Namespaces cannot be deleted as a collection.
const EACH: [&str; 7] = ["create", "delete", "get", "list", "patch", "update", "watch"];

/// The built-in resources of the release in the tables, in the order of `kubectl api-resources`.
pub fn built_in() -> Vec<Resource> {
    served(facts::minor_release())
}

/// The built-in resources of a release such as `v1.37.0`.
pub fn served(release: &str) -> Vec<Resource> {
    let minor = |release: &str| release.split('.').nth(1).and_then(|minor| minor.parse::<u16>().ok());
    let row = |line: &'static str| {
        let (row, since) = row(line)?;
        (since.is_empty() || minor(since) <= minor(release)).then_some(row)
    };
    facts::resources().filter_map(row).collect()
}

/// Finds a resource by plural, singular, short name or kind, in any case, with or without group and version (`deploy`,
/// `deployments.apps`, `deployments.v1.apps`). The first match wins.
pub fn find<'a>(resources: &'a [Resource], word: &str) -> Option<&'a Resource> {
    let word = word.to_lowercase();
    let (name, group) = word.split_once('.').unwrap_or((&word, ""));
    let named = |resource: &&Resource| {
        resource.plural == name
            || resource.singular == name
            || resource.kind.to_lowercase() == name
            || resource.short_names.iter().any(|short| short == name)
    };
    let of_group = |resource: &&Resource| {
        let versioned = group
            .split_once('.')
            .is_some_and(|(version, group)| version == resource.version && group == resource.group);
        group.is_empty()
            || resource.group == group
            || versioned
            || (resource.group.is_empty() && resource.version == group)
    };
    resources.iter().filter(named).find(of_group)
}

/// Parses a row: a resource, and the first release that serves it if that is a later one.
fn row(line: &'static str) -> Option<(Resource, &'static str)> {
    let mut columns = line.split_whitespace();
    let mut next = || columns.next();
    let (plural, api_version, scope, kind, verbs, parts) = (next()?, next()?, next()?, next()?, next()?, next()?);
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    let strategy = kinds::of(group, plural);
    let verbs: &[&'static str] = match verbs {
        "all" => &ALL,
        "each" => &EACH,
        "read" => &["get", "list"],
        _ => &["create"],
    };
    let words = |words: &[&'static str]| words.iter().copied().map(Words::Borrowed).collect();
    let resource = Resource {
        group: group.into(),
        version: version.into(),
        plural: plural.into(),
        singular: if plural == "endpoints" { plural.into() } else { kind.to_lowercase() },
        kind: kind.into(),
        short_names: words(strategy.short_names),
        scope: if scope == "namespaced" { Scope::Namespaced } else { Scope::Cluster },
        verbs: words(verbs),
        categories: words(strategy.categories),
        prefix: format!("/registry/{}", if strategy.directory.is_empty() { plural } else { strategy.directory }),
        custom: false,
        parts,
        strategy,
    };
    Some((resource, next().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(word: &str, expected: Option<(&str, &str)>) {
        let resources = built_in();
        let found = find(&resources, word).map(|resource| (resource.qualified(), resource.key("dev", "x")));
        assert_eq!(found, expected.map(|(name, key)| (name.to_owned(), key.to_owned())), "{word}");
    }

    #[test]
    fn a_resource_is_known_by_each_of_its_names() {
        for word in ["deploy", "deployment", "deployments", "Deployment", "deployments.apps", "deploy.v1.apps"] {
            check(word, Some(("deployments.apps", "/registry/deployments/dev/x")));
        }
        check("deployments.batch", None);
        check("ev", Some(("events", "/registry/events/dev/x")));
        check("events.events.k8s.io", Some(("events.events.k8s.io", "/registry/events/dev/x")));
        check("gone", None);
    }

    #[test]
    fn some_lie_in_etcd_under_older_names() {
        check("no", Some(("nodes", "/registry/minions/x")));
        check("svc", Some(("services", "/registry/services/specs/dev/x")));
        check("ep", Some(("endpoints", "/registry/services/endpoints/dev/x")));
        check("rc", Some(("replicationcontrollers", "/registry/controllers/dev/x")));
        check("ing", Some(("ingresses.networking.k8s.io", "/registry/ingress/dev/x")));
    }

    #[test]
    fn a_release_serves_what_is_older_than_itself() {
        let later = |release: &str| served(release).len() - built_in().len();
        assert_eq!(
            (later(facts::minor_release()), later("v1.999.0")),
            (0, facts::resources().count() - built_in().len())
        );
        assert!(built_in().iter().all(|resource| !resource.verbs.is_empty()));
    }
}
