//! Kustomizations: directories that customize the objects of other files and directories (`sigs.k8s.io/kustomize/api`).
//!
//! The objects come from `resources`, which are files or other such directories, and from generators. Then the patches
//! are applied, and names, namespaces, labels and images are set. Finally, all references to renamed objects are
//! updated.

mod fields;
mod generate;
mod item;
mod order;
mod patch;
mod references;
mod replace;
pub mod standalone;
mod transform;

use std::cell::Cell;

use json::{Map, Value};
use shell::{Process, path};

use crate::failure::Failure;
use fields::Field;
use item::{Id, Item};

const NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// The fields of a kustomization.
const FIELDS: &str = "apiVersion kind metadata resources bases components configMapGenerator secretGenerator generatorOptions \
    namespace namePrefix nameSuffix commonLabels labels commonAnnotations images replicas patches patchesStrategicMerge \
    patchesJson6902 replacements vars sortOptions buildMetadata crds openapi generators transformers validators configurations \
    helmCharts helmGlobals";
/// Fields that have no effect here.
const IGNORED: [&str; 3] = ["buildMetadata", "crds", "openapi"];
/// The most directories that one build reads. Overlays can include the same base again and again.
const MOST: usize = 1_000;
/// Deprecated fields with their warnings.
const OLD: [(&str, &str); 5] = [
    ("bases", "'resources' instead. Run"),
    ("commonLabels", "'labels' instead. Run"),
    ("patchesJson6902", "'patches' instead. Run"),
    ("patchesStrategicMerge", "'patches' instead. Run"),
    ("vars", "'replacements' instead. [EXPERIMENTAL] Run"),
];

/// What a directory and those below it have produced (`api/internal/accumulator`).
#[derive(Default)]
struct Built {
    items: Vec<Item>,
    /// The fields from `configurations`.
    fields: Vec<Field>,
    variables: Vec<Value>,
}

impl Built {
    fn add(&mut self, item: Item) -> Result<(), String> {
        let is_twin = |one: &Item| {
            one.name() == item.name()
                && one.api_version() == item.api_version()
                && Id::of(&one.object) == Id::of(&item.object)
        };
        if self.items.iter().any(is_twin) {
            return Err(format!("may not add resource with an already registered id: {}", item.id()));
        }
        self.items.push(item);
        Ok(())
    }
}

/// The documents in a text. Unlike kubectl's own reader, kustomize adds no line break to a last line without one, so a
/// block scalar at the end has none.
fn parse(text: &str) -> Result<Vec<Value>, String> {
    let mut documents = yaml::documents(text)?;
    let last_line = text.rsplit('\n').next().unwrap_or_default().trim_start();
    let mut last = documents.last_mut().filter(|_| !last_line.is_empty());
    while let Some(value) = last {
        last = match value {
            Value::Array(items) => items.last_mut(),
            Value::Object(fields) => fields.values_mut().last(),
            _ => {
                let block = value.as_str().and_then(|block| block.strip_suffix('\n'));
                if let Some(block) = block.filter(|block| block.ends_with(last_line)) {
                    *value = block.into();
                }
                None
            }
        };
    }
    Ok(documents)
}

/// Additional permissions of a kustomization.
#[derive(Clone, Copy, Default)]
pub struct Leave {
    /// Whether it can read files outside of its directory (`--load-restrictor=LoadRestrictionsNone`).
    pub anywhere: bool,
    /// Whether it can use Helm charts (`--enable-helm`).
    pub helm: bool,
}

