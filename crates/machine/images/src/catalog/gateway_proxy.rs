//! The data plane of a gateway, which answers requests by the configuration from its controller.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::net::{Listening, PodNet};
use crate::relay::{Finish, Pass, duration};
use crate::server::{Context, Outcome, Server, agent};
use container_api::nginx::page;
use container_api::{CERTIFICATE, SECURED};
use json::Value;
use net::{HttpRequest, HttpResponse};
use regex_lite::Regex;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || Box::<Proxy>::default(), ..PLAIN };

/// The port and path to which the controller sends the configuration.
pub(super) const CONFIGURE: (u16, &str) = (8_443, "/configuration");

/// The timeouts for a connection to a backend and for its response, in microseconds.
const TIMEOUTS: (u64, u64) = (5_000_000, 60_000_000);

#[derive(Default)]
struct Proxy {
    config: Value,
    listening: Option<Listening>,
}

impl Server for Proxy {
    fn http(&mut self, context: &Context, request: &HttpRequest) -> Outcome {
        if (context.port, request.target.as_str()) != CONFIGURE {
            let log = (context.log_line(&request.method, &request.target), format!("\"-\" \"{}\"", agent(request)));
            return answer(&self.config, request, (context.from, context.port), context.chance(), log);
        }
        self.config = json::from_slice(&request.body).unwrap_or_default();
        // The old ports are closed before the new ones are opened. Otherwise, ports that are in both sets would be
        // closed, too.
        self.listening = None;
        self.listening = Some(context.net.listen(ports(&self.config)));
        HttpResponse::new(200, "text/plain", "").into()
    }

    fn fork(&self, net: &PodNet) -> Box<dyn Server> {
        let listening = self.listening.as_ref().map(|_| net.listen(ports(&self.config)));
        Box::new(Self { config: self.config.clone(), listening })
    }
}

/// The ports of the listeners.
fn ports(config: &Value) -> Vec<u16> {
    let mut ports: Vec<u16> = config["listeners"]
        .items()
        .iter()
        .filter_map(|listener| u16::try_from(listener["port"].as_u64()?).ok())
        .collect();
    ports.sort_unstable();
    ports.dedup();
    ports
}

/// Returns how specifically a hostname matches a host: `None` if it does not match, and more for a longer name. An
/// empty name matches every host.
pub(super) fn fits_host(name: &str, host: &str) -> Option<usize> {
    match name.strip_prefix('*') {
        _ if name.is_empty() => Some(0),
        Some(end) => (host.len() > end.len() && host.ends_with(end)).then_some(end.len()),
        None => name.eq_ignore_ascii_case(host).then_some(1_000 + name.len()),
    }
}

/// A rule that matches a request.
struct Hit<'a> {
    rule: &'a Value,
    /// The path prefix of the match; empty for other types of path matches.
    prefix: String,
}

/// Ranks a match for a request, in the order of precedence of the Gateway API (`HTTPRouteRule.matches`).
fn rank(found: &Value, request: &HttpRequest) -> Option<[usize; 5]> {
    let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let kind = found["path"]["type"].text();
    let wanted = found["path"]["value"].as_str().unwrap_or("/");
    let regex =
        |pattern: &str, text: &str| Regex::new(&format!("^(?:{pattern})$")).is_ok_and(|regex| regex.is_match(text));
    let fits = match kind {
        "Exact" => path == wanted,
        "RegularExpression" => regex(wanted, path),
        _ => {
            let base = wanted.trim_end_matches('/');
            path.strip_prefix(base).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        }
    };
    let method = found["method"].as_str();
    let is_value = |wanted: &Value, value: Option<&str>| {
        value.is_some_and(|value| match wanted["type"].text() {
            "RegularExpression" => regex(wanted["value"].text(), value),
            _ => value == wanted["value"].text(),
        })
    };
    let parameter = |name: &str| {
        let mut pairs = query.split('&').map(|pair| pair.split_once('=').unwrap_or((pair, "")));
        pairs.find(|(key, _)| *key == name).map(|(_, value)| value)
    };
    let all = fits
        && method.is_none_or(|method| method == request.method)
        && found["headers"].items().iter().all(|header| is_value(header, request.header(header["name"].text())))
        && found["queryParams"]
            .items()
            .iter()
            .all(|query_param| is_value(query_param, parameter(query_param["name"].text())));
    let counts = [found["headers"].items().iter().count(), found["queryParams"].items().iter().count()];
    all.then(|| [usize::from(kind == "Exact"), wanted.len(), method.iter().count(), counts[0], counts[1]])
}

