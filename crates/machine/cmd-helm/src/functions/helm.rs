//! Helm's own functions, and the methods of what it gives to templates (`pkg/engine`: engine.go, files.go).

use std::rc::Rc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use json::Value as Json;

use super::{Call, Function, Host, Outcome, as_text, function, is_like, ok, on_missing_method};
use crate::values::to_yaml;
use crate::version::{self, Version};
use go_template::value::{Of, Shape, Type, Value};
use go_template::{Engine, Error, ITEM, NO_VALUE};

const INVALID: &str = "invalid semantic version";

/// `.Values`, and the scope of a template.
pub static VALUES: Type = Type::new("chartutil.Values", OF_VALUES);
/// `.Files`
pub static FILES: Type = Type::new("engine.files", OF_FILES);
/// `.Capabilities.APIVersions`
pub static API_VERSIONS: Type = Type::new("chartutil.VersionSet", OF_API_VERSIONS);
/// `.Capabilities.KubeVersion`
pub static KUBE_VERSION: Type = Type { string: Some(git_version), ..Type::new("chartutil.KubeVersion", OF_KUBERNETES) };
static VERSION: Type = Type {
    string: Some(|version| version.opaque().map_or_else(String::new, Version::to_string)),
    on_missing_method,
    ..Type::new("*semver.Version", OF_VERSION)
};

pub static ALL: &[Function] = &[
    function("include", "sa", |c| ok(include(c.engine, &c.text(0), &c.any(1))?)),
    function("tpl", "sa", tpl),
    function("fail", "s", refuse),
    function("required", "sa", |c| match c.any(1) {
        value if value.is_nil() || value.is_string() && !value.is_true() => refuse(c),
        value => Ok(value),
    }),
    function("lookup", "ssss", |c| {
        let (host, query) = (Host::of(c.engine), [0, 1, 2, 3].map(|at| c.text(at).into_owned()));
        let Some(answer) = host.answers.get(&query) else {
            c.engine.budget.spend(1 << 14)?;
            host.questions.borrow_mut().insert(query);
            return ok(&json::json!({}));
        };
        let found = Value::from(answer.as_ref().map_err(String::clone)?);
        c.engine.budget.walk(&found)?;
        Ok(found)
    }),
    // Helm resolves names only with `--enable-dns`.
    function("getHostByName", "s", |_| ok("")),
    function("semver", "s", |c| ok(Version::parse(&c.text(0)).ok_or(INVALID)?)),
    function("semverCompare", "ss", |c| {
        let (range, text) = (c.text(0), c.text(1));
        version::fits("0", &range).ok_or_else(|| format!("improper constraint: {range}"))?;
        ok(version::fits(&text, &range).ok_or(INVALID)?)
    }),
];

static OF_FILES: &[Function] = &[
    function("Get", "s", |c| Ok(Value::string(&file(c)))),
    function("GetBytes", "s", |c| Ok(Value::Bytes(file(c)))),
    function("Lines", "s", |c| {
        let content = file(c);
        c.engine.budget.spend(content.len())?;
        Ok(Value::list_of(Of::Texts, String::from_utf8_lossy(&content).split_terminator('\n')))
    }),
    function("Glob", "s", |c| {
        let (fits, all) = (is_like(&c.text(1)), c.map(0).entries());
        c.engine.budget.spend((all.len() + 8).saturating_mul(64 + c.bytes(1).len()))?;
        Ok(Value::map(Shape::Bytes(&FILES), all.into_iter().filter(|(path, _)| fits(path))))
    }),
    function("AsConfig AsSecrets", "", |c| {
        c.engine.budget.walk(&c.any(0))?;
        let entry = |(path, content): (Rc<str>, Value)| {
            let bytes = content.bytes().unwrap_or_default();
            let text =
                if c.name == "AsConfig" { String::from_utf8_lossy(bytes).into() } else { STANDARD.encode(bytes) };
            (shell::path::file_name(&path).to_owned(), Json::from(text))
        };
        ok(to_yaml(&Json::Object(c.map(0).entries().into_iter().map(entry).collect())))
    }),
];

