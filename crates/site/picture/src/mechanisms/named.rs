//! The objects that a drawing names. Its facts often have only a name or a workload, so they are looked up.

use super::Shot;
use crate::layout::Point;
use crate::objects::look::{Mark, Style};
use crate::{press, shapes};
use page::cluster::Known;
use protocol::{PodState, PodView, Subject};

/// An object, with the dot of a pod's state if that is known.
#[derive(Clone)]
pub struct Named {
    pub subject: Subject,
    pub mark: Option<Mark>,
}

impl Named {
    pub fn new(kind: &str, namespace: &str, name: &str) -> Self {
        Self::of(&Subject { kind: kind.into(), namespace: namespace.into(), name: name.into() })
    }

    pub fn of(subject: &Subject) -> Self {
        Self { subject: subject.clone(), mark: None }
    }

    pub fn of_pod(pod: &PodView) -> Self {
        Self { mark: Some(Mark::of_pod(pod)), ..Self::new("Pod", &pod.namespace, &pod.name) }
    }

    /// The room for its icon or dot, with the space after it.
    pub fn sign_width(kind: &str) -> f32 {
        if kind == "Pod" { 15.0 } else { 19.0 }
    }

    /// Its icon or dot as in the diagram, from the top left corner of a line.
    pub fn sign(&self, (x, y): Point) -> press::Node {
        if let Some(mark) = self.mark {
            return shapes::path_at(&format!("mark {}", mark.class()), mark.shape(), (x + 5.0, y + 8.0));
        }
        let Style { color, icon } = Style::of(&self.subject.kind);
        shapes::path_at(&format!("m-icon {color}"), icon, (x - 1.5, y))
    }
}

/// The pods of a workload, from its oldest revision to its newest.
pub fn pods_of<'a>(known: &'a Known, workload: &str) -> Vec<&'a PodView> {
    let mut pods: Vec<&PodView> = known.pods.iter().map(|pod| &**pod).filter(|pod| pod.workload == workload).collect();
    pods.sort_by_key(|pod| pod.revision);
    pods
}

impl Shot<'_> {
    /// Several namespaces can have the same name, so those of the query go first.
    fn is_asked(&self, namespace: &str) -> bool {
        self.film.query.objects.iter().any(|objects| objects.namespace.as_deref().unwrap_or("default") == namespace)
    }

    /// An object that is gone, or not created yet.
    fn absent(&self, kind: &str, name: &str) -> Named {
        let namespace = self.film.query.objects.iter().find_map(|objects| objects.namespace.as_deref());
        Named::new(kind, namespace.unwrap_or("default"), name)
    }

    pub(super) fn pod(&self, name: &str) -> Named {
        let pods = self.known.pods.iter().filter(|pod| pod.name == name);
        match pods.max_by_key(|pod| self.is_asked(&pod.namespace)) {
            Some(pod) => Named::of_pod(pod),
            None => Named { mark: Some(Mark::Missing), ..self.absent("Pod", name) },
        }
    }

    pub(super) fn service(&self, name: &str) -> Named {
        let services = self.known.services.iter().filter(|service| service.name == name);
        match services.max_by_key(|service| self.is_asked(&service.namespace)) {
            Some(service) => Named::new("Service", &service.namespace, name),
            None => self.absent("Service", name),
        }
    }

    /// The pod that stands for a workload or, without any, the workload as the query names it.
    pub(super) fn workload(&self, namespace: Option<&str>, name: &str) -> Option<Named> {
        let pods = pods_of(self.known, name).into_iter().filter(|pod| namespace.is_none_or(|it| it == pod.namespace));
        if let Some(pod) = pods.max_by_key(|pod| (self.is_asked(&pod.namespace), pod.state != PodState::Terminating)) {
            return Some(Named::of_pod(pod));
        }

        let mut asked = self.film.query.objects.iter().filter(|objects| objects.kind != "Service");
        asked.find(|objects| objects.name.as_deref() == Some(name)).map(|objects| self.absent(&objects.kind, name))
    }
}
