//! The current objects, which all rules for a command share, because each listing costs a trial.

use super::change::{controller, kind, name};
use crate::declared::Call;
use json::Value;
use std::cell::RefCell;

const NAMESPACED: &str = "pods,deployments,replicasets,statefulsets,daemonsets,services,configmaps,serviceaccounts,\
                          persistentvolumeclaims,horizontalpodautoscalers,networkpolicies,roles";
const CLUSTER_WIDE: &str = "nodes,namespaces,ingressclasses";

/// A command of kubectl, with the cluster that it works on.
pub struct Cluster<'a> {
    call: &'a Call<'a>,
    /// The lists so far, by their arguments.
    lists: RefCell<Vec<(String, Option<Value>)>>,
}

impl<'a> std::ops::Deref for Cluster<'a> {
    type Target = Call<'a>;

    fn deref(&self) -> &Call<'a> {
        self.call
    }
}

impl<'a> Cluster<'a> {
    pub fn new(call: &'a Call<'a>) -> Self {
        Self { call, lists: RefCell::default() }
    }

    /// The objects of a kind in a namespace. `None` if they are not known, which is not the same as none.
    pub fn all(&self, wanted: &str, namespace: &str) -> Option<Vec<Value>> {
        let list = match namespace {
            "" => self.get(&[CLUSTER_WIDE])?,
            _ => self.get(&[NAMESPACED, "-n", namespace])?,
        };
        Some(list["items"].items().iter().filter(|object| kind(object) == wanted).cloned().collect())
    }

    pub fn find(&self, kind: &str, namespace: &str, wanted: &str) -> Option<Value> {
        self.all(kind, namespace)?.into_iter().find(|object| name(object) == wanted)
    }

    /// The pods that are neither finished nor being deleted.
    pub fn pods(&self, namespace: &str) -> Option<Vec<Value>> {
        let mut pods = self.all("Pod", namespace)?;
        pods.retain(|pod| {
            pod["metadata"]["deletionTimestamp"].is_null()
                && !matches!(pod["status"]["phase"].text(), "Succeeded" | "Failed")
        });
        Some(pods)
    }

    /// The workload at the top of an object's controllers, such as the Deployment of a pod.
    pub fn workload(&self, object: &Value) -> Option<Value> {
        let namespace = object["metadata"]["namespace"].text();
        let owner_of = |object: &Value| {
            let owner = controller(object)?;
            self.find(kind(owner), namespace, owner["name"].text())
        };

        let owner = owner_of(object)?;
        if controller(&owner).is_some() { owner_of(&owner) } else { Some(owner) }
    }

    /// The result of `kubectl get` with these arguments.
    pub fn get(&self, words: &[&str]) -> Option<Value> {
        let key = words.join(" ");
        if let Some((_, list)) = self.lists.borrow().iter().find(|(known, _)| *known == key) {
            return list.clone();
        }

        let args = self.sibling(&[&["get"], words, &["-o", "json"]].concat(), &["kubeconfig", "context"]);
        let works = self.search.trial(&args.line()).is_some_and(|trial| trial.works());
        let list = self.query(&args).filter(|_| works);
        self.lists.borrow_mut().push((key, list.clone()));
        list
    }

    /// Whether the command is a `get` or `describe` of this resource, such as `pods`.
    pub fn lists(&self, plural: &str) -> bool {
        let operands = self.operands();
        let types = operands.first().and_then(|word| word.split('/').next()).unwrap_or_default();
        let resources = self.run.fact::<kube_client::facts::Resources>();
        let is_it = |word: &str| {
            let found = resources.as_ref().and_then(|all| kube_client::client::find_resource(&all.0, word));
            found.is_some_and(|found| found.plural == plural) || word == "all" && plural == "pods"
        };
        matches!(self.verb(), "get" | "describe") && types.split(',').any(is_it)
    }

    /// Whether the command looks into this namespace.
    pub fn looks_into(&self, namespace: &str) -> bool {
        self.flags.changed("all-namespaces") || crate::kubectl::namespace(self) == namespace
    }
}
