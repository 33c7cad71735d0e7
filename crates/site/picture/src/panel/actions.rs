//! What the buttons at the end of an object's panel run in the console.

use super::commands::place;
use page::words::quoted;
use protocol::Subject;
use protocol::facts::{Facts, ServiceAddress};
use protocol::objects::{Card, CardRole, ObjectsView, Space};

/// A button, and its command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    pub label: &'static str,
    pub command: String,
    pub result: Outcome,
}

/// Where you see what a command has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It changes the cluster, or its traffic.
    InPicture,
    InConsole,
    /// It keeps a terminal for itself.
    InNewTerminal,
}

/// The card of an object, if the view has one.
pub fn card_of<'a>(objects: &'a ObjectsView, subject: &Subject) -> Option<&'a Card> {
    objects.spaces.iter().flat_map(Space::cards).find(|card| card.role == CardRole::Object && card.subject == *subject)
}

/// The number of pods that an object wants, if that is yours to change. A Deployment would scale its ReplicaSet back.
pub fn replicas(card: &Card) -> Option<u32> {
    match (card.subject.kind.as_str(), &card.facts) {
        ("Deployment" | "StatefulSet", Facts::Owner(owner)) => Some(owner.wanted),
        _ => None,
    }
}

/// `deployment web -n shop`
fn arguments(subject: &Subject) -> String {
    format!("{} {}{}", subject.kind.to_lowercase(), quoted(&subject.name), place(&subject.namespace))
}

pub fn scale(subject: &Subject, replicas: u32) -> String {
    let Subject { kind, namespace, name } = subject;
    format!("kubectl scale {} {} --replicas={replicas}{}", kind.to_lowercase(), quoted(name), place(namespace))
}

/// All but scaling, for an object that exists.
pub fn actions(subject: &Subject, card: Option<&Card>) -> Vec<Action> {
    let action = |label, command, result| Action { label, command, result };
    let name = quoted(&subject.name) + &place(&subject.namespace);

    match (subject.kind.as_str(), card.map(|card| &card.facts)) {
        ("Pod", _) => vec![
            action("Delete", format!("kubectl delete {}", arguments(subject)), Outcome::InPicture),
            action("Read the log", format!("kubectl logs {name} --tail=20"), Outcome::InConsole),
            action("Open a terminal here", format!("kubectl exec -it {name} -- sh"), Outcome::InNewTerminal),
        ],
        ("Deployment" | "StatefulSet" | "DaemonSet", _) => {
            vec![action("Restart", format!("kubectl rollout restart {}", arguments(subject)), Outcome::InPicture)]
        }
        (_, Some(Facts::Service(service))) => match (&service.address, service.ports.first()) {
            (ServiceAddress::ClusterIp(address), Some(port)) => {
                // It ends after about a minute, because a stored session has to simulate every request again.
                let request = format!("curl -sSI -m 1 {address}:{} | grep HTTP", port.port);
                let command = format!("for i in {{1..120}}; do {request}; sleep 0.5; done");
                vec![action("Send visitors", command, Outcome::InPicture)]
            }
            _ => Vec::new(),
        },
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::first_scene;

    fn subject(kind: &str, namespace: &str, name: &str) -> Subject {
        Subject { kind: kind.into(), namespace: namespace.into(), name: name.into() }
    }

    fn commands(subject: &Subject) -> Vec<String> {
        let objects = first_scene().0.known.objects.open().unwrap();
        actions(subject, card_of(&objects, subject)).into_iter().map(|action| action.command).collect()
    }

    #[test]
    fn each_command_names_its_object_and_its_namespace() {
        assert_eq!(
            commands(&subject("Pod", "shop", "cart")),
            [
                "kubectl delete pod cart -n shop",
                "kubectl logs cart -n shop --tail=20",
                "kubectl exec -it cart -n shop -- sh"
            ]
        );
        assert_eq!(
            commands(&subject("Deployment", "default", "web")),
            ["kubectl rollout restart deployment web -n default"]
        );
        assert_eq!(
            commands(&subject("Service", "default", "website")),
            ["for i in {1..120}; do curl -sSI -m 1 10.96.123.123:80 | grep HTTP; sleep 0.5; done"]
        );
        assert_eq!(
            scale(&subject("StatefulSet", "shop", "db"), 2),
            "kubectl scale statefulset db --replicas=2 -n shop"
        );
    }

    #[test]
    fn a_replica_set_is_left_to_its_deployment() {
        let objects = first_scene().0.known.objects.open().unwrap();
        let wanted = |kind, name| replicas(card_of(&objects, &subject(kind, "default", name)).unwrap());

        assert_eq!((wanted("Deployment", "web"), wanted("ReplicaSet", "web-0")), (Some(3), None));
        assert!(commands(&subject("ReplicaSet", "default", "web-0")).is_empty());
    }
}
