//! Field specifications: where in which kinds a transformer makes its change (`api/filters/fieldspec`).
//!
//! `fields.txt` has the built-in ones (`api/internal/konfig/builtinpluginconsts`). A line has the section, or `>` and the
//! kind that the field names, then `KIND.VERSION.GROUP`, and the path. `+` creates a missing field, `~` is the place of the
//! pod template, and braces list alternatives.

use json::Value;

/// A kind, a version and a group. An empty part stands for any.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Kinds([String; 3]);

impl Kinds {
    fn parse(text: &str) -> Self {
        let mut parts = text.trim_start_matches('*').splitn(3, '.');
        Self(std::array::from_fn(|_| parts.next().unwrap_or_default().to_owned()))
    }

    fn read(entry: &Value) -> Self {
        Self(["kind", "version", "group"].map(|field| entry[field].text().to_owned()))
    }

    pub(super) fn contain(&self, api_version: &str, kind: &str) -> bool {
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        self.0.iter().zip([kind, version, group]).all(|(wanted, own)| wanted.is_empty() || wanted == own)
    }
}

/// A field of some kinds.
#[derive(Clone, PartialEq)]
pub(super) struct Field {
    /// The setting that changes it, such as `commonLabels`.
    pub section: String,
    /// For the section `nameReference`: what the field names.
    pub target: Kinds,
    pub kinds: Kinds,
    pub path: String,
    pub creates: bool,
}

impl Field {
    pub(super) fn is_of(&self, object: &Value) -> bool {
        self.kinds.contain(object["apiVersion"].text(), object["kind"].text())
    }

    /// Changes the field wherever an object has it. A created one is null at first.
    pub(super) fn change(&self, object: &mut Value, change: &mut dyn FnMut(&mut Value)) {
        if self.is_of(object) {
            let path = self.path.trim_start_matches('/').replace("\\/", "\0");
            let steps: Vec<String> = path.split('/').take(100).map(|step| step.replace('\0', "/")).collect();
            self.walk(object, &steps, change);
        }
    }

    fn walk(&self, value: &mut Value, steps: &[String], change: &mut dyn FnMut(&mut Value)) {
        let Some((step, rest)) = steps.split_first() else { return change(value) };
        match value {
            Value::Array(items) => items.iter_mut().for_each(|item| self.walk(item, steps, change)),
            Value::Object(fields) => {
                let name = step.trim_end_matches("[]");
                if self.creates && name == step && fields.get(name).is_none_or(Value::is_null) {
                    fields.insert(name, if rest.is_empty() { Value::Null } else { json::json!({}) });
                }
                fields.get_mut(name).into_iter().for_each(|inner| self.walk(inner, rest, change));
            }
            _ => {}
        }
    }
}

/// The alternatives of a text with braces.
fn expanded(text: &str) -> Vec<String> {
    let Some((before, (choices, after))) =
        text.split_once('{').and_then(|(one, rest)| Some((one, rest.split_once('}')?)))
    else {
        return vec![text.to_owned()];
    };
    choices.split(',').flat_map(|choice| expanded(&format!("{before}{choice}{after}"))).collect()
}

/// The fields that kustomize knows by itself.
pub(super) fn built_in() -> Vec<Field> {
    let field = |line: String| {
        let (section, (kinds, path)) =
            line.split_once(' ').and_then(|(one, rest)| Some((one, rest.split_once(' ')?)))?;
        let template = match kinds.split('.').next() {
            Some("Pod") => "",
            Some("PodTemplate") => "template/",
            Some("CronJob") => "spec/jobTemplate/spec/template/",
            _ => "spec/template/",
        };
        let (section, target) = section.strip_prefix('>').map_or((section, ""), |target| ("nameReference", target));
        Some(Field {
            section: section.to_owned(),
            target: Kinds::parse(target),
            kinds: Kinds::parse(kinds),
            path: path.trim_start_matches('+').replace('~', template),
            creates: path.starts_with('+'),
        })
    };
    include_str!("fields.txt").lines().flat_map(expanded).filter_map(field).collect()
}

/// The fields in a list of specifications.
pub(super) fn listed(section: &str, specifications: &Value) -> Vec<Field> {
    let field = |one: &Value| Field {
        section: section.to_owned(),
        target: Kinds::default(),
        kinds: Kinds::read(one),
        path: one["path"].text().to_owned(),
        creates: one["create"] == true,
    };
    specifications.items().iter().map(field).collect()
}

/// The fields in a file of `configurations`.
pub(super) fn configured(file: &Value) -> Vec<Field> {
    let mut all = Vec::new();
    for (section, entries) in file.as_object().into_iter().flatten() {
        if section != "nameReference" {
            all.extend(listed(section, entries));
            continue;
        }
        for entry in entries.items() {
            let fields = listed(section, &entry["fieldSpecs"]).into_iter();
            all.extend(fields.map(|field| Field { target: Kinds::read(entry), ..field }));
        }
    }
    all
}

/// Adds the fields that a list lacks.
pub(super) fn add(all: &mut Vec<Field>, more: Vec<Field>) {
    for field in more {
        if !all.contains(&field) {
            all.push(field);
        }
    }
}
