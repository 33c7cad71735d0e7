//! Parses nginx' configuration (`src/core/ngx_conf_file.c`), to determine a container's ports, error messages for
//! mistakes, and the server's responses.

use crate::nginx_directives::mistake;
use crate::{File, Spec, Volume};
use net::HttpResponse;

/// The main configuration file.
pub const CONFIG: &str = "/etc/nginx/nginx.conf";
/// The image's directory for sites.
pub const SITES: &str = "/etc/nginx/conf.d";
/// The part of the image's main file that matters for the ports.
const USUAL: &str = "events {}\nhttp {\n include /etc/nginx/conf.d/*.conf;\n}\n";
/// The maximum nesting depth of blocks and of included files.
const DEEPEST: usize = 20;

/// The latest patch release of each minor version in common use.
const RELEASES: [&str; 22] = [
    "1.7.12", "1.9.15", "1.10.3", "1.11.13", "1.12.2", "1.13.12", "1.14.2", "1.15.12", "1.16.1", "1.17.10", "1.18.0",
    "1.19.10", "1.20.2", "1.21.6", "1.22.1", "1.23.4", "1.24.0", "1.25.5", "1.26.3", "1.27.5", "1.28.0", "1.29.3",
];
const LATEST: &str = "1.31.0";

/// The page of nginx for a status.
pub fn page(status: u16) -> HttpResponse {
    let title = format!("{status} {}", reason(status));
    let body = format!(
        "<html>\r\n<head><title>{title}</title></head>\r\n<body>\r\n<center><h1>{title}</h1></center>\r\n<hr><center>nginx</center>\r\n</body>\r\n</html>\r\n"
    );
    HttpResponse::new(status, "text/html", body)
}

fn reason(status: u16) -> &'static str {
    match status {
        301 => "Moved Permanently",
        302 => "Found",
        307 => "Temporary Redirect",
        308 => "Permanent Redirect",
        400 => "Bad Request",
        401 => "Authorization Required",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Not Allowed",
        413 => "Request Entity Too Large",
        429 => "Too Many Requests",
        500 => "Internal Server Error",
        502 => "Bad Gateway",
        503 => "Service Temporarily Unavailable",
        504 => "Gateway Time-out",
        _ => "",
    }
}

/// The release for an image's tag.
pub fn version(image: &str) -> String {
    let tag = crate::version(image).unwrap_or_default();
    let of_tag = |release: &&&str| release.strip_prefix(tag).is_some_and(|rest| rest.starts_with('.'));
    match tag.matches('.').count() {
        1 => RELEASES.iter().find(of_tag).map_or_else(|| format!("{tag}.0"), |release| (*release).to_owned()),
        2 => tag.to_owned(),
        _ => LATEST.to_owned(),
    }
}

/// Blocks that contain pairs instead of directives.
const PAIRS: [&str; 5] = ["types", "map", "geo", "split_clients", "upstream"];

/// A directive.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Directive {
    pub name: String,
    pub args: Vec<String>,
    pub block: Vec<Directive>,
    /// Its file and line, as in error messages.
    pub place: String,
}

impl Directive {
    /// All directives with this name in its block.
    pub fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Directive> {
        self.block.iter().filter(move |one| one.name == name)
    }

    /// The first argument of the last directive with this name.
    pub fn value<'a>(&'a self, name: &'a str) -> Option<&'a str> {
        self.all(name).last()?.args.first().map(String::as_str)
    }

    pub fn has(&self, arg: &str) -> bool {
        self.args.iter().any(|one| one == arg)
    }

    /// The directives in its block and in all blocks inside it.
    pub fn descendants(&self) -> Vec<&Directive> {
        self.block.iter().flat_map(|one| std::iter::once(one).chain(one.descendants())).collect()
    }

    /// The port of a `listen`.
    pub fn port(&self) -> Option<u16> {
        let address = self.args.first()?;
        address.rsplit(':').next()?.parse().ok().or(Some(80).filter(|_| !address.starts_with("unix:")))
    }
}

/// Access to the server's files: their content, and the paths that match a pattern.
pub struct Files<'a> {
    pub read: &'a dyn Fn(&str) -> Option<String>,
    pub list: &'a dyn Fn(&str) -> Vec<String>,
}

/// Parses a configuration with all included files.
///
/// # Errors
/// nginx' message for the first mistake.
pub fn parse(files: &Files, path: &str) -> Result<Directive, String> {
    let text = (files.read)(path).ok_or_else(|| missing(path))?;
    let mut root = Directive::default();
    Reader { text: text.as_bytes(), at: 0, line: 1, path, files, included: 0 }.block(&mut root.block, 0, "main")?;
    if root.all("events").next().is_none() {
        return Err("no \"events\" section in configuration".to_owned());
    }
    Ok(root)
}

/// The names of the directives in a text, which can be any part of a configuration and can have mistakes.
pub fn directive_names(text: &str) -> Vec<String> {
    let files = &Files { read: &|_| None, list: &|_| Vec::new() };
    let mut reader = Reader { text: text.as_bytes(), at: 0, line: 1, path: "", files, included: 0 };
    let (mut names, mut is_first) = (Vec::new(), true);
    while let Some((word, is_word)) = reader.word() {
        if is_word && is_first {
            names.push(String::from_utf8_lossy(&word).into_owned());
        }
        is_first = !is_word;
    }
    names
}

