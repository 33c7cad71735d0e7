//! The objects of a release in the cluster (`pkg/kube/client.go`).

use std::rc::Rc;

use json::{Value, json};

use kube_client::cli::Cli;
use kube_client::client::{Body, Resource};
use kube_client::failure::Failure;
use kube_client::merge;

const MANAGED: &str = "app.kubernetes.io/managed-by";
const NAME: &str = "meta.helm.sh/release-name";
const NAMESPACE: &str = "meta.helm.sh/release-namespace";

/// The release that owns the objects.
pub struct Owner<'a> {
    pub cli: &'a Cli,
    pub name: &'a str,
    pub namespace: &'a str,
}

/// The API version, kind, namespace and name.
fn identity(object: &Value) -> [&str; 4] {
    let about = &object["metadata"];
    [&object["apiVersion"], &object["kind"], &about["namespace"], &about["name"]].map(|one| one.text())
}

/// Whether Helm leaves an object behind instead of deleting it.
pub fn is_kept(object: &Value) -> bool {
    object["metadata"]["annotations"]["helm.sh/resource-policy"] == "keep"
}

/// Several failures as one (`github.com/hashicorp/go-multierror`).
pub fn listed(failures: &[Failure]) -> Failure {
    let lines: String = failures.iter().map(|failure| format!("\t* {}\n", failure.text())).collect();
    Failure::plain(format!(
        "{} error{} occurred:\n{lines}\n",
        failures.len(),
        if failures.len() > 1 { "s" } else { "" }
    ))
}

