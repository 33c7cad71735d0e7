//! The text of the pages that the site's code draws, for search engines and for the time until that code has loaded.

use anyhow::{Context, Result};
use lesson::exam::DOMAINS;
use lesson::folder::Content;
use lesson::html::escape;
use lesson::site::PAGES;
use lesson::trial;

/// The HTML for the page with this path.
///
/// # Errors
/// If the site has no such page.
pub fn introduction(content: &Content, path: &str) -> Result<String> {
    if let Some(trial) = content.trials.iter().find(|trial| path.strip_prefix(trial::FOLDER) == Some(&trial.track)) {
        let (title, summary) = (escape(&trial.title()), escape(&trial.summary));
        return Ok(format!("<div class=\"note\"><h1>{title}</h1><p class=\"summary\">{summary}</p></div>"));
    }

    let page = PAGES.iter().find(|page| page.path == path).with_context(|| format!("there is no page {path}"))?;
    let text = match path {
        "exam" => exam(content),
        "incidents" => "<p>You get a broken Kubernetes cluster and a symptom, but not the cause. Troubleshoot it with kubectl, \
            with logs and events, and with ssh on the nodes. Any repair counts if the system works again. Afterward, a \
            debrief leads from the fault to the symptom.</p>".into(),
        "playground" => "<p>Edit Kubernetes manifests beside a simulated cluster, and install them with kubectl, Kustomize or \
            Helm. You see how Deployments, pods, Services and Ingresses belong together, and why one of them does not work. \
            Your files stay in your browser.</p>".into(),
        "cluster" => "<p>The diagram shows the control plane with API server, etcd, scheduler and controller manager, and the \
            nodes with kubelet, container runtime and kube-proxy. Look inside a component to see what it decides, or stop \
            it to see what fails.</p>".into(),
        "console" => "<p>The shell has pipes, files, jq, vi and nano. Its cluster is simulated in your browser, so there is \
            nothing to install.</p>".into(),
        _ => String::new(),
    };

    Ok(format!("<div class=\"note\">{}<div class=\"prose\">{text}</div></div>", super::index_head(page)))
}

fn exam(content: &Content) -> String {
    let domains = |exam: &str| {
        let names: Vec<_> = DOMAINS.iter().filter(|domain| domain.exam == exam).map(|domain| domain.name).collect();
        escape(&names.join("; "))
    };

    format!(
        "<p>This is not an official exam. Each attempt draws from {} hands-on tasks, with new values, and the state of \
         the cluster decides your score.</p>\
         <p>Certified Kubernetes Administrator: {}.</p><p>Certified Kubernetes Application Developer: {}.</p>",
        content.pool.tasks.len(),
        domains("CKA"),
        domains("CKAD"),
    )
}
