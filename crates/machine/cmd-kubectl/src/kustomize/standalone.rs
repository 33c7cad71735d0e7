//! `kustomize` as a separate program: `build`, `create` and `edit` (`sigs.k8s.io/kustomize/kustomize/v5`).

use json::{Value, json};
use shell::Process;

use crate::kustomize::{self, Leave};
use shell::options::{self, Spec, Style};

const BUILD: Spec = Spec::new("-o --output PATH, --load-restrictor RULE, --enable-helm")
    .unsupported("-e --env PAIR, --enable-alpha-plugins, --reorder ORDER")
    .style(Style::Pflag);
const CREATE: Spec =
    Spec::new("--resources LIST, --namespace NAME, --nameprefix TEXT, --namesuffix TEXT, --autodetect")
        .unsupported("--labels PAIRS, --annotations PAIRS, --recursive")
        .style(Style::Pflag);
const EDIT: Spec = Spec::new(
    "--from-literal PAIR, --from-file FILE, --from-env-file FILE, --path FILE, --patch TEXT, \
     --kind KIND, --name NAME, --group GROUP, --version VERSION, --type TYPE, --namespace NAME, \
     -f --force",
)
.inert("--no-verify")
.unsupported(
    "--behavior TEXT, --disableNameSuffixHash, --without-selector, --include-templates, \
     --label-selector TEXT",
)
.style(Style::Pflag);

const VERSION: &str = "v5.8.0";
const FILES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

const HELP: &str = "Manages declarative configuration of Kubernetes.

Usage:
  kustomize [command]

Available Commands:
  build     Build a kustomization target from a directory
  create    Create a new kustomization in the current directory
  edit      Edits a kustomization file
  version   Prints the kustomize version
";

/// Runs the program.
pub fn run(process: &Process) -> i32 {
    let words = process.args.get(1..).unwrap_or_default();
    let result = match words.split_first().map(|(first, rest)| (first.as_str(), rest)) {
        Some(("build", rest)) => build(process, rest),
        Some(("create", rest)) => create(process, rest),
        Some(("edit", rest)) => edit(process, rest),
        Some(("version", rest)) => {
            rest.iter().for_each(|word| options::skipped(process, word));
            process.stdout.put(format!("{VERSION}\n"));
            Ok(())
        }
        None | Some(("help" | "-h" | "--help", _)) => {
            process.stdout.put(HELP);
            Ok(())
        }
        Some((other, _)) => {
            options::unknown(process, other);
            Err(format!("unknown command {} for \"kustomize\"", go_compat::quote(other)))
        }
    };
    match result {
        Ok(()) => 0,
        Err(why) => {
            process.eprint(format!("Error: {why}\n"));
            1
        }
    }
}

fn build(process: &Process, words: &[String]) -> Result<(), String> {
    let options = options::parse(process, &BUILD, words).map_err(|why| why.to_string())?;
    let directory = options.operands.first().map_or(".", String::as_str);
    let anywhere = options.value("--load-restrictor") == Some("LoadRestrictionsNone");
    let leave = Leave { anywhere, helm: options.has("--enable-helm") };
    let objects = kustomize::build(process, directory, leave).map_err(|failure| failure.text())?;
    let texts: Vec<String> = objects.iter().map(yaml::write).collect();
    match options.value("-o --output") {
        None => process.stdout.put(texts.join("---\n")),
        Some(name) => {
            let path = process.path(name);
            process.fs().write(&path, texts.join("---\n")).map_err(|why| format!("open {name}: {why}"))?;
        }
    }
    Ok(())
}