/// The rule with the best match in a listener's routes. Among equal matches, the first one wins.
fn best<'a>(listener: &'a Value, host: &str, request: &HttpRequest) -> Option<Hit<'a>> {
    let mut found: Option<((usize, [usize; 5]), Hit)> = None;
    for route in listener["routes"].items() {
        let mut names = route["hostnames"].texts().peekable();
        let named = if names.peek().is_none() { Some(0) } else { names.filter_map(|name| fits_host(name, host)).max() };
        let Some(named) = named else { continue };
        for rule in route["rules"].items() {
            let matches = rule["matches"].as_array().filter(|all| !all.is_empty());
            // A rule without matches applies to every request.
            for one in matches.map_or(&[Value::Null][..], Vec::as_slice) {
                let Some(rank) = rank(one, request).map(|rank| (named, rank)) else { continue };
                if found.as_ref().is_none_or(|(best, _)| rank > *best) {
                    let is_prefix = matches!(one["path"]["type"].text(), "" | "PathPrefix");
                    let prefix = if is_prefix { one["path"]["value"].as_str().unwrap_or("/") } else { "" };
                    found = Some((rank, Hit { rule, prefix: prefix.to_owned() }));
                }
            }
        }
    }
    found.map(|(_, hit)| hit)
}

/// Answers a request or selects its backend. `chance` is the random number that selects the backend and its pod.
/// `log` has the parts of the line in the access log before the status and after the length.
fn answer(
    config: &Value,
    request: &HttpRequest,
    (from, port): (&str, u16),
    mut chance: u64,
    log: (String, String),
) -> Outcome {
    let line =
        move |response: &HttpResponse| format!("{} {} {} {}", log.0, response.status, response.body.len(), log.1);
    let respond = |status: u16, headers: Vec<(String, String)>| {
        let response = headers.iter().fold(page(status), |response, (name, value)| response.with(name, value));
        let line = line(&response);
        Outcome::Answer(response.with("Server", "nginx"), Some(line))
    };
    let authority = request.header("host").unwrap_or_default();
    let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host).to_ascii_lowercase();
    let is_secured = request.header(SECURED).is_some();
    let here = config["listeners"].items().iter().filter(|listener| listener["port"] == port);
    let listener = here
        .filter_map(|listener| Some((fits_host(listener["hostname"].text(), &host)?, listener)))
        .max_by_key(|listener| listener.0);
    let Some((_, listener)) = listener else { return respond(404, Vec::new()) };
    let certificate = listener["certificate"].as_str();
    if certificate.is_some() != is_secured {
        return respond(400, Vec::new());
    }
    let mut headers: Vec<(String, String)> = Vec::new();
    headers.extend(certificate.map(|pem| (CERTIFICATE.to_owned(), pem.replace('\n', " "))));
    let Some(hit) = best(listener, &host, request) else { return respond(404, headers) };
    let rule = hit.rule;
    if let Some(filter) = rule["filters"].items().iter().find(|filter| filter["type"] == "RequestRedirect") {
        let (status, to) = hit.redirect(&filter["requestRedirect"], request, &host, port);
        headers.push(("Location".to_owned(), to));
        return respond(status, headers);
    }
    // The maximum weight is a million.
    let weight = |backend: &Value| backend["weight"].as_u64().unwrap_or(0).min(1_000_000);
    let weights: u64 = rule["backends"].items().iter().map(weight).sum();
    if weights == 0 {
        return respond(500, headers);
    }
    let mut drawn = chance % weights;
    let backend = rule["backends"].items().iter().find(|backend| {
        let is_it = drawn < weight(backend);
        drawn = drawn.saturating_sub(weight(backend));
        is_it
    });
    let Some(addresses) = backend.and_then(|backend| backend["addresses"].as_array()) else {
        return respond(500, headers);
    };
    chance /= weights;
    let pick = |addresses: &[Value]| {
        let address = addresses.get(chance as usize % addresses.len().max(1))?.as_str()?;
        address.rsplit_once(':').and_then(|(host, port)| Some((host.to_owned(), port.parse().ok()?)))
    };
    let Some((to, to_port)) = pick(addresses) else { return respond(503, headers) };
    let is_mirrored = |mirror: &&Value| (chance >> 4) % 100 < mirror["percent"].as_u64().unwrap_or(100);
    let mirrors = rule["mirrors"]
        .items()
        .iter()
        .filter(is_mirrored)
        .filter_map(|mirror| pick(mirror["addresses"].as_array()?))
        .collect();
    let filters: Vec<&Value> = [rule].into_iter().chain(backend).flat_map(|owner| owner["filters"].items()).collect();
    let request = hit.changed(request, &filters, &host, (from, port), &mut headers);
    headers.push(("Server".to_owned(), "nginx".to_owned()));
    let changes = || filters.iter().map(|filter| &filter["responseHeaderModifier"]);
    let replaced = changes().flat_map(|changes| changes["set"].items()).map(|header| &header["name"]);
    let removed = replaced.chain(changes().flat_map(|changes| changes["remove"].items())).filter_map(Value::as_str);
    let removed: Vec<String> = removed.chain(["server"]).map(str::to_lowercase).collect();
    let limits = ["request", "backendRequest"].iter().filter_map(|name| duration(rule["timeouts"][name].text()));
    let reading = limits.filter(|limit| *limit > 0).min().unwrap_or(TIMEOUTS.1);
    let finish: Finish = Box::new(move |net, result| {
        let mut response = result.unwrap_or_else(|failure| page(failure.status()));
        response.headers.retain(|(name, _)| !removed.contains(&name.to_lowercase()));
        response.headers.extend(headers);
        net.log(&line(&response));
        response
    });
    let timeouts = (TIMEOUTS.0, reading);
    Outcome::Pass(Box::new(Pass { hosts: vec![to], port: to_port, request, timeouts, mirrors, finish }))
}

