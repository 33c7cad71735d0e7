//! Parses nginx' configuration (`src/core/ngx_conf_file.c`), to determine a container's ports, error messages for
//! mistakes, and the server's responses.

use crate::{File, Spec, Volume};
use net::HttpResponse;

/// The main configuration file.
pub const CONFIG: &str = "/etc/nginx/nginx.conf";
/// The image's directory for sites.
pub const SITES: &str = "/etc/nginx/conf.d";
/// The content of the image's own files.
const USUAL: &str = "events {}\nhttp {\n include /etc/nginx/conf.d/*.conf;\n}\n";
const USUAL_SITE: &str =
    "server {\n listen 80;\n location / {\n root /usr/share/nginx/html;\n index index.html index.htm;\n }\n}\n";
/// The maximum nesting depth of blocks and of included files.
const DEEPEST: usize = 20;

/// The latest patch release of each minor version in common use.
const RELEASES: [&str; 14] = [
    "1.14.2", "1.16.1", "1.18.0", "1.19.10", "1.20.2", "1.21.6", "1.22.1", "1.23.4", "1.24.0", "1.25.5", "1.26.3",
    "1.27.5", "1.28.0", "1.29.3",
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
        308 => "Permanent Redirect",
        400 => "Bad Request",
        401 => "Authorization Required",
        403 => "Forbidden",
        404 => "Not Found",
        500 => "Internal Server Error",
        502 => "Bad Gateway",
        503 => "Service Temporarily Unavailable",
        504 => "Gateway Time-out",
        _ => "",
    }
}

/// The release for an image's tag.
pub fn version(image: &str) -> String {
    let tag = image.rsplit('/').next().and_then(|name| name.split_once(':')).map_or("", |(_, tag)| tag);
    let tag = tag.split(['-', '@']).next().unwrap_or_default();
    let of_tag = |release: &&&str| release.strip_prefix(tag).is_some_and(|rest| rest.starts_with('.'));
    match tag.matches('.').count() {
        1 => (*RELEASES.iter().find(of_tag).unwrap_or(&LATEST)).to_owned(),
        2 => tag.to_owned(),
        _ => LATEST.to_owned(),
    }
}

/// The known directives.
const KNOWN: &str = "absolute_redirect accept_mutex access_log add_header alias allow auth_basic auth_basic_user_file auth_request \
    autoindex break charset client_body_buffer_size client_body_timeout client_header_buffer_size client_header_timeout \
    client_max_body_size daemon default_type deny env error_log error_page etag events expires fastcgi_index fastcgi_param fastcgi_pass \
    fastcgi_split_path_info geo gzip gzip_comp_level gzip_disable gzip_http_version gzip_min_length gzip_proxied gzip_static gzip_types \
    gzip_vary hash http http2 if if_modified_since include index internal ip_hash keepalive keepalive_requests keepalive_timeout \
    large_client_header_buffers least_conn limit_conn limit_conn_zone limit_except limit_rate limit_req limit_req_zone listen load_module \
    location log_format log_not_found map master_process merge_slashes mirror multi_accept open_file_cache pid port_in_redirect \
    proxy_buffer_size proxy_buffering proxy_buffers proxy_busy_buffers_size proxy_cache proxy_cache_bypass proxy_cache_path \
    proxy_cache_valid proxy_connect_timeout proxy_hide_header proxy_http_version proxy_intercept_errors proxy_max_temp_file_size \
    proxy_next_upstream proxy_pass proxy_pass_header proxy_pass_request_headers proxy_read_timeout proxy_redirect proxy_request_buffering \
    proxy_send_timeout proxy_set_header proxy_ssl_name proxy_ssl_server_name proxy_ssl_verify random real_ip_header recursive_error_pages \
    reset_timedout_connection resolver resolver_timeout return rewrite root satisfy send_timeout sendfile server server_name \
    server_name_in_redirect server_names_hash_bucket_size server_names_hash_max_size server_tokens set set_real_ip_from split_clients \
    ssl_buffer_size ssl_certificate ssl_certificate_key ssl_ciphers ssl_client_certificate ssl_dhparam ssl_ecdh_curve ssl_password_file \
    ssl_prefer_server_ciphers ssl_protocols ssl_reject_handshake ssl_session_cache ssl_session_tickets ssl_session_timeout ssl_stapling \
    ssl_stapling_verify ssl_trusted_certificate ssl_verify_client ssl_verify_depth stream stub_status sub_filter sub_filter_once \
    sub_filter_types tcp_nodelay tcp_nopush thread_pool try_files types types_hash_bucket_size types_hash_max_size underscores_in_headers \
    upstream use user uwsgi_pass valid_referers worker_connections worker_cpu_affinity worker_processes worker_rlimit_nofile \
    worker_shutdown_timeout zone";
/// Blocks that contain pairs instead of directives.
const PAIRS: [&str; 5] = ["types", "map", "geo", "split_clients", "upstream"];

/// A directive.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Directive {
    pub name: String,
    pub args: Vec<String>,
    pub block: Vec<Directive>,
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
pub fn parse(files: &Files) -> Result<Directive, String> {
    let mut root = Directive::default();
    read(files, CONFIG, &mut root.block)?;
    Ok(root)
}

