//! `minikube service`: the node ports of Services (`pkg/minikube/service`).

use super::{Done, GUEST_ERROR, Minikube, USAGE, row};
use crate::cluster::get;
use calendar::micros::SECOND;
use json::Value;

const SERVICE_NOT_FOUND: i32 = 115;
/// How often it looks for a running pod, once a second.
const ATTEMPTS: u32 = 20;

impl Minikube<'_> {
    async fn services(&self, scope: &str) -> Done<Vec<Value>> {
        let list = get(self.process, &["services", scope]).await;
        let list = list.map_err(|why| self.exit("SVC_LIST", GUEST_ERROR, &why))?;
        Ok(list["items"].items().to_vec())
    }

    /// The name of each port of a Service, and its URL at `address`. `field` selects the number.
    fn urls(&self, service: &Value, address: &str, field: &str) -> Vec<(String, String)> {
        let scheme = if self.options.has("--https") { "https" } else { "http" };
        let url = |port: &Value| {
            let name = port["name"].as_str().map(|name| format!("{name}/")).unwrap_or_default();
            Some((format!("{name}{}", port["port"]), format!("{scheme}://{address}:{}", port[field].as_u64()?)))
        };
        service["spec"]["ports"].items().iter().filter_map(url).collect()
    }

    fn print_services(&self, services: &[&Value], address: &str) {
        let mut rows = vec![row(["NAMESPACE", "NAME", "TARGET PORT", "URL"])];
        for service in services {
            let mut names = ["namespace", "name"].map(|field| service["metadata"][field].text());
            let urls = self.urls(service, address, "nodePort");
            if urls.is_empty() {
                rows.push(row([names[0], names[1], "No node port", ""]));
            }
            for (port, url) in &urls {
                let [namespace, name] = std::mem::take(&mut names);
                rows.push(row([namespace, name, port, url]));
            }
        }
        self.table(&rows);
    }

    pub(super) async fn list_services(&self) -> Done {
        let nodes = self.running().await?;
        let scope = self.options.value("--namespace").map(|namespace| format!("--namespace={namespace}"));
        let services = self.services(scope.as_deref().unwrap_or("--all-namespaces")).await?;
        self.print_services(&services.iter().collect::<Vec<_>>(), &nodes[0].address);
        Ok(())
    }

    /// Waits until a pod of a Service runs (`CheckServicePods`).
    async fn wait_for_pod(&self, service: &Value, scope: &str) -> Done {
        let Some(selector) = service["spec"]["selector"].as_object() else { return Ok(()) };
        let labels: Vec<String> = selector.iter().map(|(key, value)| format!("{key}={}", value.text())).collect();
        for _ in 0..ATTEMPTS {
            let pods = get(self.process, &["pods", scope, "--selector", &labels.join(",")]).await.unwrap_or_default();
            if pods["items"].items().iter().any(|pod| pod["status"]["phase"] == "Running") {
                return Ok(());
            }
            self.process.sleep(SECOND).await;
        }
        let why =
            format!("service not available: no running pod for service {} found", service["metadata"]["name"].text());
        Err(self.exit("SVC_UNREACHABLE", SERVICE_NOT_FOUND, &why))
    }

    pub(super) async fn open_services(&self, names: &[&str]) -> Done {
        if names.is_empty() != self.options.has("--all") {
            return Err(self.exit("MK_USAGE", USAGE, "You must specify service name(s) or --all"));
        }
        let nodes = self.running().await?;
        let namespace = self.options.value("--namespace").unwrap_or("default");
        let scope = format!("--namespace={namespace}");
        let mut services = self.services(&scope).await?;
        services.retain(|service| names.is_empty() || names.contains(&service["metadata"]["name"].text()));
        if services.is_empty() {
            let name = names.first().unwrap_or(&"");
            let why = format!(
                "Service '{name}' was not found in '{namespace}' namespace.\nYou may select another namespace by using \
                 'minikube service {name} -n <namespace>'. Or list out all the services using 'minikube service list'"
            );
            return Err(self.exit("SVC_NOT_FOUND", SERVICE_NOT_FOUND, &why));
        }
        for service in &services {
            self.wait_for_pod(service, &scope).await?;
            self.open_service(service, &nodes[0].address).await?;
        }
        Ok(())
    }

    async fn open_service(&self, service: &Value, address: &str) -> Done {
        let name = format!("{}/{}", service["metadata"]["namespace"].text(), service["metadata"]["name"].text());
        if !self.options.has("--url") {
            self.print_services(&[service], address);
        }
        let mut urls = self.urls(service, address, "nodePort");
        if urls.is_empty() {
            self.say("😿", &format!("service {name} has no node port"));
            let own = service["spec"]["clusterIP"].text();
            if matches!(own, "" | "None") || self.options.has("--all") {
                return Ok(());
            }
            self.process.notice(
                "Kubarium's minikube opens no tunnel to a Service without a node port: it uses the cluster IP, which the \
                 console can reach because it runs on a node.",
            );
            urls = self.urls(service, own, "port");
        }
        if self.options.has("--url") {
            self.process.notice(
                "Your browser cannot reach addresses in the simulated cluster: use curl URL, or xdg-open URL for a preview.",
            );
            urls.iter().for_each(|(_, url)| self.print(format!("{url}\n")));
        } else if let Some((_, url)) = urls.first() {
            self.say("🎉", &format!("Opening service {name} in default browser..."));
            crate::browser::open(self.process, url).await;
        }
        Ok(())
    }
}
