//! kube-webhook-certgen, with which charts create the certificate of an admission webhook and register its CA.

use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Kind};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::Certificate;
use container_api::flag;
use json::json;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("kube-webhook-certgen", |process, net| Box::pin(run(process, net)))], ..PLAIN };

async fn run(process: Process, net: PodNet) -> i32 {
    let api = Api::new(&process, net);
    let setting = |name, usual| flag(&process.args, name).unwrap_or(usual);
    let (secrets, name) = (Kind::SECRETS.within(setting("namespace", "")).path(), setting("secret-name", ""));
    match process.args.get(1).map(String::as_str) {
        Some("create") => {
            let issue = |subject: &str, hosts: Vec<String>| {
                let (subject, issuer, key) =
                    (subject.to_owned(), "nil1".to_owned(), format!("{:016x}", process.random()));
                Certificate { subject, issuer, hosts, key, ..Certificate::default() }.short()
            };
            let (authority, _) = issue("nil1", Vec::new());
            let (certificate, key) = issue("nil2", setting("host", "").split(',').map(str::to_owned).collect());
            let mut secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name }, "data": {} });
            for (field, usual, pem) in
                [("ca-name", "ca", authority), ("cert-name", "cert", certificate), ("key-name", "key", key)]
            {
                secret["data"][setting(field, usual)] = STANDARD.encode(pem).into();
            }
            api.send("POST", &secrets, &secret).await;
        }
        Some("patch") => {
            let Some(secret) = api.get(&format!("{secrets}/{name}")).await else { return 1 };
            for kind in ["validating", "mutating"] {
                if process.args.contains(&format!("--patch-{kind}=false")) {
                    continue;
                }
                let name = setting("webhook-name", "");
                let path = format!("/apis/admissionregistration.k8s.io/v1/{kind}webhookconfigurations/{name}");
                let Some(mut configuration) = api.get(&path).await else { return 1 };
                for webhook in configuration["webhooks"].as_array_mut().into_iter().flatten() {
                    webhook["clientConfig"]["caBundle"] = secret["data"][setting("ca-name", "ca")].clone();
                    if webhook["name"] != super::ingress_nginx::WEBHOOK {
                        process.notice(
                "Kubarium cannot run the admission webhook of this chart, so its kube-webhook-certgen sets the failurePolicy \
                             to Ignore: objects are accepted without its checks.",
            );
                        webhook["failurePolicy"] = "Ignore".into();
                    }
                }
                api.send("PUT", &path, &configuration).await;
            }
        }
        _ => api.fail("the command must be create or patch"),
    }
    i32::from(api.has_failed())
}