fn create(process: &Process, words: &[String]) -> Result<(), String> {
    let options = options::parse(process, &CREATE, words).map_err(|why| why.to_string())?;
    if FILES.iter().any(|name| process.fs().exists(&process.path(name))) {
        return Err("kustomization file already exists".to_owned());
    }
    let mut file = json!({ "apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization" });
    let mut resources: Vec<String> =
        options.value("--resources").map(|list| list.split(',').map(str::to_owned).collect()).unwrap_or_default();
    if options.has("--autodetect") {
        let entries = process.fs().list(&process.path(".")).unwrap_or_default();
        resources.extend(
            entries.into_iter().map(|(name, _)| name).filter(|name| name.ends_with(".yaml") || name.ends_with(".yml")),
        );
    }
    if !resources.is_empty() {
        file["resources"] = resources.into();
    }
    for (flag, field) in [("--namespace", "namespace"), ("--nameprefix", "namePrefix"), ("--namesuffix", "nameSuffix")]
    {
        options.value(flag).into_iter().for_each(|value| file[field] = value.into());
    }
    write(process, FILES[0], &file)
}

fn write(process: &Process, name: &str, file: &Value) -> Result<(), String> {
    process.fs().write(&process.path(name), yaml::write(file)).map_err(|why| format!("open {name}: {why}"))
}

/// Parses `a=1,b=2` or `a:1`.
fn pairs(words: &[String]) -> Vec<(String, String)> {
    let all = words.iter().flat_map(|word| word.split(','));
    all.filter_map(|pair| pair.split_once([':', '=']).map(|(key, value)| (key.to_owned(), value.to_owned()))).collect()
}

/// Adds an entry to a list, or replaces the one with the same value of `key`.
fn put(list: &mut Value, key: &str, entry: Value) {
    if !list.is_array() {
        *list = json!([]);
    }
    let Some(items) = list.as_array_mut() else { return };
    match items.iter_mut().find(|one| one[key] == entry[key]) {
        Some(old) => *old = entry,
        None => items.push(entry),
    }
}

/// Parses `nginx=registry.example/nginx:1.29`, `nginx:1.29`, `nginx=*:1.29` or an image with a digest.
fn image(text: &str) -> Value {
    let (name, new) = text.split_once('=').unwrap_or(("", text));
    let (base, digest) = new.split_once('@').map_or((new, None), |(base, digest)| (base, Some(digest)));
    let tag_at = base.rfind(':').filter(|at| !base[*at..].contains('/'));
    let (base, tag) = tag_at.map_or((base, None), |at| (&base[..at], Some(&base[at + 1..])));
    let mut entry = json!({ "name": if name.is_empty() { base } else { name } });
    if !name.is_empty() && base != "*" && base != name {
        entry["newName"] = base.into();
    }
    tag.into_iter().for_each(|tag| entry["newTag"] = tag.into());
    digest.into_iter().for_each(|digest| entry["digest"] = digest.into());
    entry
}

