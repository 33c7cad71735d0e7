//! The phase `addon`: CoreDNS and kube-proxy (`cmd/kubeadm/app/phases/addons`).

use json::Value;
use kube_api::kubeadm::{OBJECTS, backdate};

use super::Init;
use super::files::address;
use crate::configuration::merge;
use crate::connection::put;
use crate::images::REPOSITORY;
use kube_client::client::Body;
use kube_client::failure::Failure;

/// The kinds of these objects, and the paths under which they are created.
const KINDS: [(&str, &str, &str); 9] = [
    ("ConfigMap", "/api/v1", "configmaps"),
    ("ServiceAccount", "/api/v1", "serviceaccounts"),
    ("Service", "/api/v1", "services"),
    ("Deployment", "/apis/apps/v1", "deployments"),
    ("DaemonSet", "/apis/apps/v1", "daemonsets"),
    ("ClusterRole", "/apis/rbac.authorization.k8s.io/v1", "clusterroles"),
    ("ClusterRoleBinding", "/apis/rbac.authorization.k8s.io/v1", "clusterrolebindings"),
    ("Role", "/apis/rbac.authorization.k8s.io/v1", "roles"),
    ("RoleBinding", "/apis/rbac.authorization.k8s.io/v1", "rolebindings"),
];

pub async fn install(init: &Init) -> Result<(), Failure> {
    for (part, shown) in [("coredns", "CoreDNS"), ("kube-proxy", "kube-proxy")] {
        if !init.begin("addon", part) {
            continue;
        }
        if init.cli.flags.bool("print-manifest") {
            objects(init, part).iter().for_each(|object| init.cli.print(format!("---\n{}", yaml::write(object))));
            continue;
        }
        if !init.settings.dry_run {
            apply(init, part).await?;
        }
        init.say(format_args!("[addons] Applied essential addon: {shown}"));
    }
    Ok(())
}

/// Whether an object belongs to an addon.
fn is_of(object: &Value, part: &str) -> bool {
    let name = object["metadata"]["name"].text();
    match part {
        "coredns" => name.contains("coredns") || name == "kube-dns",
        _ => name.contains("kube-proxy") || name == "kubeadm:node-proxier",
    }
}

/// Adapts the configurations of CoreDNS and kube-proxy to this cluster.
fn adapt(object: &mut Value, init: &Init) {
    backdate(object, init.cli.revision);

    let Some(Value::Object(data)) = object.get_mut("data") else { return };
    let file = &init.settings.file;
    if let (Some(Value::String(text)), Some(domain)) =
        (data.get_mut("Corefile"), file.cluster["networking"]["dnsDomain"].as_str())
    {
        *text = text.replace("cluster.local", domain).into();
    }
    if let Some(Value::String(text)) = data.get_mut("kubeconfig.conf") {
        *text = text.replace("172.18.0.10:6443", &init.outside).into();
    }
    if let Some(Value::String(text)) = data.get_mut("config.conf") {
        let mut config = yaml::documents(text).unwrap_or_default().into_iter().next().unwrap_or_default();
        config["clusterCIDR"] = init.settings.pod_subnet.as_str().into();
        merge(&mut config, &file.proxy);
        *text = yaml::write(&config).trim_end().into();
    }
}

/// The objects of an addon, with the settings of this cluster.
fn objects(init: &Init, part: &str) -> Vec<Value> {
    let settings = &init.settings;
    let mut text = OBJECTS.replace("10.96.0.10", &address(&settings.service_subnet, 10));
    if settings.repository() != REPOSITORY {
        // Only the default registry has a directory for CoreDNS.
        text = text.replace("/coredns/coredns:", "/coredns:").replace(REPOSITORY, settings.repository());
    }

    let mut objects = json::from_str(&text.replace("RELEASE", &settings.version)).unwrap_or_default().into_items();
    objects.retain(|object| is_of(object, part));
    objects.iter_mut().for_each(|object| adapt(object, init));
    objects
}

async fn apply(init: &Init, part: &str) -> Result<(), Failure> {
    let client = init.client()?;
    for mut object in objects(init, part) {
        let Some((_, root, plural)) = KINDS.iter().find(|(kind, ..)| object["kind"] == *kind) else { continue };
        let path = match object["metadata"]["namespace"].as_str() {
            Some(namespace) => format!("{root}/namespaces/{namespace}/{plural}"),
            None => format!("{root}/{plural}"),
        };
        let own_path = format!("{path}/{}", object["metadata"]["name"].text());

        if part == "coredns"
            && matches!(*plural, "configmaps" | "deployments")
            && let Ok(stored) = client.get(&own_path).await
        {
            keep_dns_settings(&mut object, &stored);
        }

        match put(&client, &path, &object).await {
            // The server finds the address taken before it finds the name taken (`createDNSService`).
            Err(failure) if *plural == "services" && failure.reason() == "Invalid" => {
                let updated = client.send("PUT", &own_path, Body::Json(&object)).await;
                updated.map_err(|failure| failure.because("unable to create/update the DNS service: "))?;
            }
            result => result?,
        }
    }
    Ok(())
}

/// Keeps CoreDNS's number of replicas, and a Corefile with other plugins or options than the default one (`dns/dns.go`).
fn keep_dns_settings(object: &mut Value, stored: &Value) {
    fn directives(map: &Value) -> Vec<&str> {
        map["data"]["Corefile"].text().lines().filter_map(|line| line.split_whitespace().next()).collect()
    }

    if object["kind"] == "Deployment" {
        object["spec"]["replicas"] = stored["spec"]["replicas"].clone();
    } else if !directives(stored).is_empty() && directives(stored) != directives(object) {
        object["data"] = stored["data"].clone();
    }
}