impl Hit<'_> {
    /// The status and location of a redirect.
    fn redirect(&self, to: &Value, request: &HttpRequest, host: &str, port: u16) -> (u16, String) {
        let own = if request.header(SECURED).is_some() { "https" } else { "http" };
        let scheme = to["scheme"].as_str().unwrap_or(own);
        let usual = if scheme == "https" { 443 } else { 80 };
        // A redirect to another scheme uses that scheme's default port.
        let port = to["port"].as_u64().unwrap_or(if to["scheme"].is_string() { usual } else { port.into() });
        let port = if port == usual { String::new() } else { format!(":{port}") };
        let host = to["hostname"].as_str().unwrap_or(host);
        let status = to["statusCode"].as_u64().and_then(|code| u16::try_from(code).ok()).unwrap_or(302);
        (status, format!("{scheme}://{host}{port}{}", self.path(&to["path"], &request.target)))
    }

    /// The request target with the path replaced.
    fn path(&self, new: &Value, target: &str) -> String {
        let (path, query) = target.split_once('?').map_or((target, None), |(path, query)| (path, Some(query)));
        let changed = match new["type"].text() {
            "ReplaceFullPath" => new["replaceFullPath"].text().to_owned(),
            "ReplacePrefixMatch" => {
                let rest = path.strip_prefix(self.prefix.trim_end_matches('/')).unwrap_or(path);
                let start = new["replacePrefixMatch"].text().trim_end_matches('/');
                if start.is_empty() && !rest.starts_with('/') { format!("/{rest}") } else { format!("{start}{rest}") }
            }
            _ => path.to_owned(),
        };
        query.map_or_else(|| changed.clone(), |query| format!("{changed}?{query}"))
    }

    /// The request for the backend, after the filters. Changes to response headers are added to `headers`.
    fn changed(
        &self,
        request: &HttpRequest,
        filters: &[&Value],
        host: &str,
        (from, port): (&str, u16),
        headers: &mut Vec<(String, String)>,
    ) -> HttpRequest {
        let mut request = request.clone();
        let scheme = if request.header(SECURED).is_some() { "https" } else { "http" };
        set(&mut request, SECURED, None);
        set(&mut request, "X-Forwarded-For", Some(from));
        set(&mut request, "X-Real-IP", Some(from));
        set(&mut request, "X-Forwarded-Proto", Some(scheme));
        set(&mut request, "X-Forwarded-Host", Some(host));
        set(&mut request, "X-Forwarded-Port", Some(&port.to_string()));
        let mut target = None;
        for filter in filters {
            let rewrite = &filter["urlRewrite"];
            if rewrite.is_object() {
                if let Some(host) = rewrite["hostname"].as_str() {
                    set(&mut request, "host", Some(host));
                }
                target = Some(&rewrite["path"]);
            }
            let changes = &filter["requestHeaderModifier"];
            for header in changes["set"].items() {
                set(&mut request, header["name"].text(), header["value"].as_str());
            }
            for header in changes["add"].items() {
                add(&mut request, header["name"].text(), header["value"].text());
            }
            changes["remove"].texts().for_each(|name| set(&mut request, name, None));
            let changes = &filter["responseHeaderModifier"];
            let added = changes["set"].items().iter().chain(changes["add"].items());
            headers.extend(added.map(|header| (header["name"].text().to_owned(), header["value"].text().to_owned())));
        }
        if let Some(new) = target {
            request.target = self.path(new, &request.target);
        }
        request
    }
}

