//! Chooses the identities for the drawing of who may do what, and asks an API server about them.

use super::{Reader, one_of_each};
use crate::stored::objects::workload;
use kube_runtime::decisions::AccessInquiry;
use protocol::Subject;
use protocol::mechanisms::{Access, Credential, Facts, Permission};

const IDENTITIES_MAX: usize = 3;

pub(super) fn of(reader: &Reader, requests: &[Permission]) -> Option<Facts> {
    let cluster = reader.world.cluster();
    let bindings = ["RoleBinding", "ClusterRoleBinding"].into_iter().flat_map(|kind| reader.named(kind));
    let bindings: Vec<Subject> = bindings.map(|binding| binding.subject.clone()).collect();
    let ask = |identity: Option<&Subject>| {
        let inquiry = AccessInquiry { identity, requests, bindings: &bindings };
        cluster.components().iter().find_map(|it| cluster.sim.actor(it.node)?.component()?.access(&inquiry))
    };

    if reader.query.objects.iter().all(|objects| objects.kind.ends_with("Binding")) {
        return Some(Facts::Access(vec![ask(None)?]));
    }

    let mut all = Vec::new();
    for (identity, credential) in identities(reader).into_iter().take(IDENTITIES_MAX) {
        all.push(Access { credential, ..ask(Some(&identity))? });
    }
    (!all.is_empty()).then_some(Facts::Access(all))
}

fn identities(reader: &Reader) -> Vec<(Subject, Option<Credential>)> {
    let mut all = Vec::new();
    for objects in &reader.query.objects {
        if let ("User" | "Group", Some(name)) = (objects.kind.as_str(), &objects.name) {
            all.push((Subject { kind: objects.kind.clone(), namespace: String::new(), name: name.clone() }, None));
        }
    }
    for account in reader.named("ServiceAccount") {
        all.push((account.subject.clone(), None));
    }
    for pod in one_of_each(reader.pods()) {
        let name = pod.object.text("/spec/serviceAccountName").to_owned();
        if !name.is_empty() {
            let account = Subject { kind: "ServiceAccount".into(), namespace: pod.subject.namespace.clone(), name };
            all.push((account, Some(Credential::Workload(workload(&pod.object)))));
        }
    }
    all
}
