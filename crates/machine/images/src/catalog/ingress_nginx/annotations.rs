//! The effects of the annotations of an Ingress (`internal/ingress/annotations`, `rootfs/etc/nginx/lua/balancer.lua`).

use crate::relay::{duration, set_header};
use crate::server::{cookie, path};
use container_api::SECURED;
use container_api::nginx::page;
use fnv1a::Fnv64;
use json::Value;
use kube_api::Object;
use net::{HttpRequest, HttpResponse};
use regex_lite::Regex;

const PREFIX: &str = "nginx.ingress.kubernetes.io";

/// The annotations of an Ingress, and the controller's ConfigMap, which has the defaults of some.
pub(super) struct Notes<'a> {
    pub(super) ingress: Option<&'a Object>,
    pub(super) settings: &'a Value,
}

fn hash(text: &str) -> u64 {
    Fnv64::of(text.as_bytes())
}

impl<'a> Notes<'a> {
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.ingress?.annotation(&format!("{PREFIX}/{name}"))
    }

    pub(super) fn is(&self, name: &str) -> bool {
        self.get(name) == Some("true")
    }

    /// An annotation, or else the key of the ConfigMap with the same name.
    pub(super) fn setting(&self, name: &str) -> Option<&'a str> {
        self.get(name).or_else(|| self.settings[name].as_str())
    }

    /// The timeouts for the connection and for the response. Values with a unit are invalid.
    pub(super) fn timeouts(&self) -> (u64, u64) {
        let seconds = |name, usual: u64| {
            self.setting(name)
                .filter(|text| text.parse::<u32>().is_ok())
                .and_then(duration)
                .unwrap_or(usual * 1_000_000)
        };
        (seconds("proxy-connect-timeout", 5), seconds("proxy-read-timeout", 60))
    }

    pub(super) fn redirect(&self, request: &HttpRequest) -> Option<HttpResponse> {
        let to = |kind: &str, usual: u16| {
            let to = self.get(kind)?.replace("$request_uri", &request.target);
            let status = self.get(&format!("{kind}-code")).and_then(|code| code.parse().ok());
            Some(page(status.unwrap_or(usual)).with("Location", to))
        };
        let root = || Some(page(302).with("Location", self.get("app-root").filter(|_| path(request) == "/")?));
        root().or_else(|| to("temporal-redirect", 302)).or_else(|| to("permanent-redirect", 301))
    }

    /// Whether the lists of address ranges admit a client.
    pub(super) fn admits(&self, client: &str) -> bool {
        let has = |ranges: &str| ranges.split(',').any(|range| cidr::is_in(client, range.trim()));
        let allowed = self.get("allowlist-source-range").or(self.setting("whitelist-source-range"));
        allowed.is_none_or(has) && !self.setting("denylist-source-range").is_some_and(has)
    }

    /// The headers that allow a browser to use the response on another site.
    pub(super) fn cors(&self, request: &HttpRequest) -> Vec<(String, String)> {
        let mut origins = self.get("cors-allow-origin").unwrap_or("*").split(',').map(str::trim);
        let origin = origins.find(|origin| *origin == "*" || Some(*origin) == request.header("origin"));
        let Some(origin) = origin.filter(|_| self.is("enable-cors")) else { return Vec::new() };
        let headers = "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";
        [
            ("Allow-Origin", origin),
            ("Allow-Credentials", self.get("cors-allow-credentials").unwrap_or("true")),
            ("Allow-Methods", self.get("cors-allow-methods").unwrap_or("GET, PUT, POST, DELETE, PATCH, OPTIONS")),
            ("Allow-Headers", self.get("cors-allow-headers").unwrap_or(headers)),
            ("Max-Age", self.get("cors-max-age").unwrap_or("1728000")),
        ]
        .map(|(name, value)| (format!("Access-Control-{name}"), value.to_owned()))
        .into()
    }

    /// Whether this canary gets a request: by its header, or else by its cookie, or else by chance.
    pub(super) fn selects(&self, request: &HttpRequest, chance: u64) -> bool {
        let decision = |word: &str| [("always", true), ("never", false)].iter().find(|it| it.0 == word).map(|it| it.1);
        let by_header = self.get("canary-by-header").and_then(|name| request.header(name)).and_then(|value| {
            match (self.get("canary-by-header-value"), self.get("canary-by-header-pattern")) {
                (Some(wanted), _) => (wanted == value).then_some(true),
                (None, Some(pattern)) => Regex::new(pattern).is_ok_and(|regex| regex.is_match(value)).then_some(true),
                (None, None) => decision(value),
            }
        });
        let by_cookie = || decision(cookie(request, self.get("canary-by-cookie")?)?);
        let number = |name| self.get(name).and_then(|text| text.parse::<u64>().ok());
        let total = number("canary-weight-total").unwrap_or(100).max(100);
        by_header.or_else(by_cookie).unwrap_or(chance % total < number("canary-weight").unwrap_or(0))
    }

    /// Selects an endpoint: the one in the client's cookie, one by a hash, or the next in turn.
    pub(super) fn choose(
        &self,
        all: &[(String, u16)],
        (request, client): (&HttpRequest, &str),
        turn: usize,
        headers: &mut Vec<(String, String)>,
    ) -> Option<(String, u16)> {
        let key = self.get("upstream-hash-by").map(|key| match key.strip_prefix("$http_") {
            Some(name) => request.header(&name.replace('_', "-")).unwrap_or_default().to_owned(),
            None => key.replace("$request_uri", &request.target).replace("remote_addr", client),
        });
        let turn = key.map_or(turn, |key| (hash(&key) >> 40) as usize);
        let next = all.get(turn % all.len().max(1))?;
        if self.get("affinity") != Some("cookie") {
            return Some(next.clone());
        }
        let name = self.get("session-cookie-name").unwrap_or("INGRESSCOOKIE");
        let value = |(address, _): &(String, u16)| format!("{:016x}", hash(address));
        let known = all.iter().find(|endpoint| Some(value(endpoint).as_str()) == cookie(request, name));
        if known.is_none() {
            let age = self.get("session-cookie-max-age").map_or(String::new(), |age| format!("; Max-Age={age}"));
            let path = self.get("session-cookie-path").unwrap_or("/");
            headers.push(("Set-Cookie".to_owned(), format!("{name}={}{age}; Path={path}; HttpOnly", value(next))));
        }
        Some(known.unwrap_or(next).clone())
    }

    /// Changes the request for the backend.
    pub(super) fn change(&self, request: &mut HttpRequest) {
        for (note, header) in [("upstream-vhost", "Host"), ("x-forwarded-prefix", "X-Forwarded-Prefix")] {
            if let Some(value) = self.get(note) {
                set_header(request, header, Some(value));
            }
        }
        if self.get("backend-protocol").is_some_and(|protocol| protocol.eq_ignore_ascii_case("https")) {
            set_header(request, SECURED, Some("upstream_balancer"));
        }
    }
}
