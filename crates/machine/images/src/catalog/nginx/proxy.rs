//! `proxy_pass` (`src/http/modules/ngx_http_proxy_module.c`).

use super::http::{Exchange, Step};
use super::start::split;
use crate::relay::{Pass, duration, set_header};
use crate::server::Outcome;
use calendar::micros::SECOND;
use container_api::SECURED;
use container_api::nginx::page;
use net::HttpRequest;
use std::net::Ipv4Addr;

/// The default of the timeouts, in microseconds.
const TIMEOUT: u64 = 60 * SECOND;

/// A request for an upstream server.
pub(super) struct Upstream {
    hosts: Vec<String>,
    port: u16,
    request: HttpRequest,
}

impl Exchange<'_> {
    /// Selects the upstream server, and makes its request.
    pub(super) fn proxy_pass(&mut self, written: &str) -> Step {
        let to = self.expand(written);
        let (scheme, rest) = to.split_once("://").unwrap_or(("http", &to));
        let (authority, path) = rest.find('/').map_or((rest, None), |at| (&rest[..at], Some(&rest[at..])));
        let (host, port) = split(authority, if scheme == "https" { 443 } else { 80 });
        let group = self.blocks.first().and_then(|http| http.all("upstream").find(|group| group.has(host)));
        let mut members = Vec::new();
        for member in
            group.iter().flat_map(|group| group.all("server")).filter(|it| !it.has("down") && !it.has("backup"))
        {
            let weight = member.args.iter().find_map(|word| word.strip_prefix("weight=")?.parse::<usize>().ok());
            let address = member.args.first().map(|address| split(address, 80));
            members.extend(std::iter::repeat_n(address, weight.unwrap_or(1).min(1_000)).flatten());
        }
        // The servers of a group, and the addresses of a name, are used in turn.
        let turn = match group.is_some_and(|group| group.all("ip_hash").next().is_some()) {
            true => self.context.from.bytes().map(usize::from).sum(),
            false => self.loaded.turn.replace(self.loaded.turn.get().wrapping_add(1)),
        };
        let (host, port) = members.get(turn % members.len().max(1)).copied().unwrap_or((host, port));
        let hosts = match self.loaded.addresses.get(host) {
            Some(all) => {
                all.iter().cycle().nth(turn / members.len().max(1) % all.len().max(1)).cloned().into_iter().collect()
            }
            None if host.parse::<Ipv4Addr>().is_ok() => vec![host.to_owned()],
            // A name from a variable is resolved for each request, and without the search domains.
            None if group.is_none() && written.contains('$') => {
                if self.value("resolver").is_none() {
                    self.log_error(&format!("no resolver defined to resolve {host}"));
                    return Step::Response(page(502));
                }
                vec![host.to_owned()]
            }
            None => {
                let resolver =
                    crate::behaviour::read_text(&self.context.os.files(), "/etc/resolv.conf").unwrap_or_default();
                let search = resolver.lines().find_map(|line| line.strip_prefix("search ")).unwrap_or_default();
                search.split_whitespace().map(|domain| format!("{host}.{domain}")).chain([host.to_owned()]).collect()
            }
        };
        let mut request = self.request.clone();
        // A path in the directive replaces that of the location, or the whole target if it has variables.
        let query = if self.query.is_empty() { String::new() } else { format!("?{}", self.query) };
        request.target = match path {
            Some(path) if written.contains('$') => path.to_owned(),
            Some(path) if !self.is_rewritten => {
                format!("{path}{}{query}", self.uri.strip_prefix(self.location()).unwrap_or_default())
            }
            _ => format!("{}{query}", self.uri),
        };
        request.headers.retain(|(name, _)| !name.starts_with("x-tls-"));
        set_header(&mut request, "Host", Some(authority));
        set_header(&mut request, SECURED, (scheme == "https").then_some(host));
        self.set.push(("proxy_host".to_owned(), authority.to_owned()));
        for directive in self.inherited("proxy_set_header") {
            if let [name, value] = &directive.args[..] {
                set_header(&mut request, name, Some(self.expand(value).as_str()).filter(|value| !value.is_empty()));
            }
        }
        self.upstream = hosts.last().map(|address| format!("{address}:{port}"));
        Step::Pass(Upstream { hosts, port, request })
    }

    /// Passes the request on, and prepares the response and the logs for each result.
    pub(super) fn pass(&self, Upstream { hosts, port, request }: Upstream) -> Outcome {
        let timeout = |name| self.value(name).and_then(duration).unwrap_or(TIMEOUT);
        let timeouts = (timeout("proxy_connect_timeout"), timeout("proxy_read_timeout"));
        let place =
            format!(", upstream: \"http://{}{}\"", self.upstream.as_deref().unwrap_or_default(), request.target);
        let (ending, errors, (start, end)) = (self.ending(), self.error_log(), self.error_frame(&place));
        let [bad_gateway, late] = [502, 504].map(|status| self.with_error_page(page(status)));
        let hidden: Vec<String> = self.inherited("proxy_hide_header").iter().flat_map(|one| one.args.clone()).collect();
        let finish: crate::relay::Finish = Box::new(move |net, result| {
            let mut response = result.unwrap_or_else(|failure| {
                errors.write(net, &format!("{start}{}{end}", failure.text()));
                if failure.status() == 502 { bad_gateway } else { late }
            });
            response.headers.retain(|(name, _)| !hidden.iter().any(|hidden| hidden.eq_ignore_ascii_case(name)));
            ending.apply(net, response)
        });
        Outcome::Pass(Box::new(Pass { hosts, port, request, timeouts, mirrors: Vec::new(), finish }))
    }
}
