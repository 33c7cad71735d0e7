//! Kustomizations: directories that customize the objects of other files and directories (`sigs.k8s.io/kustomize/api`).
//!
//! The objects come from `resources`, which are files or other such directories, and from generators. Then the patches
//! are applied, and names, namespaces, labels and images are set. Finally, all references to renamed objects are
//! updated.

mod generate;
mod patch;
mod replace;
mod transform;

use std::cell::RefCell;

use json::{Map, Value};
use shell::{Process, path};

use crate::failure::Failure;

const NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// The supported fields.
const FIELDS: [&str; 26] = [
    "apiVersion",
    "kind",
    "metadata",
    "resources",
    "bases",
    "components",
    "configMapGenerator",
    "secretGenerator",
    "generatorOptions",
    "namespace",
    "namePrefix",
    "nameSuffix",
    "commonLabels",
    "labels",
    "commonAnnotations",
    "images",
    "replicas",
    "patches",
    "patchesStrategicMerge",
    "patchesJson6902",
    "replacements",
    "vars",
    "sortOptions",
    "buildMetadata",
    "crds",
    "openapi",
];
/// Fields of kustomize that are not supported here.
const OTHERS: [&str; 4] = ["generators", "transformers", "validators", "configurations"];
/// Deprecated fields with their warnings.
const OLD: [(&str, &str); 5] = [
    ("bases", "'resources' instead. Run"),
    ("commonLabels", "'labels' instead. Run"),
    ("patchesJson6902", "'patches' instead. Run"),
    ("patchesStrategicMerge", "'patches' instead. Run"),
    ("vars", "'replacements' instead. [EXPERIMENTAL] Run"),
];

/// The kinds that come first and last (`legacyOrder`).
const FIRST: [&str; 22] = [
    "Namespace",
    "ResourceQuota",
    "StorageClass",
    "CustomResourceDefinition",
    "ServiceAccount",
    "PodSecurityPolicy",
    "Role",
    "ClusterRole",
    "RoleBinding",
    "ClusterRoleBinding",
    "ConfigMap",
    "Secret",
    "Endpoints",
    "Service",
    "LimitRange",
    "PriorityClass",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "Deployment",
    "StatefulSet",
    "CronJob",
    "PodDisruptionBudget",
];
const LAST: [&str; 2] = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

/// An object with its original name.
struct Item {
    object: Value,
    first_name: String,
    /// Whether the hash of its content still has to be appended to the name.
    is_hashed: bool,
}

impl Item {
    fn new(object: Value) -> Self {
        Self { first_name: text(&object["metadata"], "name").to_owned(), object, is_hashed: false }
    }

    fn kind(&self) -> &str {
        text(&self.object, "kind")
    }

    fn name(&self) -> &str {
        text(&self.object["metadata"], "name")
    }

    fn namespace(&self) -> &str {
        text(&self.object["metadata"], "namespace")
    }

    /// `Deployment.v1.apps/web.dev`
    fn id(&self) -> String {
        id(text(&self.object, "apiVersion"), self.kind(), self.name(), self.namespace())
    }
}

fn id(api_version: &str, kind: &str, name: &str, namespace: &str) -> String {
    let (group, version) = api_version.split_once('/').unwrap_or(("[noGrp]", api_version));
    let namespace = if namespace.is_empty() { "[noNs]" } else { namespace };
    format!("{kind}.{version}.{group}/{name}.{namespace}")
}

fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[][..], Vec::as_slice)
}

/// The objects of a directory in output order.
///
/// # Errors
/// The error message of kustomize.
pub fn build(process: &Process, directory: &str) -> Result<Vec<Value>, Failure> {
    build_with(process, directory, Leave::default())
}

/// Additional permissions of a kustomization.
#[derive(Clone, Copy, Default)]
pub struct Leave {
    /// Whether it can read files outside of its directory (`--load-restrictor=LoadRestrictionsNone`).
    pub anywhere: bool,
    /// Whether it can use Helm charts (`--enable-helm`).
    pub helm: bool,
}

