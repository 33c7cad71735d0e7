//! The responses of nginx, according to the configuration and the files of its container (`src/http`).

use super::proxy::Upstream;
use super::start::{Loaded, PREFIX};
use super::variables::groups;
use crate::behaviour::errno;
use crate::relay::exceeds;
use crate::server::{Context, Outcome};
use container_api::nginx::{Directive, page, servers};
use container_api::{SECURED, TLS_ALERT, TLS_VERSIONS};
use net::{HttpRequest, HttpResponse};
use shell::{FsError, Kind, path};
use std::cell::Cell;

/// The maximum number of rewrites for a request.
const REWRITES: usize = 10;

/// A request on its way through the configuration.
pub(super) struct Exchange<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) request: &'a HttpRequest,
    pub(super) loaded: &'a Loaded,
    /// The blocks that apply: `http`, the server, and then locations and conditions.
    pub(super) blocks: Vec<&'a Directive>,
    /// The path and the query after rewrites.
    pub(super) uri: String,
    pub(super) query: String,
    pub(super) is_rewritten: bool,
    /// The variables from `set` and from regular expressions. Later ones apply.
    pub(super) set: Vec<(String, String)>,
    pub(super) lookups: Cell<u32>,
    /// The address of the upstream server.
    pub(super) upstream: Option<String>,
}

/// The result of a block in the configuration.
pub(super) enum Step {
    Response(HttpResponse),
    Pass(Upstream),
    /// Another location has to be found: by the new path, or by this name.
    Again(Option<String>),
    /// The block's other rewrites do not apply.
    Break,
}

