//! What a template finds in `.` (`pkg/engine/engine.go`, `recAllTpls`).

use json::{Value as Json, json};

use crate::chart::Chart;
use crate::functions::{API_VERSIONS, FILES, KUBE_VERSION, VALUES};
use crate::render::Place;
use go_template::value::{Of, Shape, Type, Value};

/// The fields of Go's structs that hold a string, by their names in `Chart.yaml`.
const OF_CHART: &str = "name home version description icon apiVersion condition tags appVersion kubeVersion type";
const OF_DEPENDENCY: &str = "name version repository condition alias";
/// Files of a chart that `.Files` lacks.
const SPECIAL: [&str; 4] = ["Chart.yaml", "Chart.lock", "values.yaml", "values.schema.json"];

static CAPABILITIES: Type = Type::new("*chartutil.Capabilities", &[]);
/// A part of `Chart.yaml`.
static METADATA: Type = Type { json: Some(record_as_json), ..Type::new("chart.Metadata", &[]) };

/// A template file with its path, the directory of its chart's templates, and the scope that these share.
pub struct File {
    pub path: String,
    pub text: String,
    pub base: String,
    pub scope: Value,
}

/// The templates of a chart and its subcharts.
pub fn files(chart: &Chart, values: &Json, place: &Place) -> Vec<File> {
    let [major, minor, _] = crate::version::numbers(&place.kubernetes).unwrap_or_default();
    let version = [("Version", place.kubernetes.clone()), ("Major", major.to_string()), ("Minor", minor.to_string())];
    let capabilities = [
        ("KubeVersion", Value::map(Shape::Struct(&KUBE_VERSION), version.map(|(key, text)| (key, text.into())))),
        ("APIVersions", Value::list_of(Of::Named(&API_VERSIONS), place.versions.iter().map(String::as_str))),
        ("HelmVersion", build_info()),
    ];
    let release = [
        ("Name", place.name.into()),
        ("Namespace", place.namespace.into()),
        ("Service", "Helm".into()),
        ("Revision", Value::Int(place.revision.cast_signed())),
        ("IsInstall", Value::Bool(!place.is_upgrade)),
        ("IsUpgrade", Value::Bool(place.is_upgrade)),
    ];
    let shared = [
        ("Capabilities", Value::map(Shape::Struct(&CAPABILITIES), capabilities)),
        ("Release", Value::map(Shape::Any, release)),
    ];
    let mut all = Vec::new();
    collect(chart, chart.name(), &values.into(), &shared, &mut all);
    all
}

/// The version of Helm.
pub fn build_info() -> Value {
    let (version, commit, go) = (crate::VERSION, crate::COMMIT, crate::GO);
    Value::from(&json!({"Version": version, "GitCommit": commit, "GitTreeState": "clean", "GoVersion": go}))
}

/// Adds the templates of a chart, and returns its scope. A subchart shares its values with its parent.
fn collect(chart: &Chart, path: &str, values: &Value, shared: &[(&str, Value)], all: &mut Vec<File>) -> Value {
    let values = values.dict().cloned().unwrap_or_default();
    let mut subcharts = Vec::new();
    for below in &chart.charts {
        let (path, own) = (format!("{path}/charts/{}", below.name()), values.get(below.name()).unwrap_or_default());
        subcharts.push((below.name(), collect(below, &path, &own, shared, all)));
    }
    let is_file =
        |path: &str| !path.starts_with("templates/") && !path.starts_with("charts/") && !SPECIAL.contains(&path);
    let files = chart.files.iter().filter(|(path, _)| is_file(path));
    let own = [
        ("Values", Value::Map(values, Shape::Named(&VALUES))),
        ("Chart", metadata(&chart.metadata, !path.contains('/'))),
        (
            "Files",
            Value::map(
                Shape::Bytes(&FILES),
                files.map(|(path, bytes)| (path.as_str(), Value::Bytes(bytes[..].into()))),
            ),
        ),
        ("Subcharts", Value::map(Shape::Any, subcharts)),
    ];
    let scope = Value::map(Shape::Named(&VALUES), own.into_iter().chain(shared.iter().cloned()));
    let is_used = |name: &str| chart.text("type") != "library" || shell::path::file_name(name).starts_with('_');
    for (name, text) in chart.below("templates/").filter(|(name, _)| is_used(name)) {
        all.push(File {
            path: format!("{path}/{name}"),
            text,
            base: format!("{path}/templates"),
            scope: scope.clone(),
        });
    }
    scope.dict().map_or(Value::Nil, |map| Value::Map(map.clone(), Shape::Any))
}

/// A struct with the strings of these names, and further fields.
fn record(json: &Json, texts: &str, more: Vec<(&str, Value)>) -> Value {
    let field = |tag: &str| match tag {
        "apiVersion" => "APIVersion".to_owned(),
        "url" => "URL".to_owned(),
        _ => tag[..1].to_uppercase() + &tag[1..],
    };
    let texts = texts.split(' ').map(|tag| (field(tag), json[tag].text().into()));
    Value::map(Shape::Struct(&METADATA), texts.chain(more.into_iter().map(|(name, one)| (name.to_owned(), one))))
}

/// The fields of a [`record`] that are set, by their names in `Chart.yaml`.
fn record_as_json(record: &Value) -> Json {
    let Value::Map(fields, _) = record else { return Json::Null };
    let tag = |name: &str| match name {
        "APIVersion" => "apiVersion".to_owned(),
        "URL" => "url".to_owned(),
        "IsRoot" => name.to_owned(),
        _ => name[..1].to_lowercase() + &name[1..],
    };
    let set = fields.entries().into_iter().filter(|(key, value)| value.is_true() || &**key == "IsRoot");
    Json::Object(set.map(|(key, value)| (tag(&key), value.to_json())).collect())
}

fn metadata(json: &Json, is_root: bool) -> Value {
    let each =
        |list: &Json, of: Of, convert: &dyn Fn(&Json) -> Value| Value::list_of(of, list.items().iter().map(convert));
    let texts = |list: &Json| each(list, Of::Texts, &|one| one.into());
    let dependency = |one: &Json| {
        let imports = each(&one["import-values"], Of::Any, &|one| one.into());
        let more = vec![("Tags", texts(&one["tags"])), ("Enabled", true.into()), ("ImportValues", imports)];
        record(one, OF_DEPENDENCY, more)
    };
    let annotations = json["annotations"].as_object().into_iter().flatten();
    let more = vec![
        ("Sources", texts(&json["sources"])),
        ("Keywords", texts(&json["keywords"])),
        ("Maintainers", each(&json["maintainers"], Of::Any, &|one| record(one, "name email url", Vec::new()))),
        ("Dependencies", each(&json["dependencies"], Of::Any, &dependency)),
        ("Annotations", Value::map(Shape::Texts, annotations.map(|(key, one)| (key.as_str(), one.into())))),
        ("Deprecated", (json["deprecated"] == true).into()),
        ("IsRoot", is_root.into()),
    ];
    record(json, OF_CHART, more)
}