/// Like [`build`], with additional permissions.
///
/// # Errors
/// See [`build`].
pub fn build_with(process: &Process, directory: &str, leave: Leave) -> Result<Vec<Value>, Failure> {
    let at = process.path(directory);
    if !process.fs().is_dir(&at) {
        let words = format!(
            "must build at directory: not a valid directory: evalsymlink failure on '{directory}' : lstat {at}: no such \
             file or directory"
        );
        return Err(Failure::plain(words));
    }
    // Upstream shows the resolved path, except for the current directory.
    let shown = if directory == "." { "." } else { &at };
    let (mut items, variables) = (Vec::new(), RefCell::default());
    Directory { process, at: at.clone(), leave, parents: None, variables: &variables }.build(shown, &mut items)?;
    transform::hash_names(&mut items);
    replace::variables(&variables.into_inner(), &mut items)?;
    let rank = |item: &Item| match FIRST.iter().position(|kind| *kind == item.kind()) {
        Some(at) => at,
        None => FIRST.len() + usize::from(LAST.contains(&item.kind())),
    };
    items.sort_by(|one, other| {
        let key = |item: &Item| (rank(item), item.id());
        key(one).cmp(&key(other))
    });
    Ok(items.into_iter().map(|item| item.object).collect())
}

pub use transform::hashed_name;

struct Directory<'a> {
    process: &'a Process,
    /// The path.
    at: String,
    leave: Leave,
    /// The directory that has this one as a resource.
    parents: Option<&'a Directory<'a>>,
    /// The `vars` of all directories.
    variables: &'a RefCell<Vec<Value>>,
}

