//! The AppArmor and seccomp profiles of containers (`pkg/kubelet/kuberuntime/security_context.go`, and
//! `internal/cri/server` in containerd).

use super::actor::Kubelet;
use super::eviction::CRITICAL;
use super::security::setting;
use super::startup::Disk;
use super::status::quality;
use container_api::{Profiles, SECCOMP_PROFILES, SYSTEM_CALLS, apparmor_profile};
use json::Value;
use kube_api::Object;
use kube_runtime::client::units;

/// Before there was a field, an annotation named the AppArmor profile of a container.
const ANNOTATION: &str = "container.apparmor.security.beta.kubernetes.io";

/// The profiles of a container, with the files of its node.
///
/// # Errors
/// The node does not have a profile.
pub(super) fn of(pod: &Object, spec: &Value, disk: &Disk) -> Result<Profiles, String> {
    if spec["securityContext"]["privileged"] == true {
        return Ok(Profiles { label: "unconfined".into(), ..Profiles::default() });
    }
    let named = |name: &str| setting(pod, spec, name)["localhostProfile"].text().to_owned();
    let key = format!("{ANNOTATION}/{}", spec["name"].text());
    let annotated = pod["metadata"]["annotations"][key].text();
    let apparmor = match (setting(pod, spec, "appArmorProfile")["type"].as_str(), annotated.split_once('/')) {
        (Some("Localhost"), _) => Some(named("appArmorProfile")),
        (None, Some(("localhost", name))) => Some(name.to_owned()),
        _ => None,
    };
    let (label, rules) = match apparmor {
        Some(name) => {
            let why =
                "failed to get container spec opts: failed to generate apparmor spec opts: apparmor profile not found";
            let rules = disk.file(&apparmor_profile(&name)).ok_or_else(|| format!("{why} {name}"))?;
            (format!("{name} (enforce)"), String::from_utf8_lossy(rules).into_owned())
        }
        None if annotated == "unconfined" || setting(pod, spec, "appArmorProfile")["type"] == "Unconfined" => {
            ("unconfined".to_owned(), String::new())
        }
        None => ("cri-containerd.apparmor.d (enforce)".to_owned(), String::new()),
    };
    let seccomp = setting(pod, spec, "seccompProfile")["type"].text();
    let mut refused = Vec::new();
    if seccomp == "Localhost" {
        let path = format!("{SECCOMP_PROFILES}/{}", named("seccompProfile"));
        let failed =
            |why: &str| format!("failed to create containerd container: cannot load seccomp profile \"{path}\": {why}");
        let text = disk.file(&path).ok_or_else(|| failed(&format!("open {path}: no such file or directory")))?;
        let profile: Value = json::from_slice(text).map_err(|_| failed("decoding seccomp profile failed"))?;
        refused = refused_calls(&profile);
    }
    let is_filtered = !matches!(seccomp, "" | "Unconfined");
    let is_final = spec["securityContext"]["allowPrivilegeEscalation"] == false;
    Ok(Profiles { label, rules, is_filtered, refused, is_final, ..Profiles::default() })
}

impl Kubelet {
    /// The profiles of a container that could be created, with the kubelet's defaults.
    pub(super) fn profiles(&self, pod: &Object, spec: &Value) -> Profiles {
        let mut profiles = of(pod, spec, &self.setup.disk).unwrap_or_default();
        let has_none = setting(pod, spec, "seccompProfile").is_null() && spec["securityContext"]["privileged"] != true;
        profiles.is_filtered |= self.setup.settings.seccomp_default && has_none;
        // The more memory a container has requested, the later it is killed (`pkg/kubelet/qos/policy.go`).
        profiles.oom_score = match quality(pod) {
            _ if pod.number("/spec/priority").is_some_and(|priority| priority > CRITICAL) => -997,
            "Guaranteed" => -997,
            "BestEffort" => 1_000,
            _ => {
                let requested = units(&spec["resources"]["requests"]["memory"]).saturating_mul(1_000);
                (1_000 - requested / units(&self.config.memory.as_str().into()).max(1)).clamp(3, 999) as i16
            }
        };
        profiles.has_host_processes = pod["spec"]["hostPID"] == true;
        if pod["spec"]["hostUsers"] == false {
            // Each pod gets its own block of 65536 users (`pkg/kubelet/userns`).
            let block = pod.uid().get(..3).and_then(|digits| u32::from_str_radix(digits, 16).ok());
            profiles.root = (block.unwrap_or_default() + 1) << 16;
        }
        profiles
    }

