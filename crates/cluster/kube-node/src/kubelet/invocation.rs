//! The parameters of a container's program that is a separate process: arguments, version, and the files from the
//! container's volumes.

use super::actor::Kubelet;
use super::volumes::keys;
use container_api::File;
use json::Value;
use kube_api::User;
use kube_runtime::Invocation;
use kube_runtime::kubeconfig::ACCOUNT;

impl Kubelet {
    /// The parameters for the program of a pod's container.
    pub(super) fn invocation(&self, uid: &str, spec: &Value, argv: &[&str]) -> Invocation {
        let (_, release) = spec["image"].as_str().and_then(|image| image.rsplit_once(':')).unwrap_or_default();
        let mut invocation = Invocation {
            arguments: argv.iter().map(|word| (*word).to_owned()).collect(),
            release: release.to_owned(),
            machine: self.setup.disk.process.machine.clone(),
            ..Invocation::default()
        };
        let Some(worker) = self.workers.get(uid) else { return invocation };
        let node_name =
            spec["env"].items().iter().find(|one| one["valueFrom"]["fieldRef"]["fieldPath"] == "spec.nodeName");
        if let Some(variable) = node_name {
            let reference = format!("$({})", variable["name"].text());
            invocation.arguments.iter_mut().for_each(|word| *word = word.replace(&reference, &self.config.name));
        }

        if super::statics::is_etcd(&invocation.arguments)
            && !spec["env"].is_null()
            && let Some(made) = self.runtime.sandbox(uid).and_then(|sandbox| sandbox.last(spec["name"].text()))
            && let Some(container) = self.container_of(uid, &made.id, &Default::default())
        {
            invocation.arguments = container.spec.args;
            invocation.variables = container.spec.env.to_vec();
        }
        if !worker.is_static {
            let (namespace, account) = (worker.pod.namespace(), worker.pod.text("/spec/serviceAccountName"));
            let groups = ["system:serviceaccounts", &format!("system:serviceaccounts:{namespace}")].map(str::to_owned);
            let name = format!("system:serviceaccount:{namespace}:{account}");
            invocation.account = Some(User::new(name, groups.into()));
        }

        for mount in spec["volumeMounts"].items() {
            let volume = worker.pod.list("/spec/volumes").iter().find(|volume| volume["name"] == mount["name"]);
            let (Some(inside), Some(volume)) = (mount["mountPath"].as_str(), volume) else { continue };
            let inside = inside.trim_end_matches('/');
            if let Some(outside) = volume["hostPath"]["path"].as_str() {
                let outside = format!("{}/{}", outside.trim_end_matches('/'), mount["subPath"].text());

                invocation.mounts.push((inside.to_owned(), outside.trim_end_matches('/').to_owned()));
            } else if inside == ACCOUNT {
                // The account stands for its token.
                invocation.files.insert(format!("{ACCOUNT}/token"), Default::default());
                invocation.files.insert(format!("{ACCOUNT}/ca.crt"), self.setup.settings.authority.clone().into());
            } else {
                let content = keys(&worker.read, volume, 0o644).into_iter();
                let path = |file: &File| format!("{inside}/{}", file.path);
                invocation.files.extend(content.map(|file| (path(&file), file.content.into())));
            }
        }
        invocation.mount(&mut self.setup.disk.process.files.iter().map(|(path, content)| (path, content.clone())));
        invocation
    }
}
