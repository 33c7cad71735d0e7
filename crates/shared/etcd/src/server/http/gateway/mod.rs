//! Version 3 as JSON over HTTP (etcd: the gRPC gateway, api/etcdserverpb/gw): `bytes` are base64, 64-bit integers are
//! strings, and fields with their default value are omitted.
//!
//! The conversion is written by hand: with derived code, the JSON of these sixty messages made up a twentieth of the
//! worker's size.

mod answers;
mod fields;
mod requests;

use etcd_api::Feature;
use sim::NodeId;

use super::pending::{Pending, object};
use super::{Asked, allowing_all_origins};
use crate::rpc::*;
use crate::server::Effects;
use crate::server::process::Process;
use crate::server::proposals::Caller;
use crate::v2::to_json_text;
use net::{HttpResponse, status_text};

impl Process {
    /// Whether the gateway of this release serves a path.
    pub(super) fn is_gateway(&self, path: &str) -> bool {
        path.starts_with("/v3beta/")
            || path.starts_with("/v3/") && self.config.has(Feature::GatewayV3)
            || path.starts_with("/v3alpha/") && self.config.has(Feature::GatewayV3Alpha)
    }

    pub(super) fn http_gateway(
        &mut self,
        caller: Caller,
        asked: &Asked<'_>,
        out: &mut Effects,
    ) -> Option<HttpResponse> {
        let old = !self.config.has(Feature::GatewayCodeFirst);
        let has_name = asked.request.header("X-Client-Certificate").is_some_and(|name| !name.starts_with("CN=,"));
        if has_name && self.machine.auth.is_enabled() {
            // The gateway calls the member with its own certificate (etcd: server/embed/serve.go, `accessController`).
            let words =
                "CommonName of client sending a request against gateway will be ignored and not used as expected";
            return Some(HttpResponse::error(400, words));
        }
        let path = asked.path.trim_start_matches("/v3alpha").trim_start_matches("/v3beta").trim_start_matches("/v3");
        let body: &[u8] = if asked.request.body.is_empty() { b"{}" } else { &asked.request.body };
        let Ok(body) = json::from_slice(body) else {
            return Some(failure(&Status::new(Code::InvalidArgument, not_json(body)), old));
        };
        let request = match requests::request(path, &body) {
            None => return Some(HttpResponse::error(404, "Not Found")),
            Some(_) if asked.method != "POST" => return Some(HttpResponse::error(405, "Method Not Allowed")),
            Some(Err(words)) => return Some(failure(&Status::new(Code::InvalidArgument, words), old)),
            Some(Ok(request)) => request,
        };
        let token = asked.request.header("Authorization");
        if matches!(request, Request::Watch(_) | Request::LeaseKeepAlive(_)) {
            let head = HttpResponse { more: true, ..allowing_all_origins(success("")) };
            super::send_part(&caller, head, out);
            self.streams.expect_json(&caller);
            self.open_stream(caller, token.map(str::to_owned), request, out);
            return None;
        }
        self.http_call(caller, Pending::Gateway { old }, request, token, out);
        None
    }

    /// Formats a message of a stream as a line of JSON, or the error that ends the stream. A renewal is a single
    /// request with a single response.
    pub(crate) fn http_stream_part(
        &mut self,
        node: NodeId,
        call: u64,
        result: Result<Response, Status>,
        out: &mut Effects,
    ) {
        let more = matches!(result, Ok(Response::Watch(_)));
        let json = match result {
            Ok(response) => object([("result", answers::shown(&response))]),
            Err(status) => {
                let http = http_status(status.code);
                let error = object([
                    ("grpc_code", status.code.number().into()),
                    ("http_code", http.into()),
                    ("message", status.message.as_str().into()),
                    ("http_status", status_text(http).into()),
                ]);
                object([("error", error)])
            }
        };
        let body = to_json_text(&json) + "\n";
        let part = HttpResponse { body: body.into(), more, ..HttpResponse::default() };
        let caller = Caller { node, call, forwarded: false, method: "", cause: out.cause() };
        if more {
            super::send_part(&caller, part, out);
        } else {
            self.streams.close(node, call);
            self.http_answer(&caller, part, out);
        }
    }
}

/// A response with the metadata of the gRPC call (grpc-gateway: runtime/handler.go).
fn success(body: &str) -> HttpResponse {
    HttpResponse::json(200, body).with("Grpc-Metadata-Content-Type", "application/grpc")
}

/// Formats the response to a call; `old` selects the format of release 3.4.
pub(super) fn answer(result: Result<Response, Status>, old: bool) -> HttpResponse {
    match result {
        Ok(response) => {
            let mut shown = answers::shown(&response);
            // Release 3.4 lists alarms without a header.
            if let (true, Response::Alarm(_), Some(fields)) = (old, &response, shown.as_object_mut()) {
                fields.remove("header");
            }
            success(&to_json_text(&shown))
        }
        Err(status) => failure(&status, old),
    }
}

/// Formats an error like the gateway's first version (grpc-gateway: runtime/errors.go). Earlier versions, as in release
/// 3.4, have the fields in a different order.
pub fn failure(status: &Status, old: bool) -> HttpResponse {
    let words = status.message.as_str();
    let (code, message) = (("code", status.code.number().into()), ("message", words.into()));
    let [second, third] = if old { [message, code] } else { [code, message] };
    HttpResponse::json(http_status(status.code), to_json_text(&object([("error", words.into()), second, third])))
}

fn http_status(code: Code) -> u16 {
    match code {
        Code::Ok => 200,
        Code::Canceled => 408,
        Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => 400,
        Code::DeadlineExceeded => 504,
        Code::NotFound => 404,
        Code::AlreadyExists | Code::Aborted => 409,
        Code::PermissionDenied => 403,
        Code::ResourceExhausted => 429,
        Code::Unauthenticated => 401,
        Code::Unimplemented => 501,
        Code::Unavailable => 503,
        _ => 500,
    }
}

/// Describes why a text is not valid JSON, in Go's words where the beginning shows the reason (Go: encoding/json).
pub(super) fn not_json(text: &[u8]) -> String {
    let text = String::from_utf8_lossy(text);
    match text.trim_start().chars().next() {
        Some(c) if !"{[\"-0123456789tfn".contains(c) => {
            format!("invalid character '{c}' looking for beginning of value")
        }
        _ => "unexpected end of JSON input".to_owned(),
    }
}

#[cfg(test)]
mod tests;
