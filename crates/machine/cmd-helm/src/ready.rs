//! Waits for the objects of a release (`pkg/kube/ready.go`, `wait.go`).

use json::Value;

use crate::objects::Owner;
use kube_client::client::query;
use kube_client::failure::Failure;

/// The polling interval in microseconds.
const LOOK: u64 = 500_000;
const REVISION: &str = "deployment.kubernetes.io/revision";

fn condition<'a>(live: &'a Value, kind: &str) -> Option<&'a Value> {
    let mut all = live["status"]["conditions"].items().iter();
    all.find(|one| one["type"] == kind && one["status"] == "True")
}

/// A number of pods, or a percentage of `total`.
fn scaled(value: &Value, total: i64, rounds_up: bool) -> i64 {
    let percent = value.as_str().and_then(|text| text.trim_end_matches('%').parse::<i32>().ok());
    percent
        .map_or(value.as_i64().unwrap_or(0), |percent| (total * i64::from(percent) + 99 * i64::from(rounds_up)) / 100)
}

impl Owner<'_> {
    /// When a wait that begins now ends: each has the whole `--timeout`.
    fn deadline(&self) -> u64 {
        self.cli.process.now() + (self.cli.flags.duration("timeout").max(0) / 1_000).cast_unsigned()
    }

    async fn pause(&self, deadline: u64, otherwise: &str) -> Result<(), Failure> {
        if self.cli.process.now() >= deadline {
            return Err(Failure::plain(otherwise));
        }
        self.cli.process.sleep(LOOK).await;
        Ok(())
    }

    /// Waits until all objects are ready.
    ///
    /// # Errors
    /// The time is up, or a Job has failed.
    pub async fn wait(&self, objects: &[Value]) -> Result<(), Failure> {
        let deadline = self.deadline();
        for object in objects {
            while !self.is_ready(&self.live(object).await?.unwrap_or_default()).await? {
                self.pause(deadline, "context deadline exceeded").await?;
            }
        }
        Ok(())
    }

    /// Waits until the objects that Helm does not keep are deleted.
    ///
    /// # Errors
    /// The time is up.
    pub async fn wait_until_gone(&self, objects: &[Value]) -> Result<(), Failure> {
        let deadline = self.deadline();
        for object in objects.iter().filter(|object| !crate::objects::is_kept(object)) {
            while self.live(object).await?.is_some() {
                self.pause(deadline, "context deadline exceeded").await?;
            }
        }
        Ok(())
    }

    /// Waits until the pods and Jobs have succeeded.
    ///
    /// # Errors
    /// One of them has failed, or the time is up.
    pub async fn ended(&self, objects: &[Value]) -> Result<(), Failure> {
        let deadline = self.deadline();
        for object in objects.iter().filter(|object| matches!(object["kind"].as_str(), Some("Pod" | "Job"))) {
            while let Some(live) = self.live(object).await? {
                let name = live["metadata"]["name"].text();
                if live["status"]["phase"] == "Succeeded" || condition(&live, "Complete").is_some() {
                    break;
                }
                if live["status"]["phase"] == "Failed" {
                    return Err(Failure::plain(format!("pod {name} failed")));
                }
                if let Some(reason) = condition(&live, "Failed").and_then(|failed| failed["reason"].as_str()) {
                    return Err(Failure::plain(format!("job {name} failed: {reason}")));
                }
                self.pause(deadline, "timed out waiting for the condition").await?;
            }
        }
        Ok(())
    }

    async fn is_ready(&self, live: &Value) -> Result<bool, Failure> {
        let (about, spec, status) = (&live["metadata"], &live["spec"], &live["status"]);
        let count = |field: &str| status[field].as_i64().unwrap_or(0);
        let is_seen = count("observedGeneration") >= about["generation"].as_i64().unwrap_or(0);
        let (wanted, rolling) = (spec["replicas"].as_i64().unwrap_or(1), &spec["updateStrategy"]["rollingUpdate"]);
        let is_set = |list: &Value| list.as_array().is_some_and(|items| !items.is_empty());
        Ok(match live["kind"].text() {
            "" => false,
            "Pod" => condition(live, "Ready").is_some(),
            "Deployment" if spec["paused"] == true => true,
            "Deployment" => {
                let rolling = &spec["strategy"]["rollingUpdate"];
                let spare = match scaled(&rolling["maxUnavailable"], wanted, false) {
                    0 if rolling.is_object() && scaled(&rolling["maxSurge"], wanted, true) == 0 => 1,
                    spare => spare,
                };
                is_seen && self.new_and_ready(live).await? >= Some(wanted - spare)
            }
            "ReplicaSet" | "ReplicationController" => is_seen && count("readyReplicas") >= wanted,
            "StatefulSet" | "DaemonSet" if spec["updateStrategy"]["type"] == "OnDelete" => is_seen,
            "StatefulSet" => {
                let is_updated = count("updatedReplicas") >= wanted - rolling["partition"].as_i64().unwrap_or(0);
                is_seen && is_updated && count("readyReplicas") == wanted
            }
            "DaemonSet" => {
                let wanted = count("desiredNumberScheduled");
                let least = wanted - scaled(&rolling["maxUnavailable"], wanted, true);
                is_seen && count("updatedNumberScheduled") == wanted && count("numberReady") >= least
            }
            "Job" if self.cli.flags.bool("wait-for-jobs") => match condition(live, "Failed") {
                Some(_) => {
                    let [namespace, name] = ["namespace", "name"].map(|field| about[field].text());
                    return Err(Failure::plain(format!("job is failed: {namespace}/{name}")));
                }
                None => condition(live, "Complete").is_some(),
            },
            "PersistentVolumeClaim" => status["phase"] == "Bound",
            "Service" if spec["type"] == "LoadBalancer" => {
                is_set(&spec["externalIPs"]) || is_set(&status["loadBalancer"]["ingress"])
            }
            "CustomResourceDefinition" => condition(live, "Established").is_some(),
            _ => true,
        })
    }

    /// The ready pods of a Deployment's newest ReplicaSet. Its own status also counts the old ones.
    async fn new_and_ready(&self, deployment: &Value) -> Result<Option<i64>, Failure> {
        let about = &deployment["metadata"];
        let labels = deployment["spec"]["selector"]["matchLabels"].as_object().into_iter().flatten();
        let pairs: Vec<String> = labels.map(|(key, one)| format!("{key}={}", one.text())).collect();
        let (namespace, query) = (about["namespace"].text(), query(&[("labelSelector", &pairs.join(","))]));
        let sets =
            self.cli.client().await?.get(&format!("/apis/apps/v1/namespaces/{namespace}/replicasets?{query}")).await?;
        let is_new = |set: &&Value| {
            let own = &set["metadata"];
            own["ownerReferences"][0]["uid"] == about["uid"]
                && own["annotations"][REVISION] == about["annotations"][REVISION]
        };
        let new = sets["items"].items().iter().find(is_new);
        Ok(new.map(|set| set["status"]["readyReplicas"].as_i64().unwrap_or(0)))
    }
}
