//! The commands that show the same as a panel.

use page::words::quoted;
use protocol::{Part, objects::ObjectDetails};

/// How `etcdctl` reaches the member on a control plane node that kubeadm has set up.
const ETCDCTL: &str = "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key";

/// A section of the details of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    Status,
    Events,
    Yaml,
    Key,
    Why,
}

impl Section {
    pub fn label(self) -> &'static str {
        match self {
            Self::Status => "Status",
            Self::Events => "Events",
            Self::Yaml => "YAML",
            Self::Key => "In etcd",
            Self::Why => "Why?",
        }
    }

    /// The command that shows this section of an object.
    pub fn command(self, details: &ObjectDetails) -> String {
        let resource = &details.resource;
        let name = quoted(&details.subject.name);
        let at = place(&details.subject.namespace);

        match self {
            Self::Status | Self::Why => format!("kubectl describe {resource} {name}{at}"),
            Self::Events => format!("kubectl events --for {resource}/{name}{at}"),
            Self::Yaml => format!("kubectl get {resource} {name}{at} -o yaml"),
            Self::Key => format!("{ETCDCTL} get {}", quoted(&details.key)),
        }
    }
}

/// The flag for an object's namespace, if it has one. Even `default` needs it, because you can make another one current.
pub fn place(namespace: &str) -> String {
    if namespace.is_empty() { String::new() } else { format!(" -n {namespace}") }
}

/// The commands that show more about a pod, a Service or a node; none for anything else.
pub fn commands(part: &Part) -> Vec<String> {
    let (Part::Pod { namespace, name } | Part::Service { namespace, name }) = part else {
        let Part::Node(name) = part else { return Vec::new() };
        return vec![format!("kubectl describe node {name}")];
    };
    let at = place(namespace);
    match part {
        Part::Pod { .. } => vec![
            format!("kubectl describe pod {name}{at}"),
            format!("kubectl logs {name}{at}"),
            format!("kubectl exec -it {name}{at} -- sh"),
        ],
        _ => vec![
            format!("kubectl describe service {name}{at}"),
            format!("kubectl get endpointslices -l kubernetes.io/service-name={name}{at}"),
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Subject;

    #[test]
    fn commands_contain_the_namespace() {
        assert_eq!(commands(&"pod default/web-1".into())[1], "kubectl logs web-1 -n default");
        assert_eq!(commands(&"pod kube-system/dns".into())[0], "kubectl describe pod dns -n kube-system");
        assert_eq!(commands(&"service shop/cart".into())[0], "kubectl describe service cart -n shop");
        assert_eq!(commands(&"kubelet worker1".into()), Vec::<String>::new());
    }

    #[test]
    fn a_command_names_its_object_in_one_word() {
        let details = ObjectDetails {
            subject: Subject { kind: "Role".into(), namespace: "shop".into(), name: "it's mine".into() },
            resource: "role".into(),
            facts: Vec::new(),
            events: Vec::new(),
            yaml: String::new(),
            key: String::new(),
            revision: 1,
        };
        assert_eq!(Section::Yaml.command(&details), r"kubectl get role 'it'\''s mine' -n shop -o yaml");
    }
}
