//! Your own object has the name of the example application with which a cluster has begun.

use super::status;
use crate::declared::Call;
use crate::finding::{Finding, say};
use json::Value;
use kube_client::facts::Manifest;
use protocol::Subject;

/// `create` or `expose` has failed, because the example has that name.
pub fn name_is_taken(call: &Call<'_>) -> Option<Finding> {
    let status = status(call).filter(|status| status["reason"] == "AlreadyExists")?;
    let (resource, name) = (status["details"]["kind"].text(), status["details"]["name"].text());
    let object = objects(call).find(|it| it.name == name && resource.starts_with(&it.kind.to_lowercase()))?;

    let finding = say!(
        "`{name}` is the name of the example application with which this cluster has begun, so remove that first."
    );
    Some(with_removal(finding.at(name), call, object))
}

/// `apply` has merged your Deployment into the example, whose container now runs beside yours.
pub fn merged(call: &Call<'_>) -> Option<Finding> {
    let object = objects(call).find(|object| object.kind == "Deployment")?;
    let name = &object.name;
    if call.verb() != "apply" || !call.run.fact::<Manifest>()?.text.contains(name.as_str()) {
        return None;
    }

    let stored = call.query(&call.sibling(&["get", "deployment", name, "-o", "json"], &["kubeconfig", "context"]))?;
    let annotation = stored["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"].text();
    let applied = yaml::documents(annotation).ok()?.pop()?;
    let count = |deployment: &Value| deployment.at("/spec/template/spec/containers").items().len();
    if count(&stored) <= count(&applied) {
        return None;
    }

    let finding = say!(
        "`{name}` is also the name of this cluster's example application, so your manifest was merged into it, and each \
         pod has both containers."
    );
    Some(with_removal(finding, call, object))
}

/// The objects of the example that the command can have met.
fn objects<'a>(call: &Call<'a>) -> impl Iterator<Item = &'a Subject> + use<'a> {
    let namespace = super::namespace(call);
    call.search.evidence.inquiry.example.iter().filter(move |object| object.namespace == namespace)
}

fn with_removal(finding: Finding, call: &Call<'_>, object: &Subject) -> Finding {
    let removal = format!("kubectl delete {} {}", object.kind.to_lowercase(), object.name);
    Finding { command: Some(format!("{removal} && {}", call.text)), ..finding }
}
