//! The output of `curl` besides the body: response headers and `--write-out`.

use calendar::Moment;
use machine_api::{Certificate, Validity};
use net::{HttpResponse, status_text};

/// Information about a finished transfer.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    pub status: u16,
    pub method: String,
    pub url: String,
    pub content_type: String,
    /// The target of a redirect that was not followed.
    pub redirect_url: String,
    pub downloaded: usize,
    pub redirects: usize,
    /// The duration in microseconds.
    pub took: u64,
}

/// The status line and headers of a response. `date` has the format of RFC 9110.
pub fn head(response: &HttpResponse, date: &str) -> String {
    let mut out = format!("HTTP/1.1 {} {}\r\n", response.status, status_text(response.status));
    // Go's server writes the application's headers in alphabetical order, then its own.
    let (own, mut headers): (Vec<_>, Vec<(String, String)>) =
        response.headers.iter().cloned().partition(|(name, _)| name == "Content-Length");
    headers.sort_by(|(a, _), (b, _)| a.cmp(b));
    headers.push(("Date".into(), date.to_owned()));
    if response.more {
        headers.push(("Transfer-Encoding".into(), "chunked".into()));
    } else if let Some(length) = own.into_iter().next() {
        headers.push(length);
    } else if response.status != 204 {
        headers.push(("Content-Length".into(), response.body.len().to_string()));
    }
    for (name, value) in headers {
        out.push_str(&format!("{name}: {value}\r\n"));
    }
    out + "\r\n"
}

/// The lines of `--verbose` about a TLS handshake. `version` is 3 for TLS 1.3.
pub fn handshake(certificate: &Certificate, version: u8, is_verified: bool) -> String {
    let date = |seconds: i64| {
        let moment = Moment::of(seconds);
        format!("{} {:>2} {} {} GMT", moment.month_name(), moment.day, moment.time(), moment.year)
    };
    let cipher = if version >= 3 { "TLS_AES_128_GCM_SHA256" } else { "ECDHE-RSA-AES128-GCM-SHA256" };
    let groups: String = certificate.groups.iter().map(|group| format!("O={group}; ")).collect();
    let dates = certificate.validity.map_or(String::new(), |Validity { from, until }| {
        format!("*  start date: {}\n*  expire date: {}\n", date(from), date(until))
    });
    let result = match (is_verified, certificate.subject == certificate.issuer) {
        (true, _) => "ok.",
        (_, true) => "result: self-signed certificate (18), continuing anyway.",
        _ => "result: unable to get local issuer certificate (20), continuing anyway.",
    };
    let Certificate { subject, issuer, .. } = certificate;
    format!(
        "* SSL connection using TLSv1.{version} / {cipher}\n* Server certificate:\n*  subject: {groups}CN={subject}\n\
         {dates}*  issuer: CN={issuer}\n*  SSL certificate verify {result}\n"
    )
}

/// Expands the variables of a format.
pub fn write_out(format: &str, facts: &Facts) -> String {
    let format = format.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "\r");
    let mut out = String::new();
    let mut rest = format.as_str();
    while let Some(at) = rest.find('%') {
        out.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        if let Some(after) = rest.strip_prefix('%') {
            out.push('%');
            rest = after;
        } else if let Some((name, after)) = rest.strip_prefix('{').and_then(|rest| rest.split_once('}')) {
            out.push_str(&variable(name, facts));
            rest = after;
        } else {
            out.push('%');
        }
    }
    out + rest
}

fn variable(name: &str, facts: &Facts) -> String {
    match name {
        "http_code" | "response_code" => format!("{:03}", facts.status),
        "method" => facts.method.clone(),
        "url" | "url_effective" => facts.url.clone(),
        "redirect_url" => facts.redirect_url.clone(),
        "content_type" => facts.content_type.clone(),
        "size_download" => facts.downloaded.to_string(),
        "num_redirects" => facts.redirects.to_string(),
        "http_version" => "1.1".into(),
        "time_total" => format!("{}.{:06}", facts.took / 1_000_000, facts.took % 1_000_000),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn write_out_replaces_variables() {
        let facts = Facts { status: 200, took: 1_250_000, downloaded: 7, ..Facts::default() };
        assert_eq!(write_out("%{http_code} 100%% %{time_total}\\n", &facts), "200 100% 1.250000\n");
    }
}
