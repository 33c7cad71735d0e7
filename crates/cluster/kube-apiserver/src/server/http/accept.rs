//! The media type that a client requests with the header `Accept` (`pkg/endpoints/handlers/negotiation`).

use std::cmp::Reverse;

use net::{HttpRequest, HttpResponse};

use kube_api::{Reason, Status};

const JSON: &str = "application/json";
const YAML: &str = "application/yaml";
/// Clients that prefer protocol buffers get JSON.
const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

/// What a request is for, which decides the kinds to which its response can be converted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Endpoint {
    Resource,
    Watch,
    /// `/api` and `/apis`
    Groups,
    Other,
}

/// The accepted part of the header.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Accepted<'a> {
    pub(super) is_yaml: bool,
    /// The kind to which the response is converted: `Table`; empty for none.
    pub(super) kind: &'a str,
    pub(super) is_beta: bool,
}

/// A part of the header.
#[derive(Default)]
struct Clause<'a> {
    /// In thousandths.
    weight: u32,
    media_type: &'a str,
    group: &'a str,
    version: &'a str,
    kind: &'a str,
}

impl<'a> Clause<'a> {
    /// Parses `application/json;as=Table;q=0.9`.
    fn parse(text: &'a str) -> Self {
        let mut parts = text.split(';').map(str::trim);
        let mut clause = Self { weight: 1_000, media_type: parts.next().unwrap_or_default(), ..Self::default() };
        for (name, value) in parts.filter_map(|part| part.split_once('=')) {
            match name {
                "as" => clause.kind = value,
                "g" => clause.group = value,
                "v" => clause.version = value,
                "q" => clause.weight = value.parse().map_or(1_000, |weight: f32| (weight * 1e3) as u32),
                _ => {}
            }
        }
        clause
    }

    /// `AllowsMediaTypeTransform`
    fn accepted(&self, endpoint: Endpoint) -> Option<Accepted<'a>> {
        let is_any = matches!(self.media_type, "*/*" | "application/*");
        let found = [JSON, YAML, PROTOBUF].into_iter().find(|known| is_any || *known == self.media_type)?;
        let is_known = match (endpoint, self.group, self.version, self.kind) {
            (_, "", "", "") | (Endpoint::Groups, "apidiscovery.k8s.io", "v2", "APIGroupDiscoveryList") => true,
            (Endpoint::Resource | Endpoint::Watch, "meta.k8s.io", "v1" | "v1beta1", kind) => {
                matches!(kind, "PartialObjectMetadata" | "PartialObjectMetadataList")
                    || kind == "Table" && found != PROTOBUF
            }
            _ => false,
        };
        is_known.then_some(Accepted { is_yaml: found == YAML, kind: self.kind, is_beta: self.version == "v1beta1" })
    }
}

/// The check of the router, which comes first for built-in resources and ignores parameters (go-restful, `detectRoute`).
///
/// # Errors
/// `NotAcceptable` if the client accepts none of the route's media types.
pub(super) fn check_route(http: &HttpRequest, is_list: bool) -> Result<(), Status> {
    let Some(header) = http.header("accept").filter(|header| !header.trim().is_empty()) else { return Ok(()) };
    if header.split(',').any(|clause| [JSON, YAML, PROTOBUF, "*/*"].contains(&Clause::parse(clause).media_type)) {
        return Ok(());
    }

    let streams = if is_list { format!(", {JSON};stream=watch, {PROTOBUF};stream=watch") } else { String::new() };
    let message = format!("406: Not Acceptable\n\nAvailable representations: {JSON}, {YAML}, {PROTOBUF}{streams}");
    Err(Status { details: json::json!({}), ..Status::new(Reason::NotAcceptable, message) })
}

/// Selects the media type of a response.
///
/// # Errors
/// `NotAcceptable` if the client accepts none of those that the server has.
pub(super) fn accepted(http: &HttpRequest, endpoint: Endpoint) -> Result<Accepted<'_>, Status> {
    let header = http.header("accept").filter(|header| !header.trim().is_empty()).unwrap_or("*/*");
    let mut clauses: Vec<Clause> = header.split(',').map(Clause::parse).collect();
    // Placeholders come after everything else with the same weight.
    clauses.sort_by_key(|clause| (Reverse(clause.weight), clause.media_type.matches('*').count()));
    let (found, is_watch) = (clauses.iter().find_map(|clause| clause.accepted(endpoint)), endpoint == Endpoint::Watch);
    // YAML cannot be streamed.
    found.filter(|found| !is_watch || !found.is_yaml).ok_or_else(|| {
        let known = match is_watch {
            true => [JSON, PROTOBUF].map(|known| format!("{known};stream=watch")).join(", "),
            false => [JSON, YAML, PROTOBUF].join(", "),
        };
        Status::new(Reason::NotAcceptable, format!("only the following media types are accepted: {known}"))
    })
}

/// Converts a response from JSON to YAML.
pub(super) fn to_yaml(response: HttpResponse) -> HttpResponse {
    let Ok(mut value) = json::from_slice(&response.body) else { return response };
    value.sort_all_objects();
    let others = response.headers.iter().filter(|(name, _)| !name.eq_ignore_ascii_case("content-type"));
    let headers = std::iter::once(("Content-Type".to_owned(), YAML.to_owned())).chain(others.cloned()).collect();
    HttpResponse { headers, body: yaml::write(&value).as_str().into(), ..response }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(header: &str, is_watch: bool, expected: Result<(bool, &str), &str>) {
        let http = HttpRequest { headers: vec![("Accept".into(), header.into())], ..HttpRequest::default() };
        let found = accepted(&http, if is_watch { Endpoint::Watch } else { Endpoint::Resource })
            .map(|found| (found.is_yaml, found.kind))
            .map_err(|status| status.message);
        assert_eq!(found, expected.map_err(|types| format!("only the following media types are accepted: {types}")));
    }

    #[test]
    fn the_media_type_is_the_best_that_both_sides_know() {
        check("", false, Ok((false, "")));
        check("application/json;as=Table;v=v1;g=meta.k8s.io,application/json", false, Ok((false, "Table")));
        check("application/json;as=Chair, application/json", false, Ok((false, "")));
        check("*/*, application/yaml", false, Ok((true, "")));
        check("application/yaml;q=0.5, application/json;q=0.9", false, Ok((false, "")));
        check("text/html,application/xml;q=0.9,*/*;q=0.8", false, Ok((false, "")));
        let all = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
        check("text/html", false, Err(all));
        check("application/json;as=Table;v=v9;g=meta.k8s.io", false, Err(all));
        check("application/json;as=Table", false, Err(all));
        let streams = "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";
        check("application/yaml", true, Err(streams));
    }
}
