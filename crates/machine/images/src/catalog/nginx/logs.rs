//! The last steps of a request in nginx: the added headers, the access log and the error log.

use super::http::Exchange;
use super::start::log_file;
use super::variables::{LENGTH, STATUS};
use crate::net::PodNet;
use container_api::CERTIFICATE;
use net::HttpResponse;
use shell::Files;

const COMBINED: &str = "$remote_addr - $remote_user [$time_local] \"$request\" $status $body_bytes_sent \"$http_referer\" \"$http_user_agent\"";

/// A log file, or the container's output.
pub(super) struct Log(Files, Option<String>);

impl Log {
    pub(super) fn write(&self, net: &PodNet, line: &str) {
        match &self.1 {
            // nginx also serves if its disk is full.
            Some(file) => self.0.append(file, format!("{line}\n").as_bytes()).unwrap_or_default(),
            None => net.log(line),
        }
    }
}

/// What nginx does with a response, even if that arrives later from an upstream server.
pub(super) struct Ending {
    /// The added headers, each with whether errors get it, too.
    headers: Vec<(String, String, bool)>,
    lines: Vec<(Log, String)>,
}

impl Ending {
    pub(super) fn apply(self, net: &PodNet, mut response: HttpResponse) -> HttpResponse {
        response.headers.retain(|(name, _)| !name.eq_ignore_ascii_case("server") && name != CERTIFICATE);
        let added = self
            .headers
            .into_iter()
            .filter(|(_, value, always)| !value.is_empty() && (*always || response.status < 400));
        let added: Vec<_> = added.map(|(name, value, _)| (name, value)).collect();
        response.headers.extend(added);
        for (log, line) in self.lines {
            log.write(
                net,
                &line.replace(STATUS, &response.status.to_string()).replace(LENGTH, &response.body.len().to_string()),
            );
        }
        response
    }
}

impl Exchange<'_> {
    fn log(&self, name: &str) -> Log {
        let files = self.context.os.files();
        let file = log_file(&files, name);
        Log(files, file)
    }

    pub(super) fn ending(&self) -> Ending {
        let version = container_api::nginx::version(&self.context.spec.image);
        let server =
            if self.value("server_tokens") == Some("off") { "nginx".to_owned() } else { format!("nginx/{version}") };
        let mut headers = vec![("Server".to_owned(), server, true)];
        headers.extend(self.certificate().map(|pem| (CERTIFICATE.to_owned(), pem, true)));
        for directive in self.inherited("add_header") {
            if let [name, value, rest @ ..] = &directive.args[..] {
                headers.push((name.clone(), self.expand(value), !rest.is_empty()));
            }
        }
        let (logs, mut lines) = (self.inherited("access_log"), Vec::new());
        if logs.is_empty() {
            lines.push((self.log("/var/log/nginx/access.log"), self.expand_log(COMBINED, "-")));
        }
        for log in logs.iter().filter(|log| !log.has("off")) {
            let condition = log.args.iter().find_map(|word| word.strip_prefix("if="));
            if condition.is_some_and(|condition| matches!(self.expand(condition).as_str(), "" | "0")) {
                continue;
            }
            let mut formats = self.blocks.iter().flat_map(|block| block.all("log_format"));
            let line =
                match formats.find(|format| format.args.first() == log.args.get(1)).and_then(|it| it.args.get(1..)) {
                    Some([escape, parts @ ..]) if escape.starts_with("escape=") => self.expand_log(&parts.concat(), ""),
                    Some(parts) => self.expand_log(&parts.concat(), "-"),
                    None => self.expand_log(COMBINED, "-"),
                };
            lines.extend(log.args.first().map(|name| (self.log(name), line)));
        }
        Ending { headers, lines }
    }

    pub(super) fn error_log(&self) -> Log {
        self.log(
            self.value("error_log").or(self.loaded.config.value("error_log")).unwrap_or("/var/log/nginx/error.log"),
        )
    }

    /// The texts before and after a message in the error log.
    pub(super) fn error_frame(&self, upstream: &str) -> (String, String) {
        let about = self.expand(", client: $remote_addr, server: $server_name, request: \"$request\"");
        let host = self.request.header("host").unwrap_or_default();
        (format!("{} [error] 29#29: *1 ", self.context.stamp()), format!("{about}{upstream}, host: \"{host}\""))
    }

    pub(super) fn log_error(&self, text: &str) {
        let (start, end) = self.error_frame("");
        self.error_log().write(self.context.net, &format!("{start}{text}{end}"));
    }
}