/// The objects of a directory in output order.
///
/// # Errors
/// The error message of kustomize.
pub fn build(process: &Process, directory: &str, leave: Leave) -> Result<Vec<Value>, Failure> {
    let at = process.path(directory);
    if !process.fs().is_dir(&at) {
        report_remote(process, directory, &at);
        let words = format!(
            "must build at directory: not a valid directory: evalsymlink failure on '{directory}' : lstat {at}: no such \
             file or directory"
        );
        return Err(Failure::plain(words));
    }
    // Upstream shows the resolved path, except for the current directory.
    let shown = if directory == "." { "." } else { &at };
    let (fields, count) = (&fields::built_in(), &Cell::new(0));
    let root = Directory { process, at: at.clone(), leave, parents: None, fields, count };
    let (kustomization, mut built) = (root.kustomization(shown)?, Built::default());
    root.build(&kustomization, &mut built)?;
    let (fields, mut items) = (root.fields_with(&built), built.items);
    transform::hash_names(&mut items);
    references::follow(&fields, &mut items)?;
    replace::variables(&built.variables, &fields, &mut items)?;
    items.iter_mut().for_each(|item| tidy_annotations(&mut item.object));
    let local = "config.kubernetes.io/local-config";
    items.retain(|item| item.object["metadata"]["annotations"].get(local).is_none_or(|value| value == "false"));
    order::sort(&kustomization["sortOptions"], &mut items);
    Ok(items.into_iter().map(|item| item.object).collect())
}

/// kustomize keeps its own records in the annotations, and writes them back as strings.
fn tidy_annotations(object: &mut Value) {
    let about = object["metadata"].make_object();
    match about.get_mut("annotations").and_then(Value::as_object_mut).filter(|all| !all.is_empty()) {
        Some(all) => all.values_mut().for_each(|one| *one = replace::scalar(one).unwrap_or_default().into()),
        None => drop(about.remove("annotations")),
    }
}

pub use transform::hashed_name;

struct Directory<'a> {
    process: &'a Process,
    /// The path.
    at: String,
    leave: Leave,
    /// The directory that has this one as a resource.
    parents: Option<&'a Directory<'a>>,
    /// The built-in field specifications.
    fields: &'a [Field],
    /// How many directories the build has read.
    count: &'a Cell<usize>,
}