fn missing(path: &str) -> String {
    format!("open() \"{path}\" failed (2: No such file or directory)")
}

struct Reader<'a> {
    text: &'a [u8],
    at: usize,
    line: usize,
    path: &'a str,
    files: &'a Files<'a>,
    /// The depth of included files.
    included: usize,
}

impl Reader<'_> {
    fn fault(&self, why: &str) -> String {
        format!("{why} in {}:{}", self.path, self.line)
    }

    /// The next word or punctuation character; `None` at the end.
    fn word(&mut self) -> Option<(Vec<u8>, bool)> {
        loop {
            match self.text.get(self.at)? {
                b'\n' => self.line += 1,
                byte if byte.is_ascii_whitespace() => {}
                b'#' => {
                    while self.text.get(self.at).is_some_and(|byte| *byte != b'\n') {
                        self.at += 1;
                    }
                    continue;
                }
                _ => break,
            }
            self.at += 1;
        }
        let first = self.text[self.at];
        self.at += 1;
        if matches!(first, b';' | b'{' | b'}') {
            return Some((vec![first], false));
        }
        let quote = Some(first).filter(|byte| matches!(byte, b'"' | b'\''));
        let mut word = if quote.is_some() { Vec::new() } else { vec![first] };
        let mut in_variable = first == b'$' && self.text.get(self.at) == Some(&b'{');
        while let Some(byte) = self.text.get(self.at).copied() {
            let ends = match quote {
                Some(quote) => byte == quote,
                None => byte.is_ascii_whitespace() || byte == b';' || byte == b'{' && !in_variable,
            };
            if ends {
                self.at += usize::from(quote.is_some());
                break;
            }
            self.line += usize::from(byte == b'\n');
            self.at += 1;
            match (byte, self.text.get(self.at)) {
                (b'\\', Some(next)) if quote.is_some() => {
                    // The text of `return 200 "a\n"` contains a line break.
                    match next {
                        b'n' => word.push(b'\n'),
                        b't' => word.push(b'\t'),
                        b'r' => word.push(b'\r'),
                        b'"' | b'\'' | b'\\' => word.push(*next),
                        other => word.extend([b'\\', *other]),
                    }
                    self.at += 1;
                }
                (byte, next) => {
                    in_variable = byte == b'$' && next == Some(&b'{') || in_variable && byte != b'}';
                    word.push(byte);
                }
            }
        }
        Some((word, true))
    }

    /// Adds the directives of an included file.
    fn include(&self, path: &str, into: &mut Vec<Directive>, inside: &str) -> Result<(), String> {
        if self.included >= DEEPEST {
            return Err(self.fault("too many nested includes"));
        }
        let text = (self.files.read)(path).ok_or_else(|| self.fault(&missing(path)))?;
        let mut reader =
            Reader { text: text.as_bytes(), at: 0, line: 1, path, files: self.files, included: self.included + 1 };
        reader.block(into, 0, inside)
    }

    /// Reads the directives of the block with the name `inside`.
    fn block(&mut self, into: &mut Vec<Directive>, depth: usize, inside: &str) -> Result<(), String> {
        if depth > DEEPEST {
            return Err(self.fault("too many nested blocks"));
        }
        loop {
            let Some((name, is_word)) = self.word() else {
                return if depth == 0 { Ok(()) } else { Err(self.fault("unexpected end of file, expecting \"}\"")) };
            };
            if !is_word {
                if name == b"}" && depth > 0 {
                    return Ok(());
                }
                return Err(self.fault(&format!("unexpected \"{}\"", String::from_utf8_lossy(&name))));
            }
            let name = String::from_utf8_lossy(&name).into_owned();
            let mut one = Directive { name: name.clone(), ..Directive::default() };
            let has_block = loop {
                match self.word() {
                    None => return Err(self.fault("unexpected end of file, expecting \";\" or \"}\"")),
                    Some((word, true)) => one.args.push(String::from_utf8_lossy(&word).into_owned()),
                    Some((sign, false)) if sign != b"}" => break sign == b"{",
                    _ => return Err(self.fault("unexpected \"}\"")),
                }
            };
            one.place = format!("{}:{}", self.path, self.line);
            if !PAIRS.contains(&inside)
                && let Some(why) = mistake(&one, has_block, inside, into)
            {
                return Err(self.fault(&why));
            }
            if has_block {
                // The blocks inside `stream` have their own rules, which are not checked.
                let keeps = inside == "stream" && !PAIRS.contains(&name.as_str());
                self.block(&mut one.block, depth + 1, if keeps { inside } else { &name })?;
            }
            if name == "include" {
                let pattern = one.args.first().cloned().unwrap_or_default();
                let pattern = if pattern.starts_with('/') { pattern } else { format!("/etc/nginx/{pattern}") };
                let paths = if pattern.contains('*') { (self.files.list)(&pattern) } else { vec![pattern] };
                for path in &paths {
                    self.include(path, into, inside)?;
                }
                continue;
            }
            into.push(one);
        }
    }
}

