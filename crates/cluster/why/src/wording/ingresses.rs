//! Ingresses and routes.

use super::notes;
use super::show;
use super::words::{describe, plain, title, within};
use crate::case::{Link, Purpose};
use crate::ingresses::Cause;
use crate::objects::subject;
use kube_api::Object;
use protocol::{Step, Subject};

const CLASSES: &str = "kubectl get ingressclasses";

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::NoPath(_) | Cause::NoNamedPort { .. } => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::NoGateway { .. } => Some(notes::GATEWAYS),
            _ => Some(notes::WAYS_IN),
        }
    }

    fn step(&self) -> Step {
        let (it, details) = (title(&self.0), describe(&self.0));
        match &self.1 {
            Cause::Fine => show(format!("{it} and its Services pass Kubarium's checks."), details),
            Cause::HasHost(host) => show(format!("{it} has a rule for the host {host}."), details),
            Cause::NoPath(path) => {
                show(format!("None of its paths matches {path}, so the controller answers with 404."), details)
            }
            Cause::Canary { weight } => {
                show(format!("{it} is a canary for the same host, with the weight {weight}."), details)
            }
            Cause::Backend { service, port } => {
                show(format!("{it} sends requests to port {} of the Service {service}.", plain(port)), details)
            }
            Cause::NoNamedPort { service } => show("That Service has no port with this name.", describe(service)),
            Cause::NoController => {
                show(format!("{it} has no effect, because the cluster has no Ingress controller."), CLASSES)
            }
            Cause::NoClass => show(format!("{it} names no IngressClass, so no controller serves it."), CLASSES),
            Cause::UnknownClass(name) => show(
                format!("{it} asks for the IngressClass {name}, which does not exist, so no controller serves it."),
                CLASSES,
            ),
            Cause::DependsOnController { class } => {
                show(format!("{it} depends on the controller of {}.", title(class)), describe(class))
            }
            Cause::NoGateway { namespace, name } => show(
                format!("{it} refers to the Gateway {name}, which the namespace {namespace} does not have."),
                format!("kubectl get gateways{}", within(namespace)),
            ),
        }
    }
}