fn read(files: &Files, path: &str, into: &mut Vec<Directive>) -> Result<(), String> {
    let Some(text) = (files.read)(path) else {
        return Err(format!("open() \"{path}\" failed (2: No such file or directory)"));
    };
    Reader { text: text.as_bytes(), at: 0, line: 1, path, files, included: 0 }.block(into, 0, false)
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
    fn include(&self, path: &str, into: &mut Vec<Directive>) -> Result<(), String> {
        if self.included >= DEEPEST {
            return Err(self.fault("too many nested includes"));
        }
        let text = (self.files.read)(path);
        let missing = || self.fault(&format!("open() \"{path}\" failed (2: No such file or directory)"));
        let text = text.ok_or_else(missing)?;
        let mut reader =
            Reader { text: text.as_bytes(), at: 0, line: 1, path, files: self.files, included: self.included + 1 };
        reader.block(into, 0, false)
    }

    fn block(&mut self, into: &mut Vec<Directive>, depth: usize, is_pairs: bool) -> Result<(), String> {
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
            loop {
                match self.word() {
                    None => return Err(self.fault("unexpected end of file, expecting \";\" or \"}\"")),
                    Some((word, true)) => one.args.push(String::from_utf8_lossy(&word).into_owned()),
                    Some((sign, false)) if sign == b";" => break,
                    Some((sign, false)) if sign == b"{" => {
                        self.block(&mut one.block, depth + 1, PAIRS.contains(&name.as_str()))?;
                        break;
                    }
                    _ => return Err(self.fault("unexpected \"}\"")),
                }
            }
            if !is_pairs && !KNOWN.split_ascii_whitespace().any(|known| known == name) {
                return Err(self.fault(&format!("unknown directive \"{name}\"")));
            }
            if name == "include" {
                let pattern = one.args.first().cloned().unwrap_or_default();
                let pattern = if pattern.starts_with('/') { pattern } else { format!("/etc/nginx/{pattern}") };
                let paths = if pattern.contains('*') { (self.files.list)(&pattern) } else { vec![pattern] };
                for path in paths.iter().filter(|path| !path.ends_with("/mime.types") && !path.ends_with("_params")) {
                    self.include(path, into)?;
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

/// The ports in the configuration from a container's volumes; `None` if the image's own configuration applies.
///
/// # Errors
/// nginx' error message before it exits.
pub fn ports(spec: &Spec) -> Result<Option<Vec<u16>>, String> {
    let mut mounted: Vec<(String, String)> = Vec::new();
    let mut hides_sites = false;
    for mount in spec.mounts.iter().filter(|mount| mount.path.starts_with("/etc/nginx")) {
        let Volume::Files(files) = &mount.volume else { return Ok(None) };
        hides_sites |= matches!(mount.path.trim_end_matches('/'), "/etc/nginx" | SITES);
        for File { path: name, content, .. } in files.iter() {
            let text = String::from_utf8_lossy(content).into_owned();
            if mount.sub_path.is_empty() {
                mounted.push((format!("{}/{name}", mount.path.trim_end_matches('/')), text));
            } else if *name == mount.sub_path {
                mounted.push((mount.path.clone(), text));
            }
        }
    }
    if mounted.is_empty() {
        return Ok(None);
    }
    for (path, text) in [(CONFIG.to_owned(), USUAL), (format!("{SITES}/default.conf"), USUAL_SITE)] {
        if !(mounted.iter().any(|(known, _)| *known == path) || hides_sites && path.starts_with(SITES)) {
            mounted.push((path, text.to_owned()));
        }
    }
    mounted.sort();
    let read = |path: &str| mounted.iter().find(|(known, _)| known == path).map(|(_, text)| text.clone());
    let list = |pattern: &str| {
        let (start, end) = pattern.split_once('*').unwrap_or((pattern, ""));
        let fits = |path: &&String| path.starts_with(start) && path.ends_with(end);
        mounted.iter().map(|(path, _)| path).filter(fits).cloned().collect()
    };
    let config = parse(&Files { read: &read, list: &list })?;
    let mut ports: Vec<u16> = Vec::new();
    for server in servers(&config) {
        let own: Vec<u16> = server.all("listen").filter_map(Directive::port).collect();
        ports.extend(if own.is_empty() { vec![80] } else { own });
    }
    ports.sort_unstable();
    ports.dedup();
    Ok(Some(ports))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Mount;

    #[track_caller]
    fn check(site: &str, expected: Result<Option<Vec<u16>>, &str>) {
        let file = File { path: "default.conf".into(), content: site.as_bytes().to_vec(), mode: 0o644 };
        let volume = Volume::Files([file].into());
        let mount = Mount { path: SITES.into(), volume, sub_path: String::new(), read_only: false };
        let spec = Spec { mounts: vec![mount], ..Spec::default() };
        assert_eq!(ports(&spec), expected.map_err(str::to_owned), "{site}");
    }

    #[test]
    fn nginx_listens_on_the_configured_ports() {
        check(
            "server { listen 8080; }\nserver { listen 127.0.0.1:443 ssl; listen [::]:443 ssl; }",
            Ok(Some(vec![443, 8080])),
        );
        check("server { location / { return 200 \"a\\n\"; } }", Ok(Some(vec![80])));
        assert_eq!(ports(&Spec::default()), Ok(None));
    }

    #[test]
    fn configuration_errors_have_nginx_messages() {
        check("server {\n  lissten 80;\n}", Err("unknown directive \"lissten\" in /etc/nginx/conf.d/default.conf:2"));
        check(
            "server {\n  listen 80;\n",
            Err("unexpected end of file, expecting \"}\" in /etc/nginx/conf.d/default.conf:3"),
        );
        check("}", Err("unexpected \"}\" in /etc/nginx/conf.d/default.conf:1"));
    }
}
