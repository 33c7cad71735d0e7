//! Validates the options in the query of a request, and the type and size of its body
//! (`staging/src/k8s.io/apimachinery/pkg/apis/meta/v1/validation`, `…/internalversion/validation`).

use json::Value;
use net::HttpRequest;

use super::query::Query;
use kube_api::validate::Faults;
use kube_api::{Patch, Reason, Resource, Status, Verb};

/// The largest body of a request.
const MAX_BODY: usize = 3 << 20;

/// Checks the options of a request with this verb.
pub(super) fn check(verb: &Verb, query: &Query) -> Result<(), Status> {
    let mut faults = Faults::default();
    let kind = match verb {
        Verb::Get => return version(query).map_err(|why| Status::new(Reason::Unknown, why)),
        Verb::List | Verb::Watch => {
            numbers(query, &["limit", "timeoutSeconds"])?;
            list(verb, query, &mut faults)?;
            "List"
        }
        Verb::Delete | Verb::DeleteCollection => {
            numbers(query, &["gracePeriodSeconds"])?;
            dry_run(query.all("dryRun").collect(), &mut faults);
            "Delete"
        }
        Verb::Create => write(query, "Create", &mut faults),
        Verb::Update => write(query, "Update", &mut faults),
        Verb::Patch(kind) => {
            if query.has("force") && !matches!(kind, Patch::Apply { .. }) {
                faults.forbidden("force", "may not be specified for non-apply patch");
            }
            write(query, "Patch", &mut faults)
        }
    };
    if faults.is_empty() { Ok(()) } else { Err(faults.refusal(&format!("{kind}Options.meta.k8s.io"), "")) }
}

fn numbers(query: &Query, names: &[&str]) -> Result<(), Status> {
    match names.iter().map(|name| query.get(name)).find(|text| !text.is_empty() && text.parse::<i64>().is_err()) {
        Some(text) => {
            Err(Status::new(Reason::BadRequest, format!("strconv.ParseInt: parsing {text:?}: invalid syntax")))
        }
        None => Ok(()),
    }
}

fn version(query: &Query) -> Result<(), String> {
    match query.get("resourceVersion") {
        text if text.is_empty() || text.parse::<u64>().is_ok() => Ok(()),
        text => Err(format!(
            "resourceVersion: Invalid value: {text:?}: strconv.ParseUint: parsing {text:?}: invalid syntax"
        )),
    }
}

fn list(verb: &Verb, query: &Query, faults: &mut Faults) -> Result<(), Status> {
    let included = query.get("includeObject");
    if !matches!(included, "" | "None" | "Metadata" | "Object") {
        let why = format!("includeObject: Invalid value: {included:?}: must be 'Metadata', 'Object', 'None', or empty");
        return Err(Status::new(Reason::BadRequest, format!("Unable to convert to Table as requested: {why}")));
    }
    // A watch reports an invalid version in its stream.
    if *verb == Verb::Watch {
        watch(query, faults);
        return Ok(());
    }
    let (field, from) = ("resourceVersionMatch", query.get("resourceVersion"));
    let rule = query.get(field);
    if !rule.is_empty() {
        if from.is_empty() {
            faults.forbidden(field, "resourceVersionMatch is forbidden unless resourceVersion is provided");
        }
        if !query.get("continue").is_empty() {
            faults.forbidden(field, "resourceVersionMatch is forbidden when continue is provided");
        }
        faults.one_of(field, &rule.into(), &["Exact", "NotOlderThan", ""]);
        if rule == "Exact" && from == "0" {
            faults.forbidden(field, "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"");
        }
    }
    if query.has("sendInitialEvents") {
        faults.forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list");
    }
    version(query).map_err(|why| Status::new(Reason::BadRequest, format!("invalid resource version: {why}")))
}

/// `validateWatchOptions`
#[inline(never)] // It stays out of the first download.
fn watch(query: &Query, faults: &mut Faults) {
    let field = "resourceVersionMatch";
    let (rule, is_streaming) = (query.get(field), query.has("sendInitialEvents"));
    if is_streaming && rule != "NotOlderThan" {
        faults.forbidden(field, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan");
    }
    if !rule.is_empty() {
        if !is_streaming {
            faults.forbidden(field, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided");
        }
        faults.one_of(field, &rule.into(), &["NotOlderThan"]);
        if !query.get("continue").is_empty() {
            faults.forbidden(field, "resourceVersionMatch is forbidden when continue is provided");
        }
    }
}

/// Checks the options that all writes have, and returns `kind`.
fn write(query: &Query, kind: &'static str, faults: &mut Faults) -> &'static str {
    if query.get("fieldManager").len() > 128 {
        faults.too_long("fieldManager", 128);
    }
    dry_run(query.all("dryRun").collect(), faults);
    faults.one_of("fieldValidation", &query.get("fieldValidation").into(), &["", "Ignore", "Strict", "Warn"]);
    kind
}

/// Checks the list of stages that a dry run skips.
pub(super) fn dry_run(stages: Value, faults: &mut Faults) {
    if stages.items().iter().any(|stage| stage != "All") {
        faults.unsupported_shown("dryRun", stages, &["\"All\"".into()]);
    }
}

/// Checks the options for the log of a pod (`ValidatePodLogOptions`).
pub(super) fn log(pod: &str, query: &Query) -> Result<(), Status> {
    numbers(query, &["tailLines", "limitBytes", "sinceSeconds"])?;
    let mut faults = Faults::default();
    for (name, least) in [("tailLines", 0), ("limitBytes", 1), ("sinceSeconds", 1)] {
        if let Some(number) = query.number(name).filter(|number| *number < least) {
            let why = if least == 0 { "must be greater than or equal to 0" } else { "must be greater than 0" };
            faults.invalid(name, number.into(), why);
        }
    }
    if faults.is_empty() { Ok(()) } else { Err(faults.refusal("PodLogOptions", pod)) }
}

/// Checks that the server can read a body that is an object, not a patch.
pub(super) fn media_type(http: &HttpRequest) -> Result<(), Status> {
    const KNOWN: [&str; 3] = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];
    let kind = http.header("content-type").unwrap_or_default().split(';').next().unwrap_or_default().trim();
    if kind.is_empty() || http.body.is_empty() || KNOWN.iter().any(|known| known.eq_ignore_ascii_case(kind)) {
        return Ok(());
    }
    let why = "the body of the request was in an unknown format - accepted media types include";
    Err(Status::new(Reason::UnsupportedMediaType, format!("{why}: {}", KNOWN.join(", "))))
}

pub(super) fn size(http: &HttpRequest) -> Result<(), Status> {
    if http.body.len() <= MAX_BODY {
        return Ok(());
    }
    Err(Status::new(Reason::RequestEntityTooLarge, format!("Request entity too large: limit is {MAX_BODY}")))
}

/// Refuses an object in JSON that has a key twice, if the client asks for strict decoding.
pub(super) fn unique_keys(http: &HttpRequest, query: &Query, resource: &Resource) -> Result<(), Status> {
    let is_checked = query.get("fieldValidation") == "Strict" && http.body.starts_with(b"{");
    let paths = if is_checked { kube_api::json_words::duplicates(&http.body) } else { Vec::new() };
    if paths.is_empty() {
        return Ok(());
    }
    let words: Vec<String> = paths.iter().map(|path| format!("duplicate field {path:?}")).collect();
    let (kind, version, words) = (&resource.kind, &resource.version, words.join(", "));
    let message =
        format!("{kind} in version {version:?} cannot be handled as a {kind}: strict decoding error: {words}");
    Err(Status::new(Reason::BadRequest, message))
}