fn edit(process: &Process, words: &[String]) -> Result<(), String> {
    let options = options::parse(process, &EDIT, words).map_err(|why| why.to_string())?;
    let name = FILES.into_iter().find(|name| process.fs().exists(&process.path(name)));
    let name = name.ok_or_else(|| "Missing kustomization file 'kustomization.yaml'.\n".to_owned())?;
    let text = process.fs().read(&process.path(name)).map_err(|why| format!("open {name}: {why}"))?;
    let mut file = yaml::documents(&String::from_utf8_lossy(&text))?.into_iter().next().unwrap_or_else(|| json!({}));
    let Some((action, [what, rest @ ..])) = options.operands.split_first() else {
        options::unknown(process, &format!("edit {}", options.operands.join(" ")));
        return Err("specify what to edit: add, set or remove, and a field".to_owned());
    };
    let first = || rest.first().cloned().ok_or_else(|| format!("must specify a value for {what}"));
    match (action.as_str(), what.as_str()) {
        ("set", "namespace") => file["namespace"] = first()?.into(),
        ("set", "nameprefix") => file["namePrefix"] = first()?.into(),
        ("set", "namesuffix") => file["nameSuffix"] = first()?.into(),
        ("set", "image") => rest.iter().for_each(|one| put(&mut file["images"], "name", image(one))),
        ("set", "replicas") => {
            for (name, count) in pairs(rest) {
                let count: i64 = count.parse().map_err(|_| format!("invalid count {count}"))?;
                put(&mut file["replicas"], "name", json!({ "name": name, "count": count }));
            }
        }
        ("add" | "set", "label" | "annotation") => {
            let field = if what == "label" { "commonLabels" } else { "commonAnnotations" };
            for (key, value) in pairs(rest) {
                if action == "add" && file[field].get(&key).is_some() && !options.has("--force -f") {
                    return Err(format!("{what} {key} already in kustomization file"));
                }
                if !file[field].is_object() {
                    file[field] = json!({});
                }
                file[field][key] = value.into();
            }
        }
        ("add", "resource" | "component") => {
            let field = if what == "resource" { "resources" } else { "components" };
            for one in rest {
                if !process.fs().exists(&process.path(one)) && !one.contains("://") {
                    return Err(format!("{one} has no match"));
                }
                let mut all = file[field].as_array().cloned().unwrap_or_default();
                if all.iter().any(|known| known == one.as_str()) {
                    process.eprint(format!("{what} {one} already in kustomization file\n"));
                    continue;
                }
                all.push(one.as_str().into());
                file[field] = all.into();
            }
        }
        ("remove", "resource" | "label" | "annotation") => {
            let field = match what.as_str() {
                "resource" => "resources",
                "label" => "commonLabels",
                _ => "commonAnnotations",
            };
            let gone = |text: &str| rest.iter().any(|one| one.split(',').any(|one| one == text));
            if let Some(list) = file[field].as_array_mut() {
                list.retain(|one| !one.as_str().is_some_and(gone));
            } else if let Some(map) = file[field].as_object_mut() {
                map.retain(|key, _| !gone(key));
            }
        }
        ("add", "patch") => {
            let mut patch = json!({});
            options.value("--path").into_iter().for_each(|path| patch["path"] = path.into());
            options.value("--patch").into_iter().for_each(|text| patch["patch"] = text.into());
            for field in ["kind", "name", "group", "version"] {
                let value = options.value(&format!("--{field}")).map(str::to_owned);
                value.into_iter().for_each(|value| patch["target"][field] = value.into());
            }
            let mut all = file["patches"].as_array().cloned().unwrap_or_default();
            all.push(patch);
            file["patches"] = all.into();
        }
        ("add", "configmap" | "secret") => {
            let mut entry = json!({ "name": first()? });
            for (flag, field) in [("--from-literal", "literals"), ("--from-file", "files"), ("--from-env-file", "envs")]
            {
                let values: Vec<&str> = options.values(flag).collect();
                if !values.is_empty() {
                    entry[field] = values.into();
                }
            }
            options.value("--type").into_iter().for_each(|kind| entry["type"] = kind.into());
            let field = if what == "configmap" { "configMapGenerator" } else { "secretGenerator" };
            put(&mut file[field], "name", entry);
        }
        _ => {
            options::unknown(process, &format!("edit {action} {what}"));
            return Err(format!("unknown command {} for \"kustomize edit {action}\"", go_compat::quote(what)));
        }
    }
    if let Some(fields) = file.as_object_mut() {
        fields.retain(|_, value| !value.is_null());
    }
    write(process, name, &file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn image_arguments_of_kustomize_edit_are_parsed() {
        for (text, expected) in [
            ("nginx:1.29", json!({"name": "nginx", "newTag": "1.29"})),
            (
                "nginx=registry.example:5000/web:2",
                json!({"name": "nginx", "newName": "registry.example:5000/web", "newTag": "2"}),
            ),
            ("nginx=*:2", json!({"name": "nginx", "newTag": "2"})),
            ("a/b@sha256:12", json!({"name": "a/b", "digest": "sha256:12"})),
        ] {
            assert_eq!(image(text), expected, "{text}");
        }
    }
}
