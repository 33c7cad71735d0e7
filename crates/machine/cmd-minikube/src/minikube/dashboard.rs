//! `minikube dashboard`: a page with the workloads and Services, in place of the Kubernetes Dashboard.

use super::{Done, GUEST_ERROR, Minikube};
use crate::cluster::kubectl;

const KINDS: [&str; 7] = ["Deployments", "StatefulSets", "DaemonSets", "Jobs", "CronJobs", "Pods", "Services"];

impl Minikube<'_> {
    pub(super) fn explain_dashboard(&self) {
        self.process.notice(
            "Kubarium cannot run the Kubernetes Dashboard: minikube dashboard lists the workloads and Services of this \
             moment instead; the tab Objects shows them live.",
        );
    }

    pub(super) async fn dashboard(&self) -> Done {
        self.running().await?;
        self.explain_dashboard();
        let mut page =
            "<!doctype html>\n<title>Workloads</title>\n<h1>Workloads in the namespace default</h1>\n".to_owned();
        for kind in KINDS {
            let table = kubectl(self.process, &["get", &kind.to_lowercase(), "--namespace=default"]).await;
            let table = table.map_err(|why| self.exit("SVC_CHECK_TIMEOUT", GUEST_ERROR, &why))?;
            if !table.is_empty() {
                page += &format!("<h2>{kind}</h2>\n<pre>{}</pre>\n", table.replace('&', "&amp;").replace('<', "&lt;"));
            }
        }
        let path = self.path("dashboard.html");
        self.write(&path, &page)?;
        let url = format!("file://{path}");
        if self.options.has("--url") {
            self.process
                .notice("Your browser cannot open files of the simulated machine: use xdg-open URL for a preview.");
            self.print(format!("{url}\n"));
        } else {
            self.say("🎉", &format!("Opening {url} in your default browser..."));
            crate::browser::open(self.process, &url).await;
        }
        Ok(())
    }
}
