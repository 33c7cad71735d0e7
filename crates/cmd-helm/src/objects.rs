//! The objects of a release in the cluster (`pkg/kube/client.go`, `pkg/kube/ready.go`).

use std::rc::Rc;

use json::{Value, json};

use cmd_kubectl::cli::Cli;
use cmd_kubectl::client::{Body, Resource};
use cmd_kubectl::failure::Failure;
use cmd_kubectl::merge;

/// The polling interval in microseconds.
const LOOK: u64 = 500_000;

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
    [&object["apiVersion"], &object["kind"], &about["namespace"], &about["name"]]
        .map(|one| one.as_str().unwrap_or_default())
}

impl Owner<'_> {
    async fn resource(&self, object: &Value) -> Result<Rc<Resource>, Failure> {
        let [api_version, kind, _, name] = identity(object);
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
        Ok(self.resource(object).await?.at(self.namespace_of(object), name))
    }

    /// The object with the labels and annotations of its release.
    fn marked(&self, object: &Value) -> Value {
        let mut object = object.clone();
        object["metadata"]["labels"][MANAGED] = "Helm".into();
        object["metadata"]["annotations"][NAME] = self.name.into();
        object["metadata"]["annotations"][NAMESPACE] = self.namespace.into();
        object
    }

    /// Checks that all kinds are known, and that no object belongs to another owner.
    ///
    /// # Errors
    /// Helm's message for the first problem.
    pub async fn check(&self, objects: &[Value]) -> Result<(), Failure> {
        for object in objects {
            let path = self.path(object).await?;
            let found = match self.cli.client().await?.get(&path).await {
                Ok(found) => found,
                Err(failure) if failure.is_not_found() => continue,
                Err(failure) => return Err(failure),
            };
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
            if !faults.is_empty() {
                let [_, kind, _, name] = identity(object);
                let place = about["namespace"].as_str().unwrap_or_default();
                return Err(Failure::plain(format!(
                    "{kind} {} in namespace {} exists and cannot be imported into the current release: invalid ownership metadata; {}",
                    go_compat::quote(name),
                    go_compat::quote(place),
                    faults.join("; ")
                )));
            }
        }
        Ok(())
    }

    /// Creates an object.
    ///
    /// # Errors
    /// The server rejects the request.
    pub async fn create(&self, object: &Value) -> Result<(), Failure> {
        let path = self.resource(object).await?.path(self.namespace_of(object));
        self.cli.client().await?.send("POST", &path, Body::Json(&self.marked(object))).await.map(|_| ())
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
            let live = match client.get(&path).await {
                Err(failure) if failure.is_not_found() => {
                    self.create(object).await?;
                    continue;
                }
                live => live?,
            };
            let before = old
                .iter()
                .find(|one| identity(one) == identity(object))
                .map_or_else(|| json!({}), |one| self.marked(one));
            let is_built_in = cmd_kubectl::is_built_in(&resource);
            let patch = merge::three_way(&before, &self.marked(object), &live, is_built_in);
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
            old.iter().filter(|one| !new.iter().any(|other| identity(other) == identity(one))).cloned().collect();
        self.delete(&gone).await.map(|_| ())
    }

    /// Deletes objects in reverse order. Returns those with the resource policy `keep`.
    ///
    /// # Errors
    /// The server rejects a request.
    pub async fn delete(&self, objects: &[Value]) -> Result<Vec<String>, Failure> {
        let mut kept = Vec::new();
        for object in objects.iter().rev() {
            if object["metadata"]["annotations"]["helm.sh/resource-policy"] == "keep" {
                let [_, kind, _, name] = identity(object);
                kept.push(format!("[{kind}] {name}"));
                continue;
            }
            let policy = json!({ "propagationPolicy": "Background" });
            match self.cli.client().await?.send("DELETE", &self.path(object).await?, Body::Json(&policy)).await {
                Err(failure) if failure.is_not_found() => {}
                result => result.map(|_| ())?,
            }
        }
        Ok(kept)
    }

    /// Waits until all objects are ready or deleted.
    ///
    /// # Errors
    /// The deadline has passed.
    pub async fn wait(&self, objects: &[Value], deadline: u64, for_jobs: bool, are_gone: bool) -> Result<(), Failure> {
        let client = self.cli.client().await?;
        for object in objects {
            let path = self.path(object).await?;
            loop {
                match client.get(&path).await {
                    Err(failure) if failure.is_not_found() && are_gone => break,
                    Ok(live) if !are_gone && is_ready(&live, for_jobs)? => break,
                    Err(failure) if !failure.is_not_found() => return Err(failure),
                    _ => {}
                }
                if self.cli.process.now() >= deadline {
                    return Err(Failure::plain("context deadline exceeded"));
                }
                self.cli.process.sleep(LOOK).await;
            }
        }
        Ok(())
    }
}

