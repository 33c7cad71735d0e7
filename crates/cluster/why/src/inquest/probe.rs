//! Repeats a failed request in a fork, from a pod that the network cannot tell from the real client.

use super::experiment::Sight;
use crate::case::Case;
use crate::ways::{Failure, Way};
use crate::{sent, services};
use calendar::micros::SECOND;
use json::json;
use kube_api::Object;
use kube_runtime::journal::Question;

const NAME: &str = "kubarium-probe";
const UID: &str = "00000000-0000-4000-8000-000000000000";
/// The fields of a pod that decide how it reaches others.
const NETWORK_FIELDS: [&str; 4] = ["dnsPolicy", "dnsConfig", "hostNetwork", "hostAliases"];
/// How far a look reaches back, in microseconds. All requests in that time have to succeed, because only some endpoints
/// of a Service may be broken.
const WINDOW: u64 = 8 * SECOND;

pub struct Probe {
    failure: Failure,
    /// The pod that has sent the request, or its workload; `None` for a program on the node.
    client: Option<Object>,
}

impl Probe {
    /// `None` if the request cannot be repeated.
    pub fn of(case: &Case, failure: &Failure) -> Option<Self> {
        let way = &failure.way;
        let asks_own_server = way.resolver("nameserver ").contains(&way.first.asked.ip().to_string());
        let stays_in_pod = way.client().is_some() && way.first.asked.ip().is_loopback();
        if way.query().is_some() && !asks_own_server || stays_in_pod {
            return None;
        }

        let client = match way.client() {
            Some(_) => Some(case.workload(&sent::client(case, failure)?)),
            None => None,
        };
        Some(Self { failure: failure.clone(), client })
    }

    /// The pod that sends the requests. It has the labels of the client, so it needs an owner and must never be ready:
    /// otherwise a ReplicaSet would adopt it, and Services would send it requests.
    pub fn pod(&self, case: &Case) -> Option<Object> {
        let node = case.get("Node", "", &self.failure.way.node)?;
        let owner =
            json!({"apiVersion": "v1", "kind": "Node", "name": node.name(), "uid": node.uid(), "controller": true});
        let container = json!({"name": "probe", "image": "busybox", "command": self.command()});

        let mut pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": NAME, "namespace": self.failure.namespace(), "uid": UID, "ownerReferences": [owner]},
            "spec": {
                "nodeName": node.name(),
                "restartPolicy": "Always",
                "tolerations": [{"operator": "Exists"}],
                "readinessGates": [{"conditionType": "kubarium/never"}],
                "containers": [container]
            },
            "status": {"phase": "Pending"}
        });

        let Some(client) = &self.client else {
            pod["spec"]["hostNetwork"] = true.into();
            return Some(pod.into());
        };

        // The experiment may have undone an edit of the client.
        let current = case.get(client.kind(), client.namespace(), client.name());
        let model = services::pod_of(current.as_ref().unwrap_or(client)).json();
        pod["metadata"]["labels"] = model["metadata"]["labels"].clone();
        for field in NETWORK_FIELDS.into_iter().filter(|field| !model["spec"][*field].is_null()) {
            pod["spec"][field] = model["spec"][field].clone();
        }
        Some(pod.into())
    }

    /// What was recorded is passed as arguments, so that the shell does not interpret it.
    fn command(&self) -> Vec<String> {
        let way = &self.failure.way;
        let (request, header, target) = match &way.first.question {
            Question::Http { host, target } if way.error_status().is_some() => {
                (r#"wget -q -T 2 -O /dev/null --header "Host: $2" "http://$0:$1$3""#, host.as_str(), target.as_str())
            }
            _ => (r#"nc -z -w 2 "$0" "$1""#, "", ""),
        };

        let script = format!("while true; do {request} 2> /dev/null; sleep 1; done");
        let port = way.first.asked.port().to_string();
        ["sh", "-c", &script, &self.failure.host(), &port, header, target].map(str::to_owned).into()
    }

    pub fn look(&self, case: &Case) -> Sight {
        let is_lookup = self.failure.way.query().is_some();
        let all = case.scene.ways(case.scene.now().saturating_sub(WINDOW));
        let is_own = |way: &&Way| way.client().is_some_and(|it| it.uid == UID) && (!is_lookup || way.query().is_some());
        let own: Vec<&Way> = all.iter().filter(is_own).collect();

        if Failure::among(&own).is_some() {
            Sight::Present
        } else if own.iter().any(|way| way.has_succeeded() && way.query().is_some() == is_lookup) {
            Sight::Gone
        } else {
            Sight::Unseen
        }
    }
}
