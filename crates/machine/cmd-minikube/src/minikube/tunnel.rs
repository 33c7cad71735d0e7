//! `minikube tunnel`: gives each Service of type `LoadBalancer` its cluster IP as the external one, as on Linux
//! (`pkg/minikube/tunnel`). The console needs no route to these addresses, because it runs on a node.

use super::{Done, Minikube};
use crate::cluster::{get, kubectl};
use calendar::micros::SECOND;
use json::{Value, json};
use shell::{Either, Signal, race};

const INTERVAL: u64 = 5 * SECOND;

impl Minikube<'_> {
    pub(super) async fn tunnel(&self) -> Done {
        let address = self.running().await?.swap_remove(0).address;
        let ranges = get(self.process, &["servicecidr/kubernetes"]).await.unwrap_or_default();
        let mut stop = Box::pin(self.process.catch(&[Signal::Int, Signal::Term, Signal::Hup]));
        let mut shown = None;
        loop {
            let state = self.set_addresses(true).await;
            // The real one repeats its status, which would bury your other commands when it runs in the background.
            if shown.as_ref() != Some(&state) {
                let (services, error) = state.as_ref().map_or_else(|why| ("", why.as_str()), |all| (all, "no errors"));
                self.print(format!(
                    "Status:\t\n\tmachine: {}\n\tpid: {}\n\troute: {} -> {address}\n\tminikube: Running\n\tservices: \
                     [{services}]\n    errors: \n\t\tminikube: no errors\n\t\trouter: no errors\n\t\tloadbalancer emulator: \
                     {error}\n",
                    self.profile,
                    self.process.pid(),
                    ranges["spec"]["cidrs"][0].text(),
                ));
                shown = Some(state);
            }
            if let Either::First(_) = race(&mut stop, self.process.sleep(INTERVAL)).await {
                // If the API server is down, the addresses stay, as after a crash of the real one.
                let _ = self.set_addresses(false).await;
                return Ok(());
            }
        }
    }

    /// Adds or removes the external addresses, except for those of another load balancer. Returns the Services' names.
    async fn set_addresses(&self, is_on: bool) -> Result<String, String> {
        let list = get(self.process, &["services", "--all-namespaces"]).await?;
        let mut names = Vec::new();
        for service in list["items"].items().iter().filter(|service| service["spec"]["type"] == "LoadBalancer") {
            let (own, now) = (&service["spec"]["clusterIP"], &service["status"]["loadBalancer"]["ingress"][0]["ip"]);
            if !now.is_null() && now != own {
                continue;
            }
            let [namespace, name] = ["namespace", "name"].map(|field| service["metadata"][field].text());
            if now.is_null() == is_on {
                let ingress = if is_on { json!([{ "ip": own }]) } else { Value::Null };
                let patch = json!({ "status": { "loadBalancer": { "ingress": ingress } } }).to_string();
                let words =
                    ["patch", "service", name, "-n", namespace, "--subresource=status", "--type=merge", "-p", &patch];
                kubectl(self.process, &words).await?;
            }
            names.push(name);
        }
        Ok(names.join(", "))
    }
}
