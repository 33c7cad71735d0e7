//! `kubectl run`: creates a pod from an image (`k8s.io/kubectl/pkg/cmd/run`).

use std::rc::Rc;

use json::{Value, json};

use crate::builder::Info;
use crate::change::write;
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag, Kind};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, PRINT, RECORD, known, pairs, save_config};
use crate::merge;
use crate::print::{Format, name};
use go_compat::go_json::Order;

static FLAGS: [Flag; 30] = [
    Flag::array("annotations", "annotations of the pod as KEY=value"),
    Flag::switch("attach", "wait for the pod and attach to it"),
    Flag::switch("command", "use the arguments after -- as the command instead of its arguments"),
    Flag::array("env", "environment variable as KEY=value"),
    Flag::switch("expose", "create a Service for the pod; requires --port"),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-run"),
    Flag::switch("force", "with --rm: delete at once"),
    Flag::int("grace-period", "-1", "with --rm: seconds the pod may take to end").unsupported(),
    Flag::text("image", "image of the container"),
    Flag::text("image-pull-policy", "when the image is pulled: Always, IfNotPresent or Never"),
    Flag::text("labels", "labels of the pod as KEY=value pairs").short('l'),
    Flag::switch("leave-stdin-open", "with -i: keep the container's input open"),
    Flag::text("override-type", "how --overrides is merged: json, merge or strategic").default("merge"),
    Flag::text("overrides", "JSON to merge into the object"),
    Flag::new("pod-running-timeout", Kind::Duration, "1m0s", "how long to wait for the pod"),
    Flag::text("port", "port that the container exposes"),
    Flag::switch("privileged", "run the container privileged"),
    Flag::switch("quiet", "print no messages").short('q'),
    Flag::text("restart", "restart policy of the pod: Always, OnFailure or Never").default("Always"),
    Flag::switch("rm", "delete the pod when the attached session ends"),
    Flag::switch("save-config", "save the configuration in an annotation, for a later apply"),
    Flag::switch("stdin", "keep the container's standard input open").short('i'),
    Flag::switch("tty", "allocate a terminal for the container").short('t'),
    Flag::new("timeout", Kind::Duration, "0s", "with --rm: how long to wait for the deletion"),
    Flag::text("detach-keys", "keys that leave the container running").default("ctrl-p,ctrl-q").unsupported(),
    Flag::text("cascade", "with --rm: background, orphan or foreground")
        .default("background")
        .bare("background")
        .inert(),
    Flag::switch("wait", "with --rm: wait until the pod is gone").unsupported(),
    Flag::list("filename", "has no effect").short('f').inert(),
    Flag::text("kustomize", "has no effect").short('k').inert(),
    Flag::switch("recursive", "has no effect").short('R').inert(),
];

pub static RUN: Command = Command::leaf(
    "run",
    "NAME --image=image [--env=\"key=value\"] [--port=port] [--dry-run=server|client] [--overrides=inline-json] [--command] -- [COMMAND] [args...]",
    "Run an image in a pod",
    &[&FLAGS, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { run(&cli).await }),
)
.examples(&[
    ("A web server", "kubectl run web --image=nginx"),
    ("A command that runs once", "kubectl run job --image=busybox --restart=Never -- sh -c 'echo hello'"),
]);

