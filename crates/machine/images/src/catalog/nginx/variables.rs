//! The variables and conditions of nginx (`src/http/ngx_http_variables.c`, and the modules `map` and `rewrite`).

use super::http::Exchange;
use crate::server::{cookie, parameter};
use container_api::SECURED;
use container_api::nginx::Directive;
use regex_lite::RegexBuilder;

/// The longest text that variables expand to, and the most lookups in maps for one request.
const LONGEST: usize = 1 << 20;
const LOOKUPS: u32 = 100;
/// These stand for the status and the length of the response in a log line until they are known.
pub(super) const STATUS: &str = "\u{1}";
pub(super) const LENGTH: &str = "\u{2}";

/// Replaces the variables in a text for which there is a value.
pub(super) fn replace(text: &str, value: impl Fn(&str) -> Option<String>) -> String {
    let (mut out, mut rest) = (String::new(), text);
    while let Some(at) = rest.find('$').filter(|_| out.len() < LONGEST) {
        let after = &rest[at + 1..];
        let end = match after.starts_with(|c: char| c.is_ascii_digit()) {
            true => 1,
            false => after.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(after.len()),
        };
        let (name, after) =
            after.strip_prefix('{').and_then(|inner| inner.split_once('}')).unwrap_or(after.split_at(end));
        match Some(name).filter(|name| !name.is_empty()).and_then(&value) {
            Some(value) => out.extend([&rest[..at], &value]),
            None => out.push_str(&rest[..rest.len() - after.len()]),
        }
        rest = after;
    }
    out + rest
}

/// The groups of a regular expression in a text, by their numbers and names; `None` if it does not match.
pub(super) fn groups(pattern: &str, ignores_case: bool, text: &str) -> Option<Vec<(String, String)>> {
    let regex = RegexBuilder::new(pattern).case_insensitive(ignores_case).build().ok()?;
    let found = regex.captures(text)?;
    let numbered = (1..10).map(|at| (at.to_string(), found.get(at)));
    let named = regex.capture_names().flatten().map(|name| (name.to_owned(), found.name(name)));
    Some(numbered.chain(named).map(|(name, group)| (name, group.map_or("", |it| it.as_str()).to_owned())).collect())
}

