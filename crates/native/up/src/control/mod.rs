//! The port for the site's window and for orders such as faults. It needs the token of the run, except for files of
//! the site, which are public.

mod order;
mod window;

pub use order::{FAULTS, Order, VARIABLE, give};

use crate::cluster::Cluster;
use crate::http::{Body, whole};
use crate::listen::{self, Failure};
use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, COOKIE, HOST, LOCATION, ORIGIN, SET_COOKIE};
use hyper::{Method, Request, Response};
use std::sync::Arc;

/// The largest order, in bytes.
const ORDER_MAX: usize = 4096;

pub struct Control {
    pub cluster: Cluster,
    /// `http://127.0.0.1:PORT`
    pub origin: String,
    pub token: String,
    pub site: Option<static_server::Files>,
}

pub async fn serve(listener: std::net::TcpListener, control: Arc<Control>) {
    let connection = move |stream| {
        let control = control.clone();
        listen::speak_http(stream, move |request| control.clone().answer(request))
    };
    listen::accept(listener, connection).await;
}

fn plain(status: u16, text: String) -> Result<Response<Body>, Failure> {
    Ok(Response::builder().status(status).header(CONTENT_TYPE, "text/plain; charset=utf-8").body(whole(text))?)
}

impl Control {
    /// Takes the same time wherever a guess differs.
    fn is_token(&self, guess: &str) -> bool {
        guess.len() == self.token.len()
            && guess.bytes().zip(self.token.bytes()).fold(0, |all, (a, b)| all | (a ^ b)) == 0
    }

    async fn answer(self: Arc<Self>, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
        let header = |name| request.headers().get(name).and_then(|value| value.to_str().ok());
        // Another name may belong to a foreign site that resolves it to this computer.
        if header(HOST) != self.origin.strip_prefix("http://")
            || header(ORIGIN).is_some_and(|origin| origin != self.origin)
        {
            return plain(403, "Only pages of this address can use it.\n".into());
        }
        // Browsers do not keep the cookies of ports apart.
        let name = format!("kubarium-{}=", self.origin.rsplit(':').next().unwrap_or_default());
        let cookies =
            header(COOKIE).unwrap_or_default().split(';').filter_map(|cookie| cookie.trim().strip_prefix(&name));
        let has_cookie = cookies.into_iter().any(|token| self.is_token(token));
        let has_bearer = header(AUTHORIZATION)
            .and_then(|value| value.strip_prefix("Bearer "))
            .is_some_and(|token| self.is_token(token));
        let is_first_visit = request
            .uri()
            .query()
            .and_then(|query| query.strip_prefix("token="))
            .is_some_and(|token| self.is_token(token));
        let path = request.uri().path();
        if is_first_visit {
            let cookie = format!("{name}{}; HttpOnly; SameSite=Strict; Path={}", self.token, window::SOCKET);
            let response =
                Response::builder().status(303).header(SET_COOKIE, cookie).header(LOCATION, "/?layout=teach");
            Ok(response.body(whole(""))?)
        } else if path == window::SOCKET && has_cookie && header(ORIGIN).is_some() {
            window::connect(self.cluster.clone(), request)
        } else if path == order::PATH && has_bearer && request.method() == Method::POST {
            let body = Limited::new(request.into_body(), ORDER_MAX).collect().await?.to_bytes();
            match protocol::decode::<Order>(&body)?.carry_out(&self.cluster).await {
                Ok(text) => plain(200, text),
                Err(why) => plain(400, why),
            }
        } else if let Some(site) = self.site.as_ref().filter(|_| ![window::SOCKET, order::PATH].contains(&path)) {
            window::file(site, path)
        } else {
            plain(401, "This needs the address that kubarium up has printed, with its token.\n".into())
        }
    }
}
