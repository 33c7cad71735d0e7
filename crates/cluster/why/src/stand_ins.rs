//! Faults that may only exist because a stand-in runs in the place of an image's program.

use crate::case::Case;
use crate::logs;
use kube_api::Object;
use kube_types::{Container, Typed};

/// How the lines of a stand-in begin.
const MARK: &str = "[stand-in]";
/// The beginning of the annotations with which you tell a stand-in what to do.
const ANNOTATION: &str = "stand-in.kubarium/";
/// The most pods that are searched for one.
const PODS_MAX: usize = 20;

/// A container of a pod in which a stand-in has run.
pub struct StandIn {
    pub pod: Object,
    pub container: String,
    pub image: String,
    pub part: Part,
}

/// What a stand-in has to do with a fault.
pub enum Part {
    /// Its own container fails.
    Fails,
    /// The real program may create what is missing.
    Provides,
}

fn find<'a>(case: &Case, pod: &Object, mut containers: impl Iterator<Item = Container<'a>>) -> Option<Container<'a>> {
    let is_instructed = pod.object_meta().annotations().iter().any(|(name, _)| name.starts_with(ANNOTATION));
    let has_mark = |log: logs::Log| log.lines.iter().any(|line| line.starts_with(MARK));

    containers.find(|it| !is_instructed && logs::of_pod(case, pod, it.name(), false).is_some_and(has_mark))
}

fn add(case: &mut Case, pod: &Object, container: Container, part: Part) {
    case.add(StandIn { pod: pod.clone(), container: container.name().into(), image: container.image().into(), part });
}

/// Says that a stand-in has run in a container that fails, or has prepared its pod. Returns whether that is so.
pub fn of_container(case: &mut Case, pod: &Object, container: Container) -> bool {
    let earlier = pod.as_pod().spec().init_containers().iter().take_while(|it| it.name() != container.name());

    if let Some(init) = find(case, pod, earlier) {
        add(case, pod, init, Part::Provides);
    } else if find(case, pod, std::iter::once(container)).is_some() {
        add(case, pod, container, Part::Fails);
    } else {
        return false;
    }
    true
}

/// Says that a stand-in runs in the place of a program that might create objects in a namespace. Returns whether one
/// does.
pub fn of_namespace(case: &mut Case, namespace: &str) -> bool {
    let has_own_account = |pod: &Object| !matches!(pod.as_pod().spec().service_account_name(), "" | "default");
    let mut pods = case.select("Pod", namespace, &has_own_account);
    pods.truncate(PODS_MAX);

    // Such preparations usually run in init containers.
    let init = pods.iter().find_map(|pod| Some((pod, find(case, pod, pod.as_pod().spec().init_containers().iter())?)));
    let any = || pods.iter().find_map(|pod| Some((pod, find(case, pod, pod.as_pod().spec().containers().iter())?)));
    let Some((pod, container)) = init.or_else(any) else { return false };

    add(case, pod, container, Part::Provides);
    true
}
