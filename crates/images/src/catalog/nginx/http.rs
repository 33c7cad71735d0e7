//! The responses of nginx, according to the configuration and the files of its container (`src/http`).

use crate::pages::kind_of;
use crate::server::{Context, Outcome};
use calendar::Moment;
use container_api::nginx::{Directive, Files, page, parse, servers};
use container_api::{CERTIFICATE, SECURED, Spec, TLS_ALERT, TLS_VERSIONS};
use net::{HttpRequest, HttpResponse};
use regex_lite::{Regex, RegexBuilder};
use shell::{Os, path};

/// The maximum number of rewrites for a request.
const REWRITES: usize = 10;

struct Exchange<'a> {
    os: &'a Os,
    spec: &'a Spec,
    request: &'a HttpRequest,
    from: &'a str,
    port: u16,
    http: &'a Directive,
    server: &'a Directive,
    /// The path after rewrites, and the variables from `set`.
    uri: String,
    set: Vec<(String, String)>,
}

/// The result of a block in the configuration.
enum Step {
    Response(HttpResponse),
    Pass {
        hosts: Vec<String>,
        port: u16,
        request: HttpRequest,
    },
    /// Another location has to be found.
    Again,
}

/// The server's response to a request on a port.
pub(super) fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let Context { spec, os, from, port, .. } = *context;
    let files = os.files();
    let read = |name: &str| files.read(name).ok().map(|text| String::from_utf8_lossy(&text).into_owned());
    let list = |pattern: &str| {
        let (folder, name) = pattern.rsplit_once('/').unwrap_or(("", pattern));
        let (start, end) = name.split_once('*').unwrap_or((name, ""));
        let all = files.list(folder).unwrap_or_default().into_iter().map(|(name, _)| name);
        all.filter(|name| name.starts_with(start) && name.ends_with(end))
            .map(|name| format!("{folder}/{name}"))
            .collect()
    };
    let config = parse(&Files { read: &read, list: &list }).unwrap_or_default();
    let authority = request.header("host").unwrap_or_default();
    let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
    let listens = |server: &&Directive| {
        let mut all = server.all("listen").peekable();
        all.peek().is_none() && port == 80 || all.any(|directive| directive.port() == Some(port))
    };
    let named = |server: &&Directive| {
        server.all("server_name").flat_map(|directive| &directive.args).any(|name| match name.strip_prefix('*') {
            Some(end) => host.ends_with(end),
            None => name == host,
        })
    };
    let default = |server: &&Directive| server.all("listen").any(|directive| directive.has("default_server"));
    let here = || servers(&config).filter(listens);
    let server = here().find(named).or_else(|| here().find(default)).or_else(|| here().next());
    let nothing = Directive::default();
    let http = config.all("http").next().unwrap_or(&nothing);
    let mut exchange = Exchange {
        os,
        spec,
        request,
        from,
        port,
        http,
        server: server.unwrap_or(&nothing),
        uri: request.target.split('?').next().unwrap_or("/").to_owned(),
        set: Vec::new(),
    };
    exchange.respond(http)
}