/// Replaces or removes all values of a header.
fn set(request: &mut HttpRequest, name: &str, value: Option<&str>) {
    request.headers.retain(|(known, _)| !known.eq_ignore_ascii_case(name));
    request.headers.extend(value.map(|value| (name.to_owned(), value.to_owned())));
}

/// Appends a value to those that a header has (`HTTPHeaderFilter.add`).
fn add(request: &mut HttpRequest, name: &str, value: &str) {
    let known = request.headers.iter().filter(|(known, _)| known.eq_ignore_ascii_case(name));
    let values = known.map(|(_, value)| value.as_str()).chain([value]).collect::<Vec<_>>().join(",");
    set(request, name, Some(&values));
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    /// The result of a request: the backend's address with the path, or the status with the location of a redirect.
    fn ask(routes: &Value, host: &str, target: &str, header: Option<(&str, &str)>) -> String {
        let config = json!({ "listeners": [{ "port": 80, "routes": routes }] });
        let mut headers = vec![("host".to_owned(), host.to_owned())];
        headers.extend(header.map(|(name, value)| (name.to_owned(), value.to_owned())));
        let request = HttpRequest { method: "GET".into(), target: target.into(), headers, ..HttpRequest::default() };
        match answer(&config, &request, ("10.0.0.1", 80), 0, Default::default()) {
            Outcome::Answer(response, _) => {
                format!("{} {}", response.status, response.header("location").unwrap_or_default())
            }
            Outcome::Pass(pass) => format!("{} {}", pass.hosts[0], pass.request.target),
            _ => "closed".to_owned(),
        }
    }

    #[test]
    fn most_specific_match_of_an_http_route_applies() {
        let to = |name: &str| json!([{ "weight": 1, "addresses": [format!("{name}:80")] }]);
        let path = |kind: &str, value: &str| json!([{ "path": { "type": kind, "value": value } }]);
        let routes = json!([
            { "hostnames": ["*.shop.example"], "rules": [{ "backends": to("any") }] },
            { "hostnames": ["www.shop.example"], "rules": [
                { "matches": path("PathPrefix", "/"), "backends": to("root") },
                { "matches": path("PathPrefix", "/tea"), "backends": to("tea") },
                { "matches": path("Exact", "/tea"), "backends": to("exact") },
                { "matches": [{ "headers": [{ "name": "version", "value": "two" }] }], "backends": to("two") },
            ] },
        ]);
        for (host, target, header, expected) in [
            ("www.shop.example", "/tea/green?a=b", None, "tea /tea/green?a=b"),
            ("www.shop.example", "/tea", None, "exact /tea"),
            ("www.shop.example", "/teapot", None, "root /teapot"),
            ("www.shop.example:30080", "/", Some(("Version", "two")), "two /"),
            ("blog.shop.example", "/tea", None, "any /tea"),
            ("shop.example", "/", None, "404 "),
        ] {
            assert_eq!(ask(&routes, host, target, header), expected, "{host}{target}");
        }
    }

    #[test]
    fn filters_of_an_http_route_rewrite_paths_and_redirect() {
        let rule = |filter: Value| {
            json!([{ "rules": [{ "matches": [{ "path": { "type": "PathPrefix", "value": "/old" } }], "filters": [filter],
                "backends": [{ "weight": 1, "addresses": ["web:80"] }] }] }])
        };
        let rewrite = |path: Value| rule(json!({ "type": "URLRewrite", "urlRewrite": { "path": path } }));
        let prefix = rewrite(json!({ "type": "ReplacePrefixMatch", "replacePrefixMatch": "/" }));
        assert_eq!(ask(&prefix, "a", "/old/x", None), "web /x");
        assert_eq!(ask(&prefix, "a", "/old", None), "web /");
        let full = rewrite(json!({ "type": "ReplaceFullPath", "replaceFullPath": "/new" }));
        assert_eq!(ask(&full, "a", "/old/x?q=1", None), "web /new?q=1");
        let redirect =
            json!({ "type": "RequestRedirect", "requestRedirect": { "scheme": "https", "statusCode": 301 } });
        assert_eq!(ask(&rule(redirect), "a.example", "/old", None), "301 https://a.example/old");
    }

    #[test]
    fn header_modifiers_of_a_rule_and_its_backend_add_set_and_remove() {
        let filters = |changes: Value| json!([{ "requestHeaderModifier": changes }]);
        let team = |value: &str| json!([{ "name": "team", "value": value }]);
        for (sent, of_rule, of_backend, expected) in [
            (&[][..], json!({ "add": team("blue") }), json!({}), Some("blue")),
            (&["red"], json!({ "add": team("blue") }), json!({}), Some("red,blue")),
            (&["red", "tan"], json!({}), json!({ "add": team("blue") }), Some("red,tan,blue")),
            (&["red", "tan"], json!({ "set": team("blue") }), json!({}), Some("blue")),
            (&["red", "tan"], json!({ "remove": ["TEAM"] }), json!({}), None),
        ] {
            let backend = json!({ "weight": 1, "addresses": ["web:80"], "filters": filters(of_backend) });
            let rule = json!({ "filters": filters(of_rule), "backends": [backend] });
            let config = json!({ "listeners": [{ "port": 80, "routes": [{ "rules": [rule] }] }] });
            let headers = sent.iter().map(|value| ("Team".to_owned(), (*value).to_owned())).collect();
            let request = HttpRequest { target: "/".into(), headers, ..HttpRequest::default() };
            let Outcome::Pass(pass) = answer(&config, &request, ("10.0.0.1", 80), 0, Default::default()) else {
                panic!("the request does not reach the backend");
            };
            assert_eq!(pass.request.header("team"), expected, "{config}");
        }
    }
}