/// The servers of a configuration.
pub fn servers(config: &Directive) -> impl Iterator<Item = &Directive> {
    config.all("http").flat_map(|http| http.all("server"))
}

/// The ports of an nginx that only waits, by the configuration in its container's volumes. `None` if its process has to
/// run: to report a mistake, to resolve names, or to open files.
pub fn ports(spec: &Spec) -> Option<Vec<u16>> {
    const AT_START: [&str; 7] =
        ["daemon", "fastcgi_pass", "proxy_pass", "ssl_certificate", "upstream", "user", "log_format"];
    let mut mounted: Vec<(String, String)> = Vec::new();
    let mut hides_sites = false;
    for mount in spec.mounts.iter().filter(|mount| crate::start::is_settings(&spec.image, &mount.path)) {
        let path = mount.path.trim_end_matches('/');
        let Volume::Files(files) = &mount.volume else { return None };
        if spec.user.uid != 0 || path != CONFIG && !path.starts_with(SITES) {
            return None;
        }
        hides_sites |= path == SITES;
        for File { path: name, content, .. } in files.iter() {
            let text = String::from_utf8_lossy(content).into_owned();
            if mount.sub_path.is_empty() {
                mounted.push((format!("{path}/{name}"), text));
            } else if *name == mount.sub_path {
                mounted.push((path.to_owned(), text));
            }
        }
    }
    let site = format!("{SITES}/default.conf");
    for (path, text) in [(CONFIG, USUAL), (&site, "server {}"), ("/etc/nginx/mime.types", "")] {
        if !(mounted.iter().any(|(known, _)| known == path) || hides_sites && path == site) {
            mounted.push((path.to_owned(), text.to_owned()));
        }
    }
    let read = |path: &str| mounted.iter().find(|(known, _)| known == path).map(|(_, text)| text.clone());
    let list = |pattern: &str| {
        let (start, end) = pattern.split_once('*').unwrap_or((pattern, ""));
        let fits = |path: &&String| path.starts_with(start) && path.ends_with(end);
        mounted.iter().map(|(path, _)| path).filter(fits).cloned().collect()
    };
    let config = parse(&Files { read: &read, list: &list }, CONFIG).ok()?;
    let works = |one: &&Directive| AT_START.contains(&one.name.as_str()) || one.name.ends_with("_log");
    let sockets = sockets(&config);
    if config.descendants().iter().any(works) || sockets.iter().any(|(_, is_local)| *is_local) {
        return None;
    }
    Some(sockets.into_iter().map(|(port, _)| port).collect())
}

/// The ports of a configuration, each with whether it is only open on the loopback address.
pub fn sockets(config: &Directive) -> Vec<(u16, bool)> {
    let is_local = |one: &Directive| one.args.first().is_some_and(|address| crate::is_loopback(address));
    let mut all = Vec::new();
    for server in servers(config) {
        let own: Vec<_> = server.all("listen").filter_map(|one| Some((one.port()?, is_local(one)))).collect();
        all.extend(if own.is_empty() { vec![(80, false)] } else { own });
    }
    all.sort_unstable();
    all.dedup_by_key(|(port, _)| *port);
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Mount;

    fn ports_of(site: &str) -> Option<Vec<u16>> {
        let file = File { path: "default.conf".into(), content: site.as_bytes().to_vec(), mode: 0o644 };
        let volume = Volume::Files([file].into());
        let mount = Mount { path: SITES.into(), volume, sub_path: String::new(), read_only: false };
        ports(&Spec { image: "nginx".into(), mounts: vec![mount], ..Spec::default() })
    }

    #[test]
    fn nginx_rests_on_the_configured_ports_unless_its_start_can_fail() {
        assert_eq!(ports_of("server { listen 8080; }\nserver { listen 81; listen [::]:81; }"), Some(vec![81, 8080]));
        assert_eq!(ports_of("server { location / { return 200 \"a\\n\"; } }"), Some(vec![80]));
        assert_eq!(ports_of("server { location / { proxy_pass http://shop; } }"), None);
        assert_eq!(ports_of("server {"), None);
    }

    #[test]
    fn configuration_errors_have_nginx_messages() {
        for (text, expected) in [
            ("http {\n  lissten 80;\n}", "unknown directive \"lissten\" in /a:2"),
            ("http { server {\n  listen 80;\n", "unexpected end of file, expecting \"}\" in /a:3"),
            ("}", "unexpected \"}\" in /a:1"),
            ("server {}", "\"server\" directive is not allowed here in /a:1"),
            ("http { root /a\nindex b; }", "invalid number of arguments in \"root\" directive in /a:2"),
            ("http {}", "no \"events\" section in configuration"),
        ] {
            let files = Files { read: &|_| Some(text.to_owned()), list: &|_| Vec::new() };
            assert_eq!(parse(&files, "/a"), Err(expected.to_owned()));
        }
    }
}
