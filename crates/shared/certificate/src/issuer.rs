//! Which CA has issued a certificate, and for what (Go: crypto/x509/verify.go, `buildChains`, `checkChainForKeyUsage`).
//! The identifier of the CA's key stands for the signature.

use crate::Certificate;
use crate::primes::{self, fingerprint};
use crate::tls::{UNKNOWN_AUTHORITY, WRONG_USAGE};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// The CAs of a new world with their keys, which its certificates do not name.
const INITIAL: [(&str, &str); 3] =
    [("kubernetes", "kubernetes-ca"), ("etcd-ca", "ca"), ("front-proxy-ca", "kubernetes-front-proxy-ca")];

/// The end of a connection that shows a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Usage {
    Server,
    Client,
}

/// The extensions that decide whether a certificate is accepted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Extensions {
    /// The authority key identifier, or in the short form the `key` of the CA. Without it, only the CA's name counts.
    pub signer: Option<String>,
    /// The identifiers of its own key: the one that it states, and the one that `openssl` here derives.
    pub identifiers: Vec<String>,
    /// The extended key usage. Without it, the certificate is good for both ends.
    pub usages: Option<Vec<Usage>>,
}

impl Extensions {
    /// Those of a certificate in the short form from this CA.
    pub fn signed_by(authority: &Certificate) -> Self {
        Self { signer: Some(authority.key.clone()), ..Self::default() }
    }
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The identifier of a public key in DER (RFC 7093, method 1).
pub(crate) fn identifier(key: &[u8]) -> String {
    hex(&Sha256::digest(key)[..20])
}

impl Certificate {
    /// A CA of which only the name is known.
    pub fn authority(name: &str) -> Self {
        Self { subject: name.into(), issuer: name.into(), ..Self::default() }
    }

    /// Adds the key of its CA to a certificate of a new world. Only those have no dates.
    pub(crate) fn with_initial_signer(mut self) -> Self {
        if self.validity.is_none() && self.extensions.signer.is_none() && self.subject != self.issuer {
            self.extensions.signer =
                INITIAL.iter().find(|(name, _)| *name == self.issuer).map(|(_, key)| (*key).into());
        }
        self
    }

    /// Whether an identifier, a fingerprint or the name of a key means the key of this certificate.
    fn has_key(&self, id: &str) -> bool {
        self.key == id
            || self.extensions.identifiers.iter().any(|own| own == id)
            || fingerprint(&self.key) == fingerprint(id)
            || self.extensions.identifiers.is_empty()
                && (self.key.is_empty() || identifier(&primes::public_key(&self.key)) == id)
    }

    /// The key that has signed it, if that is known.
    pub fn signer(&self) -> Option<&str> {
        let own = (self.subject == self.issuer && !self.key.is_empty()).then_some(self.key.as_str());
        self.extensions.signer.as_deref().or(own)
    }

    /// Whether this trusted certificate has issued another one, or is that one.
    pub fn vouches_for(&self, shown: &Self) -> bool {
        self.subject == shown.issuer && shown.signer().is_none_or(|id| self.has_key(id))
            || !self.key.is_empty() && (&self.subject, &self.key) == (&shown.subject, &shown.key)
    }

    /// Checks that one of these CAs has issued it for a usage.
    ///
    /// # Errors
    /// The reason, in Go's words.
    pub fn check_issuer(&self, roots: &[Self], usage: Usage) -> Result<(), String> {
        if roots.iter().any(|root| root.vouches_for(self)) {
            return self.check_usage(usage);
        }
        Err(match roots.iter().any(|root| root.subject == self.issuer) {
            true => format!(
                "{UNKNOWN_AUTHORITY} (possibly because of \"crypto/rsa: verification error\" while trying to verify \
                 candidate authority certificate {:?})",
                self.issuer
            ),
            false => UNKNOWN_AUTHORITY.into(),
        })
    }

    /// # Errors
    /// It is only meant for other usages.
    pub fn check_usage(&self, usage: Usage) -> Result<(), String> {
        let is_allowed = self.extensions.usages.as_ref().is_none_or(|all| all.contains(&usage));
        if is_allowed { Ok(()) } else { Err(WRONG_USAGE.into()) }
    }

    /// Checks that neither it nor its CA has expired. Components do not check the start of the validity, because their
    /// clock does not follow `date --set`.
    ///
    /// # Errors
    /// The reason, in Go's words.
    pub fn check_expiry(&self, roots: &[Self], now: i64) -> Result<(), String> {
        let check = |one: &Self| one.validity.filter(|it| now > it.until).map_or(Ok(()), |_| one.check_time(now));
        check(self)?;
        roots.iter().filter(|root| root.vouches_for(self)).map(check).reduce(Result::or).unwrap_or(Ok(()))
    }

    /// Checks the certificate that a component shows to a server with these CAs.
    ///
    /// # Errors
    /// The reason, in Go's words.
    pub fn check_client(&self, roots: &[Self], now: i64) -> Result<(), String> {
        self.check_expiry(roots, now).and_then(|()| self.check_issuer(roots, Usage::Client))
    }
}
