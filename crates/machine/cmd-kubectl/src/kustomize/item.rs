//! An object on its way through the kustomizations (`api/resource/resource.go`).

use json::Value;
use kube_api::schema::is_cluster_scoped;
use kube_api::selector;

/// The kind, name and namespace of an object at some time.
#[derive(Clone, PartialEq)]
pub(super) struct Id {
    pub kind: String,
    pub name: String,
    /// `default` if it is not set, and empty for a kind without namespaces.
    pub namespace: String,
}

impl Id {
    pub(super) fn of(object: &Value) -> Self {
        let (kind, about) = (object["kind"].text(), &object["metadata"]);
        let namespace = match about["namespace"].text() {
            _ if is_cluster_scoped(kind) => "",
            "" => "default",
            namespace => namespace,
        };
        Self { kind: kind.to_owned(), name: about["name"].text().to_owned(), namespace: namespace.to_owned() }
    }
}

/// An object with its history.
#[derive(Default)]
pub(super) struct Item {
    pub object: Value,
    /// What it was called before each change, the oldest first.
    pub earlier: Vec<Id>,
    /// The prefixes and the suffixes that its name has got.
    pub affixes: [Vec<String>; 2],
    /// Whether the hash of its content still has to be appended to the name.
    pub is_hashed: bool,
}

impl Item {
    pub(super) fn new(object: Value) -> Self {
        Self { object, ..Self::default() }
    }

    pub(super) fn api_version(&self) -> &str {
        self.object["apiVersion"].text()
    }

    pub(super) fn kind(&self) -> &str {
        self.object["kind"].text()
    }

    pub(super) fn name(&self) -> &str {
        self.object["metadata"]["name"].text()
    }

    pub(super) fn namespace(&self) -> &str {
        self.object["metadata"]["namespace"].text()
    }

    /// `Deployment.v1.apps/web.dev`
    pub(super) fn id(&self) -> String {
        let (group, version) = self.api_version().split_once('/').unwrap_or(("[noGrp]", self.api_version()));
        let namespace = if self.namespace().is_empty() { "[noNs]" } else { self.namespace() };
        format!("{}.{version}.{group}/{}.{namespace}", self.kind(), self.name())
    }

    /// Records its id before a change, so that references and patches still find it.
    pub(super) fn remember(&mut self) {
        self.earlier.push(Id::of(&self.object));
    }

    /// Its earlier ids and the current one.
    pub(super) fn ids(&self) -> impl Iterator<Item = Id> {
        self.earlier.iter().cloned().chain([Id::of(&self.object)])
    }

    /// Whether it has, or has had, the id of an object.
    pub(super) fn was(&self, object: &Value) -> bool {
        let wanted = Id::of(object);
        self.api_version() == object["apiVersion"].text() && self.ids().any(|id| id == wanted)
    }

    /// Whether a selector selects it, by any of its ids. `fits` compares a field of the selector with the object's.
    pub(super) fn is_selected(&self, selector: &Value, fits: fn(&str, &str) -> bool) -> bool {
        let (group, version) = self.api_version().split_once('/').unwrap_or(("", self.api_version()));
        let has = |field: &str, own: &str| selector[field].text().is_empty() || fits(selector[field].text(), own);
        let is_labelled = |field: &str, place: &str| {
            // Selectors in objects lack `!=`.
            let rewritten =
                |part: &str| part.split_once("!=").map_or(part.to_owned(), |(key, one)| format!("{key} notin ({one})"));
            let parts: Vec<String> = selector[field].text().split(',').map(rewritten).collect();
            let labels = self.object["metadata"][place].as_object();
            parts == [""]
                || selector::to_object(&parts.join(",")).is_ok_and(|wanted| selector::selects(&wanted, labels))
        };
        has("kind", self.kind())
            && has("group", group)
            && has("version", version)
            && self.ids().any(|id| has("name", &id.name))
            && self.ids().any(|id| has("namespace", &id.namespace))
            && is_labelled("labelSelector", "labels")
            && is_labelled("annotationSelector", "annotations")
    }
}