    /// The seccomp filter of a container in JSON, if it has one. Of the runtime's own, this has no list of calls.
    pub(super) fn seccomp_filter(&self, uid: &str, name: &str) -> Option<String> {
        let worker = self.workers.get(uid)?;
        let spec = worker.container(name).filter(|spec| self.profiles(&worker.pod, spec).is_filtered)?;
        let Some(file) = setting(&worker.pod, spec, "seccompProfile")["localhostProfile"].as_str() else {
            let architectures = ["SCMP_ARCH_X86_64", "SCMP_ARCH_X86", "SCMP_ARCH_X32"].map(Value::from).to_vec();
            return Some(
                json::json!({ "defaultAction": "SCMP_ACT_ERRNO", "architectures": architectures }).to_string(),
            );
        };
        self.setup
            .disk
            .file(&format!("{SECCOMP_PROFILES}/{file}"))
            .map(|text| String::from_utf8_lossy(text).into_owned())
    }
}

/// The system calls that a profile refuses.
fn refused_calls(profile: &Value) -> Vec<String> {
    let allows =
        |action: &Value| ["SCMP_ACT_ALLOW", "SCMP_ACT_LOG", "SCMP_ACT_TRACE"].iter().any(|known| action == known);
    let usual = allows(&profile["defaultAction"]);
    let can = |call: &&str| {
        let mut rules = profile["syscalls"].items().iter();
        let names = |rule: &&Value| rule["names"].as_array().is_some_and(|names| names.iter().any(|name| name == call));
        rules.find(names).map_or(usual, |rule| allows(&rule["action"]))
    };
    // A profile that lists what is allowed need not contain all forms of a call.
    let is_refused = |forms: &&&[&str]| if usual { !forms.iter().all(can) } else { !forms.iter().any(can) };
    SYSTEM_CALLS.iter().filter(is_refused).map(|forms| forms[0].to_owned()).collect()
}

/// The runtime's message if the filter of a container does not let its first process start.
pub(super) fn start_error(profiles: &Profiles) -> Option<String> {
    let runc = "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init";
    profiles.refused.iter().any(|call| call == "execve").then(|| format!("{runc}: operation not permitted"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn check(context: Value, expected: Result<(&str, &str), &str>) {
        let files = [
            ("/sys/kernel/security/apparmor/policy/profiles/no-writes", "deny /** w,"),
            ("/var/lib/kubelet/seccomp/nothing.json", r#"{"defaultAction":"SCMP_ACT_ERRNO"}"#),
            (
                "/var/lib/kubelet/seccomp/no-folders.json",
                r#"{"defaultAction":"SCMP_ACT_ALLOW","syscalls":[{"names":["mkdirat"],"action":"SCMP_ACT_ERRNO"}]}"#,
            ),
            (
                "/var/lib/kubelet/seccomp/few.json",
                r#"{"defaultAction":"SCMP_ACT_ERRNO","syscalls":[{"names":["execve","mkdir","unlink","rename","chmod"],"action":"SCMP_ACT_ALLOW"}]}"#,
            ),
        ];
        let disk = Disk::new(files.map(|(path, text)| (path.to_owned(), text.into())).into(), "");
        let pod: Object = json!({ "spec": { "securityContext": context } }).into();
        let found = of(&pod, &json!({ "name": "a" }), &disk);
        let found = found.map(|found| (found.label, found.refused.join(" ")));
        let expected = expected.map(|(label, refused)| (label.to_owned(), refused.to_owned()));
        assert_eq!(found, expected.map_err(str::to_owned), "{context}");
    }

    #[test]
    fn container_gets_apparmor_and_seccomp_profiles_from_its_node() {
        const USUAL: &str = "cri-containerd.apparmor.d (enforce)";
        let apparmor = |name: &str| json!({ "appArmorProfile": { "type": "Localhost", "localhostProfile": name } });
        let seccomp = |name: &str| json!({ "seccompProfile": { "type": "Localhost", "localhostProfile": name } });
        check(json!({}), Ok((USUAL, "")));
        check(json!({ "appArmorProfile": { "type": "Unconfined" } }), Ok(("unconfined", "")));
        check(apparmor("no-writes"), Ok(("no-writes (enforce)", "")));
        let why =
            "failed to get container spec opts: failed to generate apparmor spec opts: apparmor profile not found x";
        check(apparmor("x"), Err(why));
        check(seccomp("nothing.json"), Ok((USUAL, "execve mkdir unlink rename chmod chown symlink")));
        check(seccomp("no-folders.json"), Ok((USUAL, "mkdir")));
        check(seccomp("few.json"), Ok((USUAL, "chown symlink")));
        let path = "/var/lib/kubelet/seccomp/x.json";
        let why = format!(
            "failed to create containerd container: cannot load seccomp profile \"{path}\": open {path}: no such file or directory"
        );
        check(seccomp("x.json"), Err(&why));
    }
}