impl Directory<'_> {
    fn path(&self, name: &str) -> String {
        path::resolve(&self.at, name)
    }

    fn read(&self, name: &str) -> Result<String, String> {
        self.bytes(name).map(|content| yaml::text(&content))
    }

    fn bytes(&self, name: &str) -> Result<Vec<u8>, String> {
        let full = self.path(name);
        if !self.process.fs().exists(&full) {
            return Err(format!("evalsymlink failure on '{full}' : lstat {full}: no such file or directory"));
        }
        let is_inside = full.strip_prefix(self.at.trim_end_matches('/')).is_some_and(|rest| rest.starts_with('/'));
        if !is_inside && !self.leave.anywhere {
            return Err(format!("security; file '{full}' is not in or below '{}'", self.at));
        }
        let content = self.process.fs().read(&full);
        content
            .map(|content| content.to_vec())
            .map_err(|error| format!("open {full}: {}", error.to_string().to_lowercase()))
    }

    /// Adds the objects of this directory to `items`.
    fn build(&self, shown: &str, items: &mut Vec<Item>) -> Result<(), Failure> {
        let kustomization = self.kustomization(shown)?;
        let is_component = kustomization["kind"] == "Component";
        let mut own = if is_component { std::mem::take(items) } else { Vec::new() };
        for field in ["resources", "bases"] {
            for resource in list(&kustomization[field]).iter().filter_map(Value::as_str) {
                self.resource(resource, &mut own)?;
            }
        }
        for component in list(&kustomization["components"]).iter().filter_map(Value::as_str) {
            self.below(component).build(component, &mut own)?;
        }
        generate::all(self, &kustomization, &mut own)?;
        patch::all(self, &kustomization, &mut own)?;
        transform::all(&kustomization, &mut own)?;
        replace::all(self, &kustomization, &mut own)?;
        self.variables.borrow_mut().extend_from_slice(list(&kustomization["vars"]));
        for item in own {
            let twin = items.iter().find(|one| one.id() == item.id());
            if let Some(twin) = twin {
                let words = format!("may not add resource with an already registered id: {}", twin.id());
                return Err(Failure::plain(words));
            }
            items.push(item);
        }
        Ok(())
    }

    fn below(&self, name: &str) -> Directory<'_> {
        Directory { at: self.path(name), parents: Some(self), ..*self }
    }

    fn kustomization(&self, shown: &str) -> Result<Value, Failure> {
        let found: Vec<&str> = NAMES.into_iter().filter(|name| self.process.fs().exists(&self.path(name))).collect();
        let name = match found[..] {
            [name] => name,
            [] => {
                let words =
                    "unable to find one of 'kustomization.yaml', 'kustomization.yml' or 'Kustomization' in directory";
                return Err(Failure::plain(format!("{words} '{shown}'")));
            }
            _ => {
                let words = format!("Found multiple kustomization files: {}", found.join(", "));
                return Err(Failure::plain(words));
            }
        };
        let text = self.read(name).map_err(Failure::plain)?;
        let parsed = yaml::documents(&text)
            .map_err(|why| Failure::plain(format!("invalid Kustomization: error converting YAML to JSON: {why}")))?;
        let kustomization = parsed.into_iter().next().unwrap_or(Value::Object(Map::new()));
        let Some(fields) = kustomization.as_object() else {
            return Err(Failure::plain("invalid Kustomization: it is no map of fields"));
        };
        if fields.is_empty() {
            return Err(Failure::plain("kustomization.yaml is empty"));
        }
        if let Some(chart) = list(&kustomization["helmCharts"]).first() {
            let words = "trouble configuring builtin HelmChartInflationGenerator with config";
            let why = match self.leave.helm {
                true => "charts of helm are not built here",
                false => "must specify --enable-helm",
            };
            return Err(Failure::plain(format!("{words}: `\n{}`: {why}", yaml::write(chart))));
        }
        for (field, instead) in OLD.iter().filter(|(field, _)| fields.contains_key(field)) {
            self.process.eprint(format!(
                "# Warning: '{field}' is deprecated. Please use {instead} 'kustomize edit fix' to update your Kustomization \
                 automatically.\n"
            ));
        }
        for field in fields.keys() {
            if OTHERS.contains(&field.as_str()) {
                return Err(Failure::plain(format!("the field {field} of a kustomization is not built here")));
            }
            if !FIELDS.contains(&field.as_str()) {
                let words = format!("invalid Kustomization: json: unknown field {}", go_compat::quote(field));
                return Err(Failure::plain(words));
            }
        }
        Ok(kustomization)
    }

    /// Adds the objects of a file or of another directory.
    fn resource(&self, name: &str, items: &mut Vec<Item>) -> Result<(), Failure> {
        let full = self.path(name);
        let accumulating = "accumulating resources: accumulation err='accumulating resources from ";
        if self.process.fs().is_dir(&full) {
            let must = format!("{accumulating}'{name}': '{full}' must resolve to a file'");
            let mut visited = std::iter::successors(Some(self), |directory| directory.parents);
            if let Some(root) = visited.find(|root| format!("{}/", root.at).starts_with(&format!("{full}/"))) {
                let words = "cycle detected: candidate root";
                return Err(Failure::plain(format!("{must}: {words} '{full}' contains visited root '{}'", root.at)));
            }
            let built = self.below(name).build(&full, items);
            return built
                .map_err(|failure| failure.because(format_args!("{must}: recursed accumulation of path '{full}': ")));
        }
        let documents = self.documents(name).map_err(|why| {
            let instead = match self.process.fs().exists(&full) {
                true => format!("'{full}': file is not directory"),
                false => format!("not a valid directory: {why}"),
            };
            Failure::plain(format!("{accumulating}'{name}': {why}': must build at directory: {instead}"))
        })?;
        items.extend(documents.into_iter().map(Item::new));
        Ok(())
    }

    /// The objects in a file.
    fn documents(&self, name: &str) -> Result<Vec<Value>, String> {
        let text = self.read(name)?;
        let mut found = Vec::new();
        for document in yaml::documents(&text).map_err(|why| format!("MalformedYAMLError: {why} in File: {name}"))? {
            match list(&document["items"]) {
                [] => found.push(document),
                items => found.extend(items.iter().cloned()),
            }
        }
        for object in &found {
            for (field, wanted) in [("kind", object), ("name", &object["metadata"])] {
                if wanted[field].as_str().is_none_or(str::is_empty) {
                    return Err(format!("missing {}{field} in object", if field == "name" { "metadata." } else { "" }));
                }
            }
        }
        Ok(found)
    }
}