static OF_VALUES: &[Function] = &[
    function("AsMap", "", |c| Ok(Value::Map(c.map(0), Shape::Any))),
    function("YAML", "", |c| {
        c.engine.budget.walk(&c.any(0))?;
        ok(to_yaml(&c.any(0).to_json()) + "\n")
    }),
    function("Table PathValue", "s", |c| {
        let path = c.text(1);
        match (c.name, path.split('.').try_fold(c.any(0), |here, key| here.dict()?.get(key))) {
            ("Table", Some(Value::Map(map, _))) => Ok(Value::Map(map, Shape::Named(&VALUES))),
            ("Table", _) => Err(format!("{} is not a table", go_compat::quote(&path)).into()),
            (_, None | Some(Value::Map(..))) => Err(format!("{} is not a value", go_compat::quote(&path)).into()),
            (_, Some(value)) => Ok(value),
        }
    }),
];

static OF_KUBERNETES: &[Function] = &[function("GitVersion String", "", |c| ok(git_version(&c.any(0))))];

static OF_API_VERSIONS: &[Function] = &[function("Has", "s", |c| {
    let wanted = c.any(1);
    ok(matches!(c.any(0), Value::List(all, _) if all.0.contains(&wanted)))
})];

static OF_VERSION: &[Function] = &[
    function("Major Minor Patch Prerelease Metadata Original String IncMajor IncMinor IncPatch", "", |c| {
        let own = version_at(c, 0)?;
        let [major, minor, patch] = own.numbers;
        let next = |numbers| Value::from(Version { numbers, ..Version::default() });
        Ok(match c.name {
            "Major" => Value::Int64(major as i64),
            "Minor" => Value::Int64(minor as i64),
            "Patch" => Value::Int64(patch as i64),
            "Prerelease" => own.early.as_str().into(),
            "Metadata" => own.build.as_str().into(),
            "Original" => own.original.as_str().into(),
            "IncMajor" => next([major.wrapping_add(1), 0, 0]),
            "IncMinor" => next([major, minor.wrapping_add(1), 0]),
            "IncPatch" => next([major, minor, patch.wrapping_add(own.early.is_empty().into())]),
            _ => own.to_string().into(),
        })
    }),
    function("Compare LessThan GreaterThan Equal", "a", |c| {
        let order = version_at(c, 0)?.order(version_at(c, 1)?);
        Ok(match c.name {
            "LessThan" => order.is_lt().into(),
            "GreaterThan" => order.is_gt().into(),
            "Equal" => order.is_eq().into(),
            _ => Value::Int(order as i64),
        })
    }),
];

/// The output of a named template.
///
/// # Errors
/// There is no such template, or one of its actions fails.
pub fn include(engine: &Engine, name: &str, dot: &Value) -> Result<String, Error> {
    if !engine.has(name) {
        return Err(
            format!("template: no template {} associated with template \"gotpl\"", go_compat::quote(name)).into()
        );
    }
    if engine.is_too_deep() {
        return Err(
            format!("rendering template has a nested reference name: {name}: unable to execute template").into()
        );
    }
    let mut out = String::new();
    engine.execute(name, dot, &mut out).map(|()| out)
}

/// The output of a text, whose definitions are forgotten afterwards.
fn tpl(call: &Call) -> Outcome {
    let (engine, text) = (call.engine, call.text(0));
    engine.budget.spend(text.matches("{{").count().saturating_mul(8 * ITEM))?;
    let quoted = || go_compat::quote(&text[..text.floor_char_boundary(2_000)]);
    match engine.scoped(|| engine.parse("gotpl", &text).map(|()| include(engine, "gotpl", &call.any(1)))) {
        Err(why) => Err(format!("cannot parse template {}: {why}", quoted()).into()),
        Ok(Err(Error::Failed(why))) => {
            Err(format!("error during tpl function execution for {}: {why}", quoted()).into())
        }
        Ok(output) => ok(output?.replace(NO_VALUE, "")),
    }
}

impl From<Version> for Value {
    fn from(version: Version) -> Self {
        Self::Opaque(Rc::new(version), &VERSION)
    }
}

fn version_at<'a>(call: &'a Call, at: usize) -> Result<&'a Version, String> {
    let wrong = || format!("wrong type for value; expected *semver.Version; got {}", call.any(at).type_name());
    call.arguments.get(at).and_then(Value::opaque).ok_or_else(wrong)
}

fn git_version(version: &Value) -> String {
    let Value::Map(fields, _) = version else { return String::new() };
    fields.get("Version").iter().map(as_text).collect()
}

fn file(call: &Call) -> Rc<[u8]> {
    if let Some(Value::Bytes(content)) = call.map(0).get(&call.text(1)) { content } else { Rc::default() }
}

fn refuse(call: &Call) -> Outcome {
    if Host::of(call.engine).is_lenient {
        ok("")
    } else {
        Err(Error::Refused(String::new(), call.text(0).into_owned()))
    }
}