impl Owner<'_> {
    async fn resource(&self, object: &Value) -> Result<Rc<Resource>, Failure> {
        let [api_version, kind, _, name] = identity(object);
        let unset: Vec<&str> = [("apiVersion not set", api_version), ("kind not set", kind)]
            .into_iter()
            .filter_map(|(words, text)| text.is_empty().then_some(words))
            .collect();
        if !unset.is_empty() {
            let words = if unset.len() > 1 { format!("[{}]", unset.join(", ")) } else { unset.concat() };
            return Err(Failure::plain(format!(
                "unable to build kubernetes objects from release manifest: error validating \"\": error validating data: {words}"
            )));
        }
        let found = self.cli.discovery().await?.of_kind(api_version, kind).await?;
        found.ok_or_else(|| {
            Failure::plain(format!(
                "unable to build kubernetes objects from release manifest: resource mapping not found for name: {} namespace: \"\" from \"\": no matches for kind {} in version {}\nensure CRDs are installed first",
                go_compat::quote(name),
                go_compat::quote(kind),
                go_compat::quote(api_version)
            ))
        })
    }

    fn namespace_of<'a>(&'a self, object: &'a Value) -> &'a str {
        let [_, _, own, _] = identity(object);
        if own.is_empty() { self.namespace } else { own }
    }

    async fn path(&self, object: &Value) -> Result<String, Failure> {
        let [.., name] = identity(object);
        let resource = self.resource(object).await?;
        // Without a name, the path would mean all objects of the kind.
        if name.is_empty() {
            return Err(Failure::plain("resource name may not be empty"));
        }
        Ok(resource.at(self.namespace_of(object), name))
    }

    /// Whether two manifests mean the same object, possibly in different versions of its API.
    pub fn is_same(&self, one: &Value, other: &Value) -> bool {
        let key = |object| {
            let [api_version, kind, _, name] = identity(object);
            (api_version.split_once('/').map(|(group, _)| group), kind, name, self.namespace_of(object))
        };
        key(one) == key(other)
    }

    /// The object in the cluster, if it exists.
    ///
    /// # Errors
    /// The server rejects the request.
    pub async fn live(&self, object: &Value) -> Result<Option<Value>, Failure> {
        let path = self.path(object).await?;
        match self.cli.client().await?.get(&path).await {
            Err(failure) if failure.is_not_found() => Ok(None),
            found => found.map(Some),
        }
    }

    /// The object with the labels and annotations of its release.
    pub fn marked(&self, object: &Value) -> Value {
        let mut object = object.clone();
        object["metadata"]["labels"][MANAGED] = "Helm".into();
        object["metadata"]["annotations"][NAME] = self.name.into();
        object["metadata"]["annotations"][NAMESPACE] = self.namespace.into();
        object
    }

    /// Checks that all kinds are known, and that no object belongs to another owner. Returns whether any exists already,
    /// so that the release adopts it (`pkg/action/validate.go`).
    ///
    /// # Errors
    /// Helm's message for the first problem.
    pub async fn check(&self, objects: &[Value]) -> Result<bool, Failure> {
        let mut adopts = false;
        for object in objects {
            let Some(found) = self.live(object).await? else { continue };
            adopts = true;
            let about = &found["metadata"];
            let mut faults = Vec::new();
            let mut look = |sort: &str, at: &Value, key: &str, wanted: &str| {
                let words = match at[key].as_str() {
                    Some(value) if value == wanted => return,
                    Some(value) => format!(
                        "key {} must equal {}: current value is {}",
                        go_compat::quote(key),
                        go_compat::quote(wanted),
                        go_compat::quote(value)
                    ),
                    None => {
                        format!("missing key {}: must be set to {}", go_compat::quote(key), go_compat::quote(wanted))
                    }
                };
                faults.push(format!("{sort} validation error: {words}"));
            };
            look("label", &about["labels"], MANAGED, "Helm");
            look("annotation", &about["annotations"], NAME, self.name);
            look("annotation", &about["annotations"], NAMESPACE, self.namespace);
            if !faults.is_empty() && !self.cli.flags.bool("take-ownership") {
                let [_, kind, _, name] = identity(object);
                let place = about["namespace"].text();
                return Err(Failure::plain(format!(
                    "{kind} {} in namespace {} exists and cannot be imported into the current release: invalid ownership metadata; {}",
                    go_compat::quote(name),
                    go_compat::quote(place),
                    faults.join("; ")
                )));
            }
        }
        Ok(adopts)
    }

    /// Creates an object as it is.
    ///
    /// # Errors
    /// The server rejects the request.
    pub async fn post(&self, object: &Value) -> Result<(), Failure> {
        let path = self.resource(object).await?.path(self.namespace_of(object));
        self.cli.client().await?.send("POST", &path, Body::Json(object)).await.map(|_| ())
    }

    /// Creates objects, and goes on after one that fails.
    ///
    /// # Errors
    /// All requests that the server has rejected.
    pub async fn create(&self, objects: &[Value]) -> Result<(), Failure> {
        let mut failures = Vec::new();
        for object in objects {
            failures.extend(self.post(object).await.err());
        }
        if failures.is_empty() { Ok(()) } else { Err(listed(&failures)) }
    }

    /// Changes the cluster's objects from those of the old manifest to those of the new one.
    ///
    /// # Errors
    /// The server rejects a request.
    pub async fn update(&self, old: &[Value], new: &[Value]) -> Result<(), Failure> {
        let client = self.cli.client().await?;
        for object in new {
            let resource = self.resource(object).await?;
            let path = self.path(object).await?;
            let mut wanted = self.marked(object);
            let Some(live) = self.live(object).await? else {
                self.post(&wanted).await.map_err(|failure| failure.because("failed to create resource: "))?;
                continue;
            };
            if self.cli.flags.bool("force") {
                wanted["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"].clone();
                let replaced = client.send("PUT", &path, Body::Json(&wanted)).await;
                replaced.map_err(|failure| failure.because("failed to replace object: "))?;
                continue;
            }
            let before =
                old.iter().find(|one| self.is_same(one, object)).map_or_else(|| json!({}), |one| self.marked(one));
            let is_built_in = resource.merges_by_key();
            let patch = merge::three_way(&before, &wanted, &live, is_built_in);
            if patch != json!({}) {
                let kind =
                    if is_built_in { "application/strategic-merge-patch+json" } else { "application/merge-patch+json" };
                let about = |failure: Failure| {
                    let [_, kind, _, name] = identity(object);
                    failure.because(format!("cannot patch {} with kind {kind}: ", go_compat::quote(name)))
                };
                client.send("PATCH", &path, Body::Patch(kind, patch.to_string())).await.map_err(about)?;
            }
        }
        let gone: Vec<Value> =
            old.iter().filter(|one| !new.iter().any(|other| self.is_same(other, one))).cloned().collect();
        self.delete(&gone).await.map(|_| ())
    }

    /// Deletes objects in reverse order. Returns those with the resource policy `keep`.
    ///
    /// # Errors
    /// The server rejects a request.
    pub async fn delete(&self, objects: &[Value]) -> Result<Vec<String>, Failure> {
        let mut kept = Vec::new();
        for object in objects.iter().rev() {
            if is_kept(object) {
                let [_, kind, _, name] = identity(object);
                kept.push(format!("[{kind}] {name}"));
                continue;
            }
            let policy = match self.cli.flags.text("cascade") {
                "orphan" => "Orphan",
                "foreground" => "Foreground",
                _ => "Background",
            };
            let policy = json!({ "propagationPolicy": policy });
            match self.cli.client().await?.send("DELETE", &self.path(object).await?, Body::Json(&policy)).await {
                Err(failure) if failure.is_not_found() => {}
                result => result.map(|_| ())?,
            }
        }
        Ok(kept)
    }
}