/// Whether an object is ready for `--wait`.
fn is_ready(live: &Value, for_jobs: bool) -> Result<bool, Failure> {
    let (spec, status) = (&live["spec"], &live["status"]);
    let number = |value: &Value, otherwise: i64| value.as_i64().unwrap_or(otherwise);
    let is_seen = number(&status["observedGeneration"], 0) >= number(&live["metadata"]["generation"], 0);
    let has = |kind: &str| {
        let mut all = status["conditions"].as_array().into_iter().flatten();
        all.any(|one| one["type"] == kind && one["status"] == "True")
    };
    let wanted = number(&spec["replicas"], 1);
    Ok(match live["kind"].as_str().unwrap_or_default() {
        "Pod" => has("Ready"),
        "Deployment" => {
            let (updated, ready) = (number(&status["updatedReplicas"], 0), number(&status["readyReplicas"], 0));
            is_seen && updated >= wanted && ready >= wanted.min(updated)
        }
        "StatefulSet" => is_seen && number(&status["readyReplicas"], 0) >= wanted,
        "DaemonSet" => is_seen && number(&status["numberReady"], 0) >= number(&status["desiredNumberScheduled"], 0),
        "Job" if has("Failed") => return Err(Failure::plain(format!("job {} failed", live["metadata"]["name"]))),
        "Job" => !for_jobs || has("Complete"),
        "PersistentVolumeClaim" => status["phase"] == "Bound",
        "Service" => spec["type"] != "LoadBalancer" || status["loadBalancer"]["ingress"].is_array(),
        "CustomResourceDefinition" => has("Established"),
        _ => true,
    })
}

impl Owner<'_> {
    /// Waits until the pods and Jobs have succeeded.
    ///
    /// # Errors
    /// One of them has failed, or the deadline has passed.
    pub async fn ended(&self, objects: &[Value], deadline: u64) -> Result<(), Failure> {
        for object in objects.iter().filter(|object| matches!(object["kind"].as_str(), Some("Pod" | "Job"))) {
            let path = self.path(object).await?;
            let name = &object["metadata"]["name"];
            loop {
                let status = self.cli.client().await?.get(&path).await?["status"].take();
                let has = |kind: &str| {
                    let mut all = status["conditions"].as_array().into_iter().flatten();
                    all.any(|one| one["type"] == kind && one["status"] == "True")
                };
                if status["phase"] == "Succeeded" || has("Complete") {
                    break;
                }
                if status["phase"] == "Failed" {
                    return Err(Failure::plain(format!("pod {} failed", name.as_str().unwrap_or_default())));
                }
                if has("Failed") {
                    return Err(Failure::plain("job failed: BackoffLimitExceeded"));
                }
                if self.cli.process.now() >= deadline {
                    return Err(Failure::plain("timed out waiting for the condition"));
                }
                self.cli.process.sleep(LOOK).await;
            }
        }
        Ok(())
    }
}
