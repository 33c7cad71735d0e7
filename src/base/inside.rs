//! Which component's inside is open, and its address: `?inside=scheduler`, or `?inside=kubelet/worker1`.

use crate::base::{
    dom,
    reactive::{Effect, RwSignal},
    router::{self, Router},
};
use protocol::decisions::{Component, Target};
use protocol::{Part, Program};
use wasm_bindgen::JsValue;

const PARAMETER: &str = "inside=";

/// The components in the order in which a new pod meets them, with their names in addresses.
pub const COMPONENTS: [(Component, &str); 8] = [
    (Component::Program(Program::ApiServer), "apiserver"),
    (Component::Etcd, "etcd"),
    (Component::Program(Program::ControllerManager), "controllers"),
    (Component::Program(Program::Scheduler), "scheduler"),
    (Component::Program(Program::Kubelet), "kubelet"),
    (Component::Program(Program::Runtime), "runtime"),
    (Component::Program(Program::KubeProxy), "kube-proxy"),
    (Component::Dns, "coredns"),
];

/// The inside of a part of the diagram, if it has one.
pub fn target_of(part: &Part) -> Option<Target> {
    let (component, instance) = match part {
        Part::Process(program, node) => (Component::Program(*program), node.clone()),
        // The notes call all members "etcd".
        Part::Member(name) => (Component::Etcd, (name != "etcd").then(|| name.clone())),
        Part::Pod { namespace, name } if namespace == "kube-system" && name.starts_with("coredns-") => {
            (Component::Dns, None)
        }
        Part::Other(name) if name == "coredns" => (Component::Dns, None),
        _ => return None,
    };
    Some(Target { component, instance })
}

/// Reads the value of the parameter; `None` for an unknown component.
pub fn parse(value: &str) -> Option<Target> {
    let mut segments = value.split('/');
    let name = segments.next()?;
    let (component, _) = COMPONENTS.into_iter().find(|(_, known)| *known == name)?;
    Some(Target { component, instance: segments.find(|instance| !instance.is_empty()).map(str::to_owned) })
}

/// A query, with its `?`, that names another inside or none.
fn replace_in_query(query: &str, target: Option<&Target>) -> String {
    let own = target.and_then(|target| {
        let (_, name) = COMPONENTS.into_iter().find(|(component, _)| *component == target.component)?;
        let instance = target.instance.as_ref().map_or(String::new(), |instance| format!("/{instance}"));
        Some(format!("{PARAMETER}{name}{instance}"))
    });

    let others = query.split('&').filter(|pair| !pair.is_empty() && !pair.starts_with(PARAMETER));
    let pairs: Vec<&str> = others.chain(own.as_deref()).collect();
    if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
}

/// The open inside, kept in step with the address, so that links and the browser's Back work.
pub fn follow_address(router: Router) -> RwSignal<Option<Target>> {
    let addressed = move || parse(&router.asked(PARAMETER)?);
    let open = RwSignal::new(addressed());
    // A frame must not add to the history of the page around it.
    if router.embedded {
        return open;
    }

    Effect::new(move |_| {
        router.visits.track();
        router.has_returned.track();
        if open.get_untracked() != addressed() {
            open.set(addressed());
        }
    });
    Effect::new(move |_| {
        let target = open.get();
        if target != addressed() {
            write_address(target.as_ref(), addressed().is_none());
        }
    });
    open
}

fn write_address(target: Option<&Target>, is_new_entry: bool) -> Option<()> {
    let window = dom::window()?;
    let location = window.location();
    let address = location.pathname().ok()? + &replace_in_query(&router::query(), target) + &location.hash().ok()?;

    let history = window.history().ok()?;
    match is_new_entry {
        true => history.push_state_with_url(&JsValue::NULL, "", Some(&address)).ok(),
        false => history.replace_state_with_url(&JsValue::NULL, "", Some(&address)).ok(),
    }
}
