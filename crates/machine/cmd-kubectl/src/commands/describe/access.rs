//! ConfigMaps, Secrets, ServiceAccounts and roles.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::Value;
use kube_api::kinds::signing_status;

use super::writer::{Writer, formatted, keys, plain, string, time};
use super::{head, marks};
use crate::age;
use crate::commands::rules;

pub fn config_map(w: &mut Writer, object: &Value) {
    head(w, object);
    marks(w, object);
    w.line(0, "\nData\n====");
    for key in keys(&object["data"]) {
        w.line(0, format_args!("{key}:\n----"));
        w.line(0, plain(&object["data"][&key]));
        w.line(0, "");
    }
    w.line(0, "\nBinaryData\n====");
    for key in keys(&object["binaryData"]) {
        let size = STANDARD.decode(plain(&object["binaryData"][&key])).map_or(0, |bytes| bytes.len());
        w.line(0, format_args!("{key}: {size} bytes"));
    }
    w.line(0, "");
}

pub fn secret(w: &mut Writer, object: &Value) {
    head(w, object);
    marks(w, object);
    let kind = string(&object["type"]);
    w.line(0, format_args!("\nType:\t{kind}"));
    w.line(0, "\nData\n====");
    for key in keys(&object["data"]) {
        let bytes = STANDARD.decode(plain(&object["data"][&key])).unwrap_or_default();
        match key == "token" && kind == "kubernetes.io/service-account-token" {
            true => w.field(0, &key, String::from_utf8_lossy(&bytes)),
            false => w.field(0, &key, format_args!("{} bytes", bytes.len())),
        }
    }
}

/// A CertificateSigningRequest, with the decoded request.
pub fn signing_request(w: &mut Writer, object: &Value) {
    let (meta, spec) = (&object["metadata"], &object["spec"]);
    w.field(0, "Name", string(&meta["name"]));
    w.field(0, "Labels", formatted(&meta["labels"]));
    w.field(0, "Annotations", formatted(&meta["annotations"]));
    w.field(0, "CreationTimestamp", time(&meta["creationTimestamp"]));
    w.field(0, "Requesting User", string(&spec["username"]));
    w.some(0, "Signer", &string(&spec["signerName"]));
    if let Some(seconds) = spec["expirationSeconds"].as_i64() {
        w.field(0, "Requested Duration", age::human(seconds));
    }
    w.field(0, "Status", signing_status(object));
    let pem = STANDARD.decode(string(&spec["request"])).unwrap_or_default();
    let Some(request) = machine_api::Certificate::read_request(&pem) else { return };
    w.line(0, format_args!("Subject:\n\tCommon Name:\t{}\n\tSerial Number:\t", request.subject));
    let (addresses, names): (Vec<String>, Vec<String>) =
        request.hosts.into_iter().partition(|host| host.parse::<std::net::IpAddr>().is_ok());
    let has_alternatives = !addresses.is_empty() || !names.is_empty();
    let title = if has_alternatives { "Subject Alternative Names:\n" } else { "" };
    for (before, title, values) in
        [("", "Organization", request.groups), (title, "DNS Names", names), ("", "IP Addresses", addresses)]
    {
        w.text(0, before);
        if !values.is_empty() {
            w.line(0, format_args!("\t{title}:\t{}", values.join("\n\t\t")));
        }
    }
}

pub fn service_account(w: &mut Writer, object: &Value) {
    head(w, object);
    marks(w, object);
    let names: Vec<String> = object["imagePullSecrets"].items().iter().map(|one| string(&one["name"])).collect();
    w.list("Image pull secrets", &names);
}

pub fn role(w: &mut Writer, object: &Value) {
    w.field(0, "Name", string(&object["metadata"]["name"]));
    marks(w, object);
    w.line(0, "PolicyRule:");
    w.line(1, "Resources\tNon-Resource URLs\tResource Names\tVerbs");
    w.line(1, "---------\t-----------------\t--------------\t-----");
    for row in rules::rows(object["rules"].items()) {
        w.line(1, row.join("\t"));
    }
}

pub fn binding(w: &mut Writer, object: &Value) {
    w.field(0, "Name", string(&object["metadata"]["name"]));
    marks(w, object);
    w.line(0, "Role:");
    w.field(1, "Kind", string(&object["roleRef"]["kind"]));
    w.field(1, "Name", string(&object["roleRef"]["name"]));
    w.line(0, "Subjects:");
    w.line(1, "Kind\tName\tNamespace");
    w.line(1, "----\t----\t---------");
    for subject in object["subjects"].items() {
        let (kind, name, namespace) =
            (string(&subject["kind"]), string(&subject["name"]), string(&subject["namespace"]));
        w.line(1, format_args!("{kind}\t{name}\t{namespace}"));
    }
}
