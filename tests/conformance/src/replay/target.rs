//! The servers on which the transcripts run.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::{Result, output, read};
use crate::transcript::Kind;

/// The port of the API server in the sandbox.
const API_PORT: u16 = 6443;
/// The port of etcd in the sandbox.
const ETCD_PORT: u16 = 2379;

/// The choice on the command line. There is no default.
#[derive(PartialEq, Eq)]
pub enum Target {
    /// New servers in each sandbox.
    Throwaway,
    /// The current context of this file.
    Kubeconfig(PathBuf),
    /// The etcd member with this URL.
    Endpoint(String),
}

/// A server outside of the sandbox.
pub struct Server {
    /// `HOST:PORT`.
    pub address: String,
    /// The port that leads to it in the sandbox.
    pub port: u16,
    /// The kubeconfig for that port.
    pub kubeconfig: Option<Value>,
}

impl Target {
    /// Whether transcripts of this kind count.
    pub fn takes(&self, kind: Kind) -> bool {
        match self {
            Self::Throwaway => true,
            Self::Kubeconfig(_) => kind == Kind::Kubernetes,
            Self::Endpoint(_) => kind == Kind::Etcd,
        }
    }

    /// The script that prepares a cluster with this many etcd members, and cleans it up.
    pub fn script(&self, members: u8, has_kubernetes: bool) -> Result<String> {
        let file = match self {
            Self::Throwaway => "throwaway.sh",
            Self::Kubeconfig(_) => "kubeconfig.sh",
            Self::Endpoint(_) => "endpoints.sh",
        };
        Ok(format!("MEMBERS={members} KUBERNETES={has_kubernetes}\n{}", read(&format!("scripts/{file}"))?))
    }

    /// Finds the server, without connecting to it.
    pub fn server(&self, programs: &Path) -> Result<Option<Server>> {
        match self {
            Self::Throwaway => Ok(None),
            Self::Endpoint(url) => {
                let (host, port) = authority(url, "http", ETCD_PORT)?;
                Ok(Some(Server { address: format!("{host}:{port}"), port: ETCD_PORT, kubeconfig: None }))
            }
            Self::Kubeconfig(file) => {
                let mut view = Command::new(programs.join("kubectl"));
                view.env_clear().args(["config", "view", "--minify", "--flatten", "-o=json", "--kubeconfig"]).arg(file);
                api_server(serde_json::from_str(&output(&mut view)?)?).map(Some)
            }
        }
    }
}

fn api_server(mut config: Value) -> Result<Server> {
    if config.pointer("/users/0/user/exec").is_some() {
        return Err("a credential plugin cannot run in the sandbox: use a certificate or a token".into());
    }
    if config.pointer("/contexts/0/context/namespace").is_some_and(|namespace| namespace != "default") {
        return Err("the transcripts need a context with the namespace `default`".into());
    }
    let cluster = config.pointer_mut("/clusters/0/cluster").ok_or("the kubeconfig has no cluster")?;
    let (host, port) = authority(cluster["server"].as_str().ok_or("the kubeconfig has no server")?, "https", 443)?;
    cluster["server"] = format!("https://127.0.0.1:{API_PORT}").into();
    if cluster["tls-server-name"].is_null() {
        cluster["tls-server-name"] = host.trim_matches(['[', ']']).into();
    }
    Ok(Server { address: format!("{host}:{port}"), port: API_PORT, kubeconfig: Some(config) })
}

fn authority(url: &str, scheme: &str, default_port: u16) -> Result<(String, u16)> {
    let pattern = regex_lite::Regex::new(&format!(r"^{scheme}://([\w.-]+|\[[\w:]+\])(?::(\d+))?/?$"))?;
    let parts = pattern.captures(url).ok_or_else(|| format!("{url}: expected one URL like {scheme}://HOST:PORT"))?;
    Ok((parts[1].to_owned(), parts.get(2).map_or(Ok(default_port), |port| port.as_str().parse())?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_certificate_is_checked_against_the_original_host() {
        let server = api_server(json!({"clusters": [{"cluster": {"server": "https://api.test"}}]})).unwrap();
        assert_eq!(server.address, "api.test:443");
        let expected = json!({"server": "https://127.0.0.1:6443", "tls-server-name": "api.test"});
        assert_eq!(server.kubeconfig.unwrap()["clusters"][0]["cluster"], expected);
    }

    #[test]
    fn an_endpoint_is_one_url_without_a_path() {
        assert_eq!(authority("http://[::1]:7/", "http", 1).unwrap(), ("[::1]".to_owned(), 7));
        for url in ["", "a:1", "https://a:1", "http://a:1,http://b:1", "http://a/path", "http://a:70000"] {
            assert!(authority(url, "http", 1).is_err(), "{url}");
        }
    }
}