impl Exchange<'_> {
    fn respond(&mut self, http: &Directive) -> Outcome {
        let is_secure =
            self.server.all("listen").any(|directive| directive.port() == Some(self.port) && directive.has("ssl"));
        let asks_for_tls = self.request.header(SECURED).is_some();
        let mut response = match (is_secure, asks_for_tls) {
            // A server without TLS does not understand a handshake, and responds with an error page.
            (false, true) => page(400),
            (true, false) => page(400),
            (true, true) if !self.speaks_version(http) => HttpResponse::new(400, "", "").with(TLS_ALERT, "70"),
            _ => match self.run() {
                Step::Response(response) => response,
                Step::Pass { hosts, port, request } => {
                    let headers = self.certificate().map(|pem| (CERTIFICATE.to_owned(), pem)).into_iter().collect();
                    return Outcome::Pass { hosts, port, request, headers, log: None };
                }
                Step::Again => page(500),
            },
        };
        if response.status >= 400 {
            let pages = self.server.all("error_page").chain(http.all("error_page"));
            let code = response.status.to_string();
            let own = pages.filter(|page| page.has(&code)).find_map(|page| page.args.last().cloned());
            let file = own.and_then(|uri| self.os.files().read(&format!("{}{uri}", self.root(None))).ok());
            if let Some(content) = file {
                response = HttpResponse::new(response.status, "text/html", content.to_vec());
            }
        }
        for header in self.server.all("add_header").filter(|directive| directive.args.len() > 1) {
            response = response.with(&header.args[0], self.expand_variables(&header.args[1]));
        }
        if let Some(pem) = self.certificate().filter(|_| is_secure) {
            response = response.with(CERTIFICATE, pem);
        }
        let server = if self.server.value("server_tokens").or(http.value("server_tokens")) == Some("off") {
            "nginx".to_owned()
        } else {
            format!("nginx/{}", container_api::nginx::version(&self.spec.image))
        };
        let response = response.with("Server", server);
        let moment = Moment::of(self.os.wall_clock());
        let line = format!(
            "{} - - [{:02}/{}/{}:{} +0000] \"{} {} HTTP/1.1\" {} {} \"-\" \"{}\" \"{}\"",
            self.from,
            moment.day,
            moment.month_name(),
            moment.year,
            moment.time(),
            self.request.method,
            self.request.target,
            response.status,
            response.body.len(),
            self.request.header("user-agent").unwrap_or("-"),
            self.request.header("x-forwarded-for").unwrap_or("-"),
        );
        Outcome::Answer(response, Some(line))
    }

    /// Whether client and server support a common version of TLS. The default is that of nginx since 1.27.3.
    fn speaks_version(&self, http: &Directive) -> bool {
        let Some(versions) = self.request.header(TLS_VERSIONS) else { return true };
        let (oldest, newest) = versions.split_once(' ').unwrap_or((versions, versions));
        let named = self.server.all("ssl_protocols").last().or_else(|| http.all("ssl_protocols").last());
        let usual = ["TLSv1.2".to_owned(), "TLSv1.3".to_owned()];
        let mut own =
            named.map_or(&usual[..], |named| &named.args).iter().filter_map(|name| name.strip_prefix("TLSv1."));
        own.any(|version| (oldest..=newest).contains(&version))
    }

    /// The certificate for a client that uses TLS, on a single line.
    fn certificate(&self) -> Option<String> {
        self.request.header(SECURED)?;
        let file = self.server.value("ssl_certificate").map(|name| path::resolve("/etc/nginx", name));
        let pem = file.and_then(|name| self.os.files().read(&name).ok()).unwrap_or_default();
        Some(String::from_utf8_lossy(&pem).replace('\n', " "))
    }

    fn run(&mut self) -> Step {
        let server = self.server;
        if let Some(step) = self.apply_rewrites(server).or_else(|| self.return_directive(server)) {
            return step;
        }
        for _ in 0..REWRITES {
            let location = self.location(server).cloned();
            match self.find_location(location.as_ref()) {
                Step::Again => {}
                step => return step,
            }
        }
        Step::Response(page(500))
    }

    /// Finds the location for a path: first an exact match, then a regular expression, unless the longest prefix has
    /// priority.
    fn location<'b>(&self, server: &'b Directive) -> Option<&'b Directive> {
        let sign =
            |directive: &Directive| if directive.args.len() > 1 { directive.args[0].clone() } else { String::new() };
        let exact = server.all("location").find(|directive| sign(directive) == "=" && text(directive) == self.uri);
        let begins = |directive: &&Directive| {
            matches!(sign(directive).as_str(), "" | "^~") && self.uri.starts_with(text(directive))
        };
        let longest = server.all("location").filter(begins).max_by_key(|directive| text(directive).len());
        if exact.is_some() || longest.is_some_and(|directive| sign(directive) == "^~") {
            return exact.or(longest);
        }
        let fits = |directive: &&Directive| {
            let is_regex = matches!(sign(directive).as_str(), "~" | "~*");
            is_regex
                && expression(text(directive), sign(directive) == "~*").is_some_and(|regex| regex.is_match(&self.uri))
        };
        server.all("location").find(fits).or(longest)
    }

    fn find_location(&mut self, location: Option<&Directive>) -> Step {
        let Some(location) = location else { return self.file(None) };
        if let Some(step) = self.apply_rewrites(location).or_else(|| self.return_directive(location)) {
            return step;
        }
        if location.all("deny").any(|directive| directive.has("all")) {
            return Step::Response(page(403));
        }
        if let Some(to) = location.value("proxy_pass") {
            return self.proxy_pass(location, to);
        }
        if location.all("stub_status").next().is_some() {
            let text =
                "Active connections: 1 \nserver accepts handled requests\n 1 1 1 \nReading: 0 Writing: 1 Waiting: 0 \n";
            return Step::Response(HttpResponse::new(200, "text/plain", text));
        }
        self.file(Some(location))
    }

    /// `return 200 "text"`, `return 301 /there`
    fn return_directive(&self, block: &Directive) -> Option<Step> {
        let one = block.all("return").next()?;
        let first = one.args.first()?;
        let Ok(status) = first.parse::<u16>() else {
            return Some(Step::Response(page(302).with("Location", self.expand_variables(first))));
        };
        let text = one.args.get(1).map(|text| self.expand_variables(text));
        Some(Step::Response(match text {
            Some(to) if matches!(status, 301 | 302 | 303 | 307 | 308) => page(status).with("Location", to),
            Some(text) => HttpResponse::new(status, block.value("default_type").unwrap_or("text/plain"), text),
            None => page(status),
        }))
    }

    /// Applies the variables and rewrites of the block.
    fn apply_rewrites(&mut self, block: &Directive) -> Option<Step> {
        for directive in &block.block {
            match (directive.name.as_str(), &directive.args[..]) {
                ("set", [name, value]) => {
                    let value = self.expand_variables(value);
                    self.set.insert(0, (name.trim_start_matches('$').to_owned(), value));
                }
                ("rewrite", [pattern, to, rest @ ..]) => {
                    let Some(regex) = expression(pattern, false) else { continue };
                    let Some(found) = regex.captures(&self.uri) else { continue };
                    let group = |text: String, at: usize| {
                        text.replace(&format!("${at}"), found.get(at).map_or("", |group| group.as_str()))
                    };
                    let to = (1..10).fold(to.clone(), group);
                    let to = self.expand_variables(&to);
                    match rest.first().map(String::as_str) {
                        Some("permanent") => return Some(Step::Response(page(301).with("Location", to))),
                        Some("redirect") => return Some(Step::Response(page(302).with("Location", to))),
                        Some("break") => {
                            self.uri = to;
                            return None;
                        }
                        _ => {
                            let is_new = self.uri != to;
                            self.uri = to;
                            if is_new && block.name == "location" {
                                return Some(Step::Again);
                            }
                        }
                    }
                }
                _ => {}
            }
        }
        None
    }

    fn proxy_pass(&self, location: &Directive, to: &str) -> Step {
        let to = self.expand_variables(to);
        let (scheme, rest) = to.split_once("://").unwrap_or(("http", &to));
        let (authority, path) = rest.find('/').map_or((rest, None), |at| (&rest[..at], Some(&rest[at..])));
        let usual = if scheme == "https" { 443 } else { 80 };
        let (host, port) =
            authority.rsplit_once(':').map_or((authority, usual), |(host, port)| (host, port.parse().unwrap_or(usual)));
        // The servers of an upstream group are used in turn.
        let group = self.http.all("upstream").find(|directive| directive.has(host));
        let group: Vec<&str> = group
            .iter()
            .flat_map(|directive| directive.all("server"))
            .filter_map(|directive| Some(directive.args.first()?.as_str()))
            .collect();
        let turn = usize::try_from(self.os.now() / 1_000).unwrap_or(0);
        let (host, port) = match group.get(turn % group.len().max(1)) {
            Some(server) => {
                server.rsplit_once(':').map_or((*server, usual), |(host, port)| (host, port.parse().unwrap_or(usual)))
            }
            None => (host, port),
        };
        let (_, query) = self.request.target.split_once('?').unwrap_or(("", ""));
        // A path in the directive replaces that of the location.
        let place = location.args.last().map_or("", String::as_str);
        let target = match path {
            Some(path) => format!("{path}{}", self.uri.strip_prefix(place).unwrap_or_default()),
            None => self.uri.clone(),
        };
        let mut request = self.request.clone();
        request.target = if query.is_empty() { target } else { format!("{target}?{query}") };
        request.headers.retain(|(name, _)| !name.eq_ignore_ascii_case(SECURED) && !name.eq_ignore_ascii_case("host"));
        request.headers.push(("host".to_owned(), authority.to_owned()));
        for directive in location
            .all("proxy_set_header")
            .chain(self.server.all("proxy_set_header"))
            .filter(|directive| directive.args.len() > 1)
        {
            let name = directive.args[0].to_ascii_lowercase();
            request.headers.retain(|(known, _)| !known.eq_ignore_ascii_case(&name));
            request.headers.push((name, self.expand_variables(&directive.args[1])));
        }
        let mut hosts = vec![host.to_owned()];
        if host != "localhost" && host.parse::<std::net::IpAddr>().is_err() {
            let resolver = self.os.files().read("/etc/resolv.conf").unwrap_or_default();
            let resolver = String::from_utf8_lossy(&resolver).into_owned();
            let search = resolver.lines().find_map(|line| line.strip_prefix("search ")).unwrap_or_default();
            let longer = search.split_whitespace().map(|domain| format!("{host}.{domain}"));
            hosts = longer.chain(hosts).collect();
        }
        Step::Pass { hosts, port, request }
    }

    fn root(&self, location: Option<&Directive>) -> String {
        let found = location.and_then(|directive| directive.value("root")).or_else(|| self.server.value("root"));
        path::resolve("/etc/nginx", found.unwrap_or("html")).replace("/etc/nginx/html", "/usr/share/nginx/html")
    }

    /// Finds the file for a path.
    fn file(&mut self, location: Option<&Directive>) -> Step {
        let alias = location.and_then(|directive| Some((directive.value("alias")?, text(directive))));
        let root = self.root(location);
        let place = |uri: &str| match alias {
            Some((alias, place)) => format!("{alias}{}", uri.strip_prefix(place).unwrap_or(uri)),
            None => format!("{}{uri}", root.trim_end_matches('/')),
        };
        let files = self.os.files();
        let tries = location.into_iter().chain([self.server]).find_map(|block| block.all("try_files").next());
        if let Some(tries) = tries {
            let (last, first) = tries.args.split_last().map_or(("", &[][..]), |(last, first)| (last.as_str(), first));
            let fits = |uri: &String| {
                let full = place(uri);
                if uri.ends_with('/') {
                    files.is_dir(full.trim_end_matches('/'))
                } else {
                    files.exists(&full) && !files.is_dir(&full)
                }
            };
            match first.iter().map(|text| self.expand_variables(text)).find(fits) {
                Some(uri) => self.uri = uri.replace("//", "/"),
                None if last.starts_with('=') => return Step::Response(page(last[1..].parse().unwrap_or(404))),
                None => {
                    let next = self.expand_variables(last).split('?').next().unwrap_or("/").to_owned();
                    if next != self.uri {
                        self.uri = next;
                        return Step::Again;
                    }
                }
            }
        }
        let full = place(&self.uri);
        if !self.uri.ends_with('/') {
            if files.is_dir(&full) {
                return Step::Response(page(301).with("Location", format!("{}/", self.uri)));
            }
            return Step::Response(
                files
                    .read(&full)
                    .map_or_else(|_| page(404), |content| HttpResponse::new(200, kind_of(&full), content.to_vec())),
            );
        }
        let index = location.into_iter().chain([self.server]).find_map(|block| block.all("index").next());
        let usual = ["index.html".to_owned()];
        let names = index.map_or(&usual[..], |index| &index.args);
        let found = names.iter().find_map(|name| files.read(&format!("{full}{name}")).ok());
        Step::Response(match found {
            Some(content) => HttpResponse::new(200, "text/html", content.to_vec()),
            None if files.is_dir(full.trim_end_matches('/')) => page(403),
            None => page(404),
        })
    }

    /// Replaces the variables in a text, the longest names first.
    fn expand_variables(&self, text: &str) -> String {
        if !text.contains('$') {
            return text.to_owned();
        }
        let mut out = String::new();
        let mut rest = text;
        while let Some(at) = rest.find('$') {
            out.push_str(&rest[..at]);
            let after = &rest[at + 1..];
            let (name, after) = match after.strip_prefix('{').and_then(|inner| inner.split_once('}')) {
                Some(found) => found,
                None => {
                    after.split_at(after.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(after.len()))
                }
            };
            match name {
                "" => out.push('$'),
                name => out.push_str(&self.variable(name)),
            }
            rest = after;
        }
        out + rest
    }

    fn variable(&self, name: &str) -> String {
        if let Some((_, value)) = self.set.iter().find(|(known, _)| known == name) {
            return value.clone();
        }
        let header = |name: &str| self.request.header(name).unwrap_or_default().to_owned();
        let authority = header("host");
        let (path, query) = self.request.target.split_once('?').unwrap_or((&self.request.target, ""));
        match name {
            "host" => authority.rsplit_once(':').map_or(authority.as_str(), |(host, _)| host).to_owned(),
            "http_host" => authority,
            "hostname" => self.spec.hostname.clone(),
            "uri" | "document_uri" => self.uri.clone(),
            "request_uri" => self.request.target.clone(),
            "args" | "query_string" => query.to_owned(),
            "is_args" => if query.is_empty() { "" } else { "?" }.to_owned(),
            "remote_addr" => self.from.to_owned(),
            "remote_port" => "41234".to_owned(),
            "proxy_add_x_forwarded_for" => match header("x-forwarded-for") {
                known if known.is_empty() => self.from.to_owned(),
                known => format!("{known}, {}", self.from),
            },
            "request_method" => self.request.method.clone(),
            "request" => format!("{} {} HTTP/1.1", self.request.method, self.request.target),
            "scheme" => if self.request.header(SECURED).is_some() { "https" } else { "http" }.to_owned(),
            "server_addr" => self.spec.ip.clone(),
            "server_name" => self.server.value("server_name").unwrap_or_default().to_owned(),
            "server_port" => self.port.to_string(),
            "server_protocol" => "HTTP/1.1".to_owned(),
            "nginx_version" => container_api::nginx::version(&self.spec.image),
            "request_filename" => format!("{}{path}", self.root(None)),
            name => match (name.strip_prefix("http_"), name.strip_prefix("arg_")) {
                (Some(name), _) => header(&name.replace('_', "-")),
                (_, Some(name)) => {
                    let pair = query.split('&').find_map(|pair| pair.split_once('=').filter(|(key, _)| *key == name));
                    pair.map_or(String::new(), |(_, value)| value.to_owned())
                }
                _ => String::new(),
            },
        }
    }
}

/// The path or regular expression of a location.
fn text(location: &Directive) -> &str {
    location.args.last().map_or("", String::as_str)
}

fn expression(pattern: &str, ignores_case: bool) -> Option<Regex> {
    RegexBuilder::new(pattern).case_insensitive(ignores_case).build().ok()
}