/// The server's response to a request on a port.
pub(super) fn answer(context: &Context, request: &HttpRequest, loaded: &Loaded) -> Outcome {
    let port = context.port;
    let authority = request.header("host").unwrap_or_default();
    let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
    let listens = |server: &&Directive| {
        let mut all = server.all("listen").peekable();
        all.peek().is_none() && port == 80 || all.any(|directive| directive.port() == Some(port))
    };
    let here = || servers(&loaded.config).filter(listens);
    let named = |fits: &dyn Fn(&str) -> bool| {
        here().find(|server| server.all("server_name").flat_map(|directive| &directive.args).any(|name| fits(name)))
    };
    let flagged = |server: &Directive, word| server.all("listen").any(|one| one.port() == Some(port) && one.has(word));
    let server = named(&|name| name.eq_ignore_ascii_case(host))
        .or_else(|| named(&|name| name.strip_prefix('*').is_some_and(|end| host.ends_with(end))))
        .or_else(|| named(&|name| name.strip_prefix('~').and_then(|pattern| groups(pattern, true, host)).is_some()))
        .or_else(|| here().find(|server| flagged(server, "default_server")))
        .or_else(|| here().next());
    let (Some(http), Some(server)) = (loaded.config.all("http").next(), server) else { return Outcome::Refuse };
    let (target, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let uri = path::resolve("/", target);
    let mut exchange = Exchange {
        context,
        request,
        loaded,
        blocks: vec![http, server],
        uri: if target.ends_with('/') && uri != "/" { uri + "/" } else { uri },
        query: query.to_owned(),
        is_rewritten: false,
        set: Vec::new(),
        lookups: Cell::new(0),
        upstream: None,
    };
    let response = match (here().any(|server| flagged(server, "ssl")), request.header(SECURED).is_some()) {
        // A server without TLS does not understand a handshake, and responds with an error page.
        (false, true) | (true, false) => page(400),
        (true, true) if !exchange.speaks_version() => HttpResponse::new(400, "", "").with(TLS_ALERT, "70"),
        _ => match exchange.run() {
            Step::Response(response) if response.status == 444 => return Outcome::Close,
            Step::Response(response) => exchange.with_error_page(response),
            Step::Pass(upstream) => return exchange.pass(upstream),
            Step::Again(_) | Step::Break => page(500),
        },
    };
    exchange.ending().apply(context.net, response).into()
}

impl<'a> Exchange<'a> {
    /// The directives with a name in the innermost block that has any.
    pub(super) fn inherited(&self, name: &str) -> Vec<&'a Directive> {
        let own = |block: &&'a Directive| block.block.iter().filter(|one| one.name == name).collect::<Vec<_>>();
        self.blocks.iter().rev().map(own).find(|found| !found.is_empty()).unwrap_or_default()
    }

    pub(super) fn value(&self, name: &str) -> Option<&'a str> {
        self.inherited(name).first()?.args.first().map(String::as_str)
    }

    /// The path or the regular expression of the location.
    pub(super) fn location(&self) -> &'a str {
        self.blocks.iter().rfind(|block| block.name == "location").map_or("", |location| text(location))
    }

    /// Whether client and server support a common version of TLS. The default is that of nginx since 1.27.3.
    fn speaks_version(&self) -> bool {
        let Some(versions) = self.request.header(TLS_VERSIONS) else { return true };
        let (oldest, newest) = versions.split_once(' ').unwrap_or((versions, versions));
        let usual = ["TLSv1.2".to_owned(), "TLSv1.3".to_owned()];
        let named = self.inherited("ssl_protocols").pop().map_or(&usual[..], |named| &named.args);
        named.iter().filter_map(|name| name.strip_prefix("TLSv1.")).any(|version| (oldest..=newest).contains(&version))
    }

    /// The certificate for a client that uses TLS, on a single line.
    pub(super) fn certificate(&self) -> Option<String> {
        self.request.header(SECURED)?;
        let pem = self.context.read(&path::resolve(PREFIX, self.value("ssl_certificate")?)).unwrap_or_default();
        Some(String::from_utf8_lossy(&pem).replace('\n', " "))
    }

    /// Replaces nginx's own page for an error with the one that `error_page` names.
    pub(super) fn with_error_page(&self, response: HttpResponse) -> HttpResponse {
        let code = response.status.to_string();
        let own = self.inherited("error_page").into_iter().find(|one| one.has(&code));
        let Some(own) = own.filter(|_| response.body == page(response.status).body) else { return response };
        let mut other = Exchange {
            blocks: self.blocks[..2].to_vec(),
            uri: self.expand(text(own)),
            query: String::new(),
            is_rewritten: true,
            set: Vec::new(),
            lookups: Cell::new(0),
            upstream: None,
            ..*self
        };
        if other.uri.contains("://") {
            return page(302).with("Location", other.uri);
        }
        let name = other.uri.starts_with('@').then(|| std::mem::replace(&mut other.uri, self.uri.clone()));
        let Step::Response(found) = other.search(name) else { return response };
        let status = match own.args.iter().find_map(|word| word.strip_prefix('=')) {
            Some(status) => status.parse().unwrap_or(found.status),
            None => response.status,
        };
        HttpResponse { status, ..found }
    }

    fn run(&mut self) -> Step {
        match self.script(self.blocks[1]) {
            Some(Step::Response(response)) => Step::Response(response),
            _ => self.search(None),
        }
    }

    /// Finds and applies locations until one of them has a result.
    fn search(&mut self, mut name: Option<String>) -> Step {
        for round in 0..REWRITES {
            self.blocks.truncate(2);
            match name {
                Some(name) => self.blocks.extend(self.blocks[1].all("location").find(|one| text(one) == name)),
                None => self.locate(),
            }
            let is_internal = round > 0 || self.is_rewritten;
            if !is_internal && !self.inherited("internal").is_empty() {
                return Step::Response(page(404));
            }
            match self.handle() {
                Step::Again(next) => name = next,
                step => return step,
            }
        }
        self.log_error(&format!("rewrite or internal redirection cycle while processing \"{}\"", self.uri));
        Step::Response(page(500))
    }

    /// Enters the locations for the path: an exact match, or else a regular expression, unless the longest prefix has
    /// priority.
    fn locate(&mut self) {
        let sign = |one: &'a Directive| if one.args.len() > 1 { one.args[0].as_str() } else { "" };
        while let Some(block) = self.blocks.last().copied() {
            let all = || block.all("location");
            let exact = all().find(|one| sign(one) == "=" && text(one) == self.uri);
            let prefixes = all().filter(|one| matches!(sign(one), "" | "^~") && self.uri.starts_with(text(one)));
            let longest = prefixes.max_by_key(|one| text(one).len());
            let mut found = exact.or(longest);
            if exact.is_none() && longest.is_none_or(|one| sign(one) != "^~") {
                let mut patterns = all().filter(|one| sign(one).starts_with('~'));
                let hit = patterns.find_map(|one| Some((one, groups(text(one), sign(one) == "~*", &self.uri)?)));
                if let Some((one, variables)) = hit {
                    self.set.extend(variables);
                    found = Some(one);
                }
            }
            let Some(found) = found else { return };
            self.blocks.push(found);
        }
    }

    fn handle(&mut self) -> Step {
        if exceeds(self.request, self.value("client_max_body_size").unwrap_or("1m")) {
            self.log_error(&format!("client intended to send too large body: {} bytes", self.request.body.len()));
            return Step::Response(page(413));
        }
        let location = self.blocks[2..].last().copied();
        match location.and_then(|location| self.script(location)) {
            None | Some(Step::Break) => {}
            Some(step) => return step,
        }
        if !self.is_allowed() {
            self.log_error("access forbidden by rule");
            return Step::Response(page(403));
        }
        // Locations do not inherit these directives.
        let own = |name: &'static str| {
            self.blocks
                .iter()
                .rev()
                .take(2)
                .filter(|it| it.name == "if")
                .chain(&location)
                .find_map(|it| it.all(name).next())
        };
        let (pass, status) = (own("proxy_pass"), own("stub_status"));
        let tries = location.unwrap_or(self.blocks[1]).all("try_files").next();
        if let Some(step) = tries.and_then(|tries| self.try_files(tries)) {
            return step;
        }
        if let Some(pass) = pass {
            return self.proxy_pass(text(pass));
        }
        if status.is_some() {
            let text =
                "Active connections: 1 \nserver accepts handled requests\n 1 1 1 \nReading: 0 Writing: 1 Waiting: 0 \n";
            return Step::Response(HttpResponse::new(200, "text/plain", text));
        }
        Step::Response(self.file())
    }

    /// Applies the first `allow` or `deny` for the client.
    fn is_allowed(&self) -> bool {
        let rules = |block: &&'a Directive| {
            block.block.iter().filter(|one| one.name == "allow" || one.name == "deny").collect::<Vec<_>>()
        };
        let rules = self.blocks.iter().rev().map(rules).find(|rules| !rules.is_empty()).unwrap_or_default();
        let rule = rules.iter().find(|rule| rule.has("all") || cidr::is_in(self.context.from, text(rule).trim()));
        rule.is_none_or(|rule| rule.name == "allow")
    }

    /// Runs the directives of the rewrite module in a block, in their order.
    fn script(&mut self, block: &'a Directive) -> Option<Step> {
        let mut is_new = false;
        for directive in &block.block {
            match (directive.name.as_str(), &directive.args[..]) {
                ("set", [name, value]) => self.set.push((name.trim_start_matches('$').to_owned(), self.expand(value))),
                ("break", _) => return Some(Step::Break),
                ("return", [first, rest @ ..]) => return Some(Step::Response(self.returned(first, rest.first()))),
                ("if", condition) if self.holds(condition) => {
                    self.blocks.push(directive);
                    if let Some(step) = self.script(directive) {
                        return Some(step);
                    }
                }
                ("rewrite", [pattern, to, rest @ ..]) => {
                    let Some(found) = groups(pattern, false, &self.uri) else { continue };
                    self.set.extend(found);
                    let (to, flag) = (self.expand(to), rest.first().map_or("", String::as_str));
                    let (uri, own) = to.split_once('?').unwrap_or((&to, ""));
                    let old = if to.ends_with('?') { "" } else { &self.query };
                    self.query = [own, old].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("&");
                    if matches!(flag, "permanent" | "redirect") || uri.contains("://") {
                        return Some(Step::Response(self.redirect(if flag == "permanent" { 301 } else { 302 }, uri)));
                    }
                    (self.uri, self.is_rewritten, is_new) = (uri.to_owned(), true, true);
                    match flag {
                        "break" => return Some(Step::Break),
                        "last" => break,
                        _ => {}
                    }
                }
                _ => {}
            }
        }
        is_new.then_some(Step::Again(None))
    }

    /// A redirect that keeps the query.
    fn redirect(&self, status: u16, to: &str) -> HttpResponse {
        page(status)
            .with("Location", if self.query.is_empty() { to.to_owned() } else { format!("{to}?{}", self.query) })
    }

    /// `return 200 "text"`, `return 301 /there`
    fn returned(&self, first: &str, text: Option<&String>) -> HttpResponse {
        let Ok(status) = first.parse::<u16>() else { return page(302).with("Location", self.expand(first)) };
        match text.map(|text| self.expand(text)) {
            Some(to) if matches!(status, 301 | 302 | 303 | 307 | 308) => page(status).with("Location", to),
            Some(text) => HttpResponse::new(status, self.kind_of(&self.uri), text),
            None if status < 300 => HttpResponse::new(status, self.kind_of(&self.uri), ""),
            None => page(status),
        }
    }

    /// The content type of a file.
    fn kind_of(&self, file: &str) -> &'a str {
        let extension = file.rsplit_once('.').map_or("", |(_, extension)| extension);
        let types = self.inherited("types");
        let found =
            types.iter().flat_map(|types| &types.block).find(|kind| kind.has(extension)).map(|kind| kind.name.as_str());
        let usual = (types.is_empty() && extension == "html").then_some("text/html");
        found.or(usual).or(self.value("default_type")).unwrap_or("text/plain")
    }

    pub(super) fn root(&self) -> String {
        path::resolve(PREFIX, self.value("root").unwrap_or("html"))
    }

    /// The file for a path.
    pub(super) fn file_of(&self, uri: &str) -> String {
        match self.value("alias") {
            Some(alias) if alias.contains('$') => self.expand(alias),
            Some(alias) => format!("{alias}{}", uri.strip_prefix(self.location()).unwrap_or(uri)),
            None => format!("{}{uri}", self.root().trim_end_matches('/')),
        }
    }

    /// Continues with the first file that exists, or else with the last argument.
    fn try_files(&mut self, tries: &Directive) -> Option<Step> {
        let (last, first) = tries.args.split_last()?;
        let files = self.context.os.files();
        for name in first {
            let uri = self.expand(name.trim_end_matches('/'));
            let file = path::resolve("/", &self.file_of(&uri));
            if files.exists(&file) && files.is_dir(&file) == name.ends_with('/') {
                self.uri = uri;
                return None;
            }
        }
        Some(match last.strip_prefix('=') {
            Some(status) => Step::Response(page(status.parse().unwrap_or(404))),
            None if last.starts_with('@') => Step::Again(Some(last.clone())),
            None => {
                let next = self.expand(last);
                let (uri, query) = next.split_once('?').unwrap_or((&next, ""));
                (self.uri, self.query) = (uri.to_owned(), query.to_owned());
                Step::Again(None)
            }
        })
    }

    /// Serves the file, the index page or the listing for the path.
    fn file(&self) -> HttpResponse {
        if !matches!(self.request.method.as_str(), "GET" | "HEAD" | "POST") {
            return page(405);
        }
        let (files, full) = (self.context.os.files(), self.file_of(&self.uri));
        let folder = path::resolve("/", &full);
        if !self.uri.ends_with('/') {
            return if files.is_dir(&folder) {
                self.redirect(301, &format!("{}/", self.uri))
            } else {
                self.content(&full)
            };
        }
        let usual = ["index.html".to_owned()];
        let names = self.inherited("index").first().map_or(&usual[..], |index| &index.args);
        if let Some(index) = names.iter().map(|name| format!("{full}{name}")).find(|file| files.exists(file)) {
            return self.content(&index);
        }
        match files.list(&folder) {
            Ok(entries) if self.value("autoindex") == Some("on") => {
                let link = |(name, about): &(String, shell::Metadata)| {
                    format!("<a href=\"{name}{0}\">{name}{0}</a>\r\n", if about.kind == Kind::Dir { "/" } else { "" })
                };
                let links: String = entries.iter().filter(|(name, _)| !name.starts_with('.')).map(link).collect();
                let body = format!(
                    "<html>\r\n<head><title>Index of {0}</title></head>\r\n<body>\r\n<h1>Index of {0}</h1><hr><pre><a href=\"../\">../</a>\r\n{links}</pre><hr></body>\r\n</html>\r\n",
                    self.uri
                );
                HttpResponse::new(200, "text/html", body)
            }
            Ok(_) => {
                self.log_error(&format!("directory index of \"{full}\" is forbidden"));
                page(403)
            }
            Err(why) => {
                self.log_error(&format!(
                    "\"{full}{}\" is not found ({})",
                    names.first().unwrap_or(&usual[0]),
                    errno(why)
                ));
                page(404)
            }
        }
    }

    /// Reads a file as a worker process.
    fn content(&self, file: &str) -> HttpResponse {
        let (files, (uid, groups)) = (self.context.os.files(), &self.loaded.worker);
        let may_read = |about: shell::Metadata| {
            let shift = if about.owner.0 == *uid { 6 } else { 3 * u32::from(groups.contains(&about.owner.1)) };
            *uid == 0 || (about.mode >> shift) & 4 != 0
        };
        let content = files
            .metadata(file)
            .and_then(|about| if may_read(about) { files.read(file) } else { Err(FsError::Denied) });
        match content {
            Ok(_) if self.request.method == "POST" => page(405),
            Ok(content) => HttpResponse::new(200, self.kind_of(file), &*content),
            Err(why) => {
                if why != FsError::NotFound || self.value("log_not_found") != Some("off") {
                    self.log_error(&format!("open() \"{file}\" failed ({})", errno(why)));
                }
                page(if why == FsError::Denied { 403 } else { 404 })
            }
        }
    }
}

/// The last argument of a directive, such as the path of a location.
fn text(directive: &Directive) -> &str {
    directive.args.last().map_or("", String::as_str)
}