async fn run(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    if !flags.changed("image") {
        return Err(Failure::plain("required flag(s) \"image\" not set"));
    }
    let Some((pod_name, arguments)) = flags.args.split_first().filter(|_| flags.dash != Some(0)) else {
        return Err(cli.usage("NAME is required for run"));
    };
    check(cli)?;
    let format = Format::of(cli)?;
    let labels = match flags.text("labels") {
        "" => json!({"run": pod_name}),
        text => Value::Object(pairs(text)?),
    };
    let mut pod = pod(cli, pod_name, &labels, arguments)?;
    pod = overridden(cli, pod)?;
    let dry = DryRun::of(cli)?;
    let mut made = vec![("pods", pod)];
    if flags.bool("expose") {
        made.push(("services", service(cli, pod_name, &labels)));
    }
    let (mut done, mut failures) = (Vec::new(), Vec::new());
    for (plural, mut object) in made {
        if !dry.is_sent() {
            if cli.explicit_namespace() {
                object["metadata"]["namespace"] = cli.namespace()?.into();
            }
            done.push(object);
            continue;
        }
        save_config(cli, &mut object);
        let path = known("", "v1", plural, "", true).path(&cli.namespace()?);
        match write(cli, "POST", &path, "", Body::Json(&object)).await {
            Ok(object) => done.push(object),
            // Without the pod, the Service is not created.
            Err(failure) if plural == "pods" => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    if attaches(cli) {
        let made = Info {
            resource: Rc::new(known("", "v1", "pods", "Pod", true)),
            namespace: cli.namespace()?,
            name: pod_name.clone(),
            object: done.swap_remove(0),
            source: String::new(),
        };
        return super::attach::to_new_pod(cli, &made).await;
    }
    // The Service is printed first.
    let mut is_first = true;
    for object in done.into_iter().rev() {
        let text = match &format {
            Format::Human { .. } => format!("{} created{}\n", name(&object), dry.note()),
            // Upstream and its printer both write a separator.
            Format::Yaml if !std::mem::replace(&mut is_first, false) => {
                format!("---\n---\n{}", format.object(cli, &object, Order::Kept)?)
            }
            format => format.object(cli, &object, Order::Kept)?,
        };
        cli.print(text);
    }
    Failure::all(failures)
}

/// Whether to attach to the new pod.
fn attaches(cli: &Cli) -> bool {
    cli.flags.bool(if cli.flags.changed("attach") { "attach" } else { "stdin" })
}

fn check(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    let image = flags.text("image");
    if image.is_empty() {
        return Err(Failure::plain("--image is required"));
    }
    if container_api::name_error(image).is_some() {
        let words = format!("Invalid image name {}: invalid reference format", go_compat::quote(image));
        return Err(Failure::plain(words));
    }
    if flags.bool("expose") && flags.text("port").is_empty() {
        return Err(cli.usage("--port must be set when exposing a service"));
    }
    let attaches = attaches(cli);
    if flags.bool("tty") && !flags.bool("stdin") {
        return Err(cli.usage("-i/--stdin is required for containers with -t/--tty=true"));
    }
    if flags.bool("rm") && !attaches {
        return Err(cli.usage("--rm should only be used for attached containers"));
    }
    if attaches && DryRun::of(cli)? != DryRun::No {
        let options = "--attach, --stdin, or --tty";
        let words = format!("--dry-run=[server|client] can't be used with attached containers options ({options})");
        return Err(cli.usage(words));
    }
    if !matches!(flags.text("restart"), "Always" | "OnFailure" | "Never") {
        return Err(cli.usage(format_args!("invalid restart policy: {}", flags.text("restart"))));
    }
    if !matches!(flags.text("image-pull-policy"), "" | "Always" | "IfNotPresent" | "Never") {
        return Err(cli.usage(format_args!("invalid image pull policy: {}", flags.text("image-pull-policy"))));
    }
    Ok(())
}

fn pod(cli: &Cli, name: &str, labels: &Value, arguments: &[String]) -> Result<Value, Failure> {
    let flags = &cli.flags;
    let mut container = json!({"name": name, "image": flags.text("image")});
    if !arguments.is_empty() {
        let field = if flags.bool("command") { "command" } else { "args" };
        container[field] = arguments.into();
    }
    if !flags.text("port").is_empty() {
        let port: i32 = flags.text("port").parse().map_err(|_| {
            let words = go_compat::parse_int(flags.text("port"), 10).err().map(|e| e.to_string()).unwrap_or_default();
            Failure::plain(words.replace("ParseInt", "Atoi"))
        })?;
        container["ports"] = json!([{"containerPort": port}]);
    }
    let mut env = Vec::new();
    for text in flags.list("env") {
        match text.split_once('=') {
            Some((key, value)) if !key.is_empty() => env.push(json!({"name": key, "value": value})),
            _ => return Err(Failure::plain(format!("invalid env: {text}"))),
        }
    }
    if !env.is_empty() {
        container["env"] = env.into();
    }
    container["resources"] = json!({});
    if !flags.text("image-pull-policy").is_empty() {
        container["imagePullPolicy"] = flags.text("image-pull-policy").into();
    }
    if flags.bool("stdin") {
        container["stdin"] = true.into();
        container["stdinOnce"] = (!flags.bool("leave-stdin-open")).into();
    }
    if flags.bool("tty") {
        container["tty"] = true.into();
    }
    if flags.bool("privileged") {
        container["securityContext"] = json!({"privileged": true});
    }
    let mut metadata = json!({"name": name, "labels": labels});
    let annotations = flags.list("annotations").join(",");
    if !annotations.is_empty() {
        metadata["annotations"] = pairs(&annotations)?.into();
    }
    Ok(json!({
        "kind": "Pod", "apiVersion": "v1", "metadata": metadata,
        "spec": {"containers": [container], "restartPolicy": flags.text("restart"), "dnsPolicy": "ClusterFirst"},
        "status": {},
    }))
}

/// Applies `--overrides` to an object.
///
/// # Errors
/// It is not a valid patch of the type in `--override-type`.
pub fn overridden(cli: &Cli, object: Value) -> Result<Value, Failure> {
    let text = cli.flags.text("overrides");
    if text.is_empty() {
        return Ok(object);
    }
    let patch: Value = json::from_str(text).map_err(|_| Failure::plain("Invalid JSON Patch"))?;
    Ok(match cli.flags.text("override-type") {
        "merge" => merge::merge(object, &patch),
        "strategic" => merge::strategic(object, &patch).map_err(Failure::plain)?,
        "json" => merge::json_patch(object, &patch).map_err(Failure::plain)?,
        other => {
            let words = format!("invalid override type: {other}");
            return Err(Failure::plain(words));
        }
    })
}

fn service(cli: &Cli, name: &str, labels: &Value) -> Value {
    let port: i64 = cli.flags.text("port").parse().unwrap_or(0);
    json!({
        "kind": "Service", "apiVersion": "v1", "metadata": {"name": name},
        "spec": {"ports": [{"protocol": "TCP", "port": port, "targetPort": port}], "selector": labels},
        "status": {"loadBalancer": {}},
    })
}