impl Directory<'_> {
    fn path(&self, name: &str) -> String {
        path::resolve(&self.at, name)
    }

    fn read(&self, name: &str) -> Result<String, String> {
        crate::encoding::yaml_text(&self.bytes(name)?)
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

    fn fields_with(&self, built: &Built) -> Vec<Field> {
        let mut all = self.fields.to_vec();
        fields::add(&mut all, built.fields.clone());
        all
    }

    /// Adds the objects of this directory, and changes all of them (`api/internal/target/kusttarget.go`).
    fn build(&self, kustomization: &Value, built: &mut Built) -> Result<(), Failure> {
        let names = |field: &str| kustomization[field].texts();
        names("resources").chain(names("bases")).try_for_each(|name| self.resource(name, built))?;
        for name in names("configurations") {
            let files = self.read(name).and_then(|text| yaml::documents(&text)).map_err(Failure::plain)?;
            files.iter().for_each(|file| fields::add(&mut built.fields, fields::configured(file)));
        }
        generate::all(self, kustomization, &self.plugins(names("generators"))?, built)?;
        for name in names("components") {
            let (below, full) = (self.below(name), self.path(name));
            let component = below.enter(true).and_then(|component| below.build(&component, built));
            component.map_err(|why| {
                why.because(format_args!("accumulating components: recursed accumulation of path '{full}': "))
            })?;
        }
        let fields = self.fields_with(built);
        transform::all(self, kustomization, &fields, &mut built.items)?;
        for plugin in self.plugins(names("transformers").chain(names("validators")))? {
            let own = fields::listed("", &plugin["fieldSpecs"]);
            transform::run(self, plugin["kind"].text(), &plugin, &own, &mut built.items)?;
        }
        built.variables.extend_from_slice(kustomization["vars"].items());
        Ok(())
    }

    /// The settings of generators or transformers, from files, directories or the kustomization itself.
    fn plugins<'a>(&self, entries: impl Iterator<Item = &'a str>) -> Result<Vec<Value>, Failure> {
        let mut built = Built::default();
        for entry in entries {
            match entry.contains('\n') {
                true => built.items.extend(yaml::documents(entry).map_err(Failure::plain)?.into_iter().map(Item::new)),
                false => self.resource(entry, &mut built)?,
            }
        }
        match built.items.iter().find(|item| item.api_version() != "builtin") {
            Some(item) => Err(self.unsupported(item.kind())),
            None => Ok(built.items.into_iter().map(|item| item.object).collect()),
        }
    }

    fn unsupported(&self, plugin: &str) -> Failure {
        self.process.notice(format!("Kubarium's kustomize lacks the plugin {plugin}: the build fails; use a patch."));
        Failure::plain(format!("unable to load plugin {plugin}"))
    }

    /// The kustomization of a base or a component.
    fn enter(&self, is_component: bool) -> Result<Value, Failure> {
        let full = &self.at;
        let visited = || std::iter::successors(self.parents, |directory| directory.parents);
        if let Some(root) = visited().find(|root| format!("{}/", root.at).starts_with(&format!("{full}/"))) {
            let words = "cycle detected: candidate root";
            return Err(Failure::plain(format!("{words} '{full}' contains visited root '{}'", root.at)));
        }
        if self.count.replace(self.count.get() + 1) > MOST || visited().nth(100).is_some() {
            self.process.notice(format!("Kubarium's kustomize reads at most {MOST} directories: the build fails."));
            return Err(Failure::plain("too many directories"));
        }
        let kustomization = self.kustomization(full)?;
        match (kustomization["kind"] == "Component", is_component) {
            (true, false) => Err(Failure::plain(format!("expected kind != 'Component' for path '{full}'"))),
            (false, true) => {
                Err(Failure::plain(format!("expected kind 'Component' for path '{full}' but got 'Kustomization'")))
            }
            _ => Ok(kustomization),
        }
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
        let parsed = parse(&text)
            .map_err(|why| Failure::plain(format!("invalid Kustomization: error converting YAML to JSON: {why}")))?;
        let kustomization = parsed.into_iter().next().unwrap_or(Value::Object(Map::new()));
        // Go's decoder ignores the case of names.
        let known = |name: &str| FIELDS.split(' ').find(|field| field.eq_ignore_ascii_case(name));
        let spelled =
            |fields: &Map| fields.iter().map(|(name, one)| (known(name).unwrap_or(name), one.clone())).collect();
        let kustomization = kustomization.as_object().map_or(Value::Null, |fields| Value::Object(spelled(fields)));
        let Some(fields) = kustomization.as_object() else {
            return Err(Failure::plain("invalid Kustomization: it is no map of fields"));
        };
        if fields.is_empty() {
            return Err(Failure::plain("kustomization.yaml is empty"));
        }
        if let Some(chart) = kustomization["helmCharts"].items().first() {
            let words = "trouble configuring builtin HelmChartInflationGenerator with config";
            let why = match self.leave.helm {
                true => {
                    self.process.notice("Kubarium's kustomize does not render helmCharts: use helm template.");
                    "charts of helm are not built here"
                }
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
            if IGNORED.contains(&field.as_str()) {
                self.process.notice(format!("Kubarium's kustomize ignores the field {field} of a kustomization."));
            }
            if known(field).is_none() {
                let words = format!("invalid Kustomization: json: unknown field {}", go_compat::quote(field));
                return Err(Failure::plain(words));
            }
        }
        check(&kustomization, &self.at).map_err(Failure::plain)?;
        Ok(kustomization)
    }

    /// Adds the objects of a file or of another directory.
    fn resource(&self, name: &str, built: &mut Built) -> Result<(), Failure> {
        let full = self.path(name);
        let accumulating = "accumulating resources: accumulation err='accumulating resources from ";
        if self.process.fs().is_dir(&full) {
            let must = format!("{accumulating}'{name}': '{full}' must resolve to a file'");
            let (below, mut own) = (self.below(name), Built::default());
            let result = below.enter(false).and_then(|kustomization| below.build(&kustomization, &mut own));
            result.map_err(|failure| match failure.text().starts_with("cycle") {
                true => failure.because(format_args!("{must}: ")),
                false => failure.because(format_args!("{must}: recursed accumulation of path '{full}': ")),
            })?;
            fields::add(&mut built.fields, own.fields);
            built.variables.extend(own.variables);
            let added = own.items.into_iter().try_for_each(|item| built.add(item));
            return added.map_err(|why| Failure::plain(format!("{must}: recursed merging from path '{full}': {why}")));
        }
        report_remote(self.process, name, &full);
        let documents = self.documents(name).map_err(|why| {
            let instead = match self.process.fs().exists(&full) {
                true => format!("'{full}': file is not directory"),
                false => format!("not a valid directory: {why}"),
            };
            Failure::plain(format!("{accumulating}'{name}': {why}': must build at directory: {instead}"))
        })?;
        documents.into_iter().try_for_each(|object| built.add(Item::new(object))).map_err(|why| {
            let instead = format!("must build at directory: '{full}': file is not directory");
            Failure::plain(format!("{accumulating}'{name}': merging resources from '{name}': {why}': {instead}"))
        })
    }

    /// The objects in a file.
    fn documents(&self, name: &str) -> Result<Vec<Value>, String> {
        let bytes = self.bytes(name)?;
        let documents = crate::encoding::yaml_text(&bytes).and_then(|text| parse(&text));
        let mut documents = documents.map_err(|why| format!("MalformedYAMLError: {why} in File: {name}"))?;
        // kustomize splits the file at the bytes of `\n---` before it decodes it, and reads one document of each piece.
        if crate::encoding::is_utf_16(&bytes) || !bytes.contains(&b'\n') {
            documents.truncate(1);
        }
        let mut found = Vec::new();
        for document in documents {
            match document.get("items").filter(|_| document["kind"].text().ends_with("List")) {
                Some(items) => found.extend_from_slice(items.items()),
                None if document == json::json!({}) => {}
                None => found.push(document),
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

/// Checks the kind of a kustomization, and the strings that are easily written as numbers (`api/types/kustomization.go`).
fn check(kustomization: &Value, at: &str) -> Result<(), String> {
    let values = |map: &Value| map.as_object().into_iter().flat_map(Map::values).cloned().collect::<Vec<_>>();
    for (place, all) in [
        ("Image.images.newTag", kustomization["images"].items().iter().map(|one| one["newTag"].clone()).collect()),
        ("Label.labels.pairs", kustomization["labels"].items().iter().flat_map(|one| values(&one["pairs"])).collect()),
        ("Kustomization.commonLabels", values(&kustomization["commonLabels"])),
        ("Kustomization.commonAnnotations", values(&kustomization["commonAnnotations"])),
    ] {
        if let Some(wrong) = all.iter().find(|one| one.is_number() || one.is_boolean()) {
            let found = if wrong.is_number() { "number" } else { "bool" };
            return Err(format!(
                "invalid Kustomization: json: cannot unmarshal {found} into Go struct field {place} of type string"
            ));
        }
    }
    match kustomization["kind"].text() {
        "" | "Kustomization" | "Component" => Ok(()),
        _ => Err(format!("Failed to read kustomization file under {at}:\nkind should be Kustomization or Component")),
    }
}

/// Gives a notice if the name of a base or a resource is a URL or a repository, and no file has its `path`.
fn report_remote(process: &Process, name: &str, path: &str) {
    let has_host = name.split_once('/').is_some_and(|(host, _)| program::web::is_public(host));
    let is_remote = has_host || name.contains("://") || name.starts_with("git@");
    if is_remote && !process.fs().exists(path) {
        process.notice("Kubarium's kustomize fetches nothing: the build fails; download the files with curl or git.");
    }
}