impl Exchange<'_> {
    pub(super) fn expand(&self, text: &str) -> String {
        replace(text, |name| Some(self.variable(name)))
    }

    /// Expands the format of a log, in which an empty variable is a dash.
    pub(super) fn expand_log(&self, format: &str, empty: &str) -> String {
        replace(format, |name| {
            Some(match name {
                "status" => STATUS.to_owned(),
                "upstream_status" if self.upstream.is_some() => STATUS.to_owned(),
                "body_bytes_sent" | "bytes_sent" => LENGTH.to_owned(),
                name => Some(self.variable(name)).filter(|value| !value.is_empty()).unwrap_or_else(|| empty.to_owned()),
            })
        })
    }

    pub(super) fn host(&self) -> &str {
        let authority = self.request.header("host").unwrap_or_default();
        authority.rsplit_once(':').map_or(authority, |(host, _)| host)
    }

    fn variable(&self, name: &str) -> String {
        if let Some((_, value)) = self.set.iter().rfind(|(known, _)| known == name) {
            return value.clone();
        }
        let (context, request) = (self.context, self.request);
        let header = |name: &str| request.header(name).unwrap_or_default().to_owned();
        let is_secured = request.header(SECURED).is_some();
        match name {
            "host" => self.host().to_owned(),
            "hostname" => context.spec.hostname.clone(),
            "uri" | "document_uri" => self.uri.clone(),
            "request_uri" => request.target.clone(),
            "args" | "query_string" => self.query.clone(),
            "is_args" => if self.query.is_empty() { "" } else { "?" }.to_owned(),
            "remote_addr" => context.from.to_owned(),
            "remote_port" => context.client().rsplit(':').next().unwrap_or_default().to_owned(),
            "proxy_add_x_forwarded_for" => match header("x-forwarded-for") {
                known if known.is_empty() => context.from.to_owned(),
                known => format!("{known}, {}", context.from),
            },
            "request_method" => request.method.clone(),
            "request" => format!("{} {} HTTP/1.1", request.method, request.target),
            "request_id" => format!("{:016x}", context.flow.wrapping_mul(0x9e37_79b9_7f4a_7c15)).repeat(2),
            "request_length" => crate::net::format_request(request).len().to_string(),
            "request_time" => "0.000".to_owned(),
            "content_length" => request.body.len().to_string(),
            "scheme" => if is_secured { "https" } else { "http" }.to_owned(),
            "https" => if is_secured { "on" } else { "" }.to_owned(),
            "server_addr" => context.spec.ip.clone(),
            "server_name" => self.value("server_name").unwrap_or_default().to_owned(),
            "server_port" => context.port.to_string(),
            "server_protocol" => "HTTP/1.1".to_owned(),
            "nginx_version" => container_api::nginx::version(&context.spec.image),
            "document_root" => self.root(),
            "request_filename" => self.file_of(&self.uri),
            "time_local" => context.clock(),
            "time_iso8601" => calendar::rfc3339::seconds(context.os.wall_clock()).replace('Z', "+00:00"),
            "upstream_addr" => self.upstream.clone().unwrap_or_default(),
            _ => match name.split_once('_') {
                Some(("http", name)) if container_api::is_internal_header(&name.replace('_', "-")) => {
                    Some(String::new())
                }
                Some(("http", name)) => Some(header(&name.replace('_', "-"))),
                Some(("arg", name)) => parameter(request, name).map(str::to_owned),
                Some(("cookie", name)) => cookie(request, name).map(str::to_owned),
                _ => self.mapped(name),
            }
            .unwrap_or_default(),
        }
    }

    /// The value of a variable that a `map` defines.
    fn mapped(&self, name: &str) -> Option<String> {
        let defines = |map: &&Directive| map.args.get(1).and_then(|own| own.strip_prefix('$')) == Some(name);
        let map = self.blocks.first()?.all("map").find(defines)?;
        if self.lookups.replace(self.lookups.get() + 1) >= LOOKUPS {
            return None;
        }
        let key = self.expand(map.args.first()?);
        let fits = |entry: &&Directive| {
            let pattern =
                entry.name.strip_prefix('~').map(|it| it.strip_prefix('*').map_or((it, false), |it| (it, true)));
            pattern.is_some_and(|(pattern, ignores_case)| groups(pattern, ignores_case, &key).is_some())
        };
        let exact = map.block.iter().find(|entry| entry.name.eq_ignore_ascii_case(&key));
        let entry = exact.or_else(|| map.block.iter().find(fits)).or_else(|| map.all("default").next())?;
        Some(self.expand(entry.args.first()?))
    }

    /// Evaluates the condition of an `if`.
    pub(super) fn holds(&mut self, words: &[String]) -> bool {
        let mut words: Vec<&str> = words.iter().map(String::as_str).filter(|word| *word != "(").collect();
        if let Some(first) = words.first_mut() {
            *first = first.trim_start_matches('(');
        }
        if let Some(last) = words.pop().filter(|last| *last != ")") {
            words.push(last.strip_suffix(')').unwrap_or(last));
        }
        match words[..] {
            [variable] => !matches!(self.expand(variable).as_str(), "" | "0"),
            [test, file] => {
                let (files, file) = (self.context.os.files(), self.expand(file));
                let is_there =
                    files.exists(&file) && (test.ends_with('e') || files.is_dir(&file) == test.ends_with('d'));
                is_there != test.starts_with('!')
            }
            [variable, test @ ("=" | "!="), value] => (self.expand(variable) == self.expand(value)) == (test == "="),
            [variable, test, pattern] => {
                let found = groups(pattern, test.ends_with('*'), &self.expand(variable));
                let holds = found.is_some() != test.starts_with('!');
                self.set.extend(found.into_iter().flatten());
                holds
            }
            _ => false,
        }
    }
}
