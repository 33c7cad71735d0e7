//! The configuration of a client.

use super::attempt::Logger;
use super::endpoint::{Credentials, address, credentials};
use program::transport::{Endpoint, Tls};

/// The TLS settings of the flags.
pub type TlsConfig = Option<Tls>;

/// The endpoints, credentials and timeouts of a client.
#[derive(Clone, Debug)]
pub struct ClientConfig {
    /// As given, with or without a scheme.
    pub endpoints: Vec<String>,
    pub tls: TlsConfig,
    pub username: String,
    pub password: String,
    /// A token to send instead of logging in. It is never renewed.
    pub token: Option<String>,
    /// The size of the largest request; `None` for the client's default.
    pub max_send_bytes: Option<u64>,
    /// The size of the largest response; `None` for no limit.
    pub max_receive_bytes: Option<u64>,
    /// The timeout for getting a token, in nanoseconds.
    pub dial_timeout: i64,
    /// Logs why attempts fail.
    pub logger: Logger,
}

impl ClientConfig {
    /// The addresses of the endpoints. The scheme of the first endpoint determines whether all connections use TLS
    /// (etcd: client/v3/client.go, `dialWithBalancer`).
    pub fn targets(&self) -> Vec<Result<Endpoint, String>> {
        let tls = match self.endpoints.first().map(|e| credentials(e)) {
            Some(Credentials::Required) => Some(self.tls.clone().unwrap_or_default()),
            Some(Credentials::Dropped) => None,
            _ => self.tls.clone(),
        };
        self.endpoints.iter().map(|e| address(e, tls.clone())).collect()
    }
}
