//! Stores releases in the cluster, with a Secret for each revision (`pkg/storage/driver/secrets.go`).

use std::rc::Rc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use calendar::rfc3339;
use json::{Value, json};

use crate::chart::Chart;
use crate::render::documents;
use crate::subcharts::fill_in;
use crate::values::with_whole_numbers;
use kube_client::cli::Cli;
use kube_client::client::{Body, Client, query};
use kube_client::failure::Failure;

/// A revision of a release in its stored form.
#[derive(Clone, Debug)]
pub struct Release(pub Value);

impl Release {
    pub fn text(&self, pointer: &str) -> &str {
        self.0.at(pointer).text()
    }

    pub fn name(&self) -> &str {
        self.text("/name")
    }

    pub fn namespace(&self) -> &str {
        self.text("/namespace")
    }

    pub fn revision(&self) -> u64 {
        self.0["version"].as_u64().unwrap_or(1)
    }

    pub fn status(&self) -> &str {
        self.text("/info/status")
    }

    /// `podinfo-6.9.0`
    pub fn chart(&self) -> String {
        format!("{}-{}", self.text("/chart/metadata/name"), self.text("/chart/metadata/version"))
    }

    /// The values that the user has set.
    pub fn config(&self) -> Value {
        if self.0["config"].is_object() { self.0["config"].clone() } else { json!({}) }
    }

    /// The values that the user has set, with the defaults of the chart.
    pub fn computed(&self) -> Value {
        let mut values = self.config();
        fill_in(&mut values, &self.0["chart"]["values"], false);
        values
    }

    /// The objects of its manifest.
    pub fn objects(&self) -> Vec<Value> {
        objects(self.text("/manifest"))
    }

    pub fn set_status(&mut self, status: &str, description: &str) {
        self.0["info"]["status"] = status.into();
        if !description.is_empty() {
            self.0["info"]["description"] = description.into();
        }
    }

    /// `Thu Jan  1 00:00:10 2026` (Go: `time.ANSIC`)
    pub fn updated(&self) -> String {
        super::manage::ansi(rfc3339::parse_micros(self.text("/info/last_deployed")).unwrap_or_default())
    }

    /// `2026-01-01 00:00:10.000000123 +0000 UTC`
    pub fn updated_in_full(&self) -> String {
        let text = self.text("/info/last_deployed").trim_end_matches('Z').replace('T', " ");
        format!("{} +0000 UTC", text.trim_end_matches('0').trim_end_matches('.'))
    }

    fn secret(&self) -> Value {
        let text = STANDARD.encode(shell::gzip(self.0.to_string().as_bytes()));
        let (name, revision) = (self.name(), self.revision());
        json!({
            "apiVersion": "v1", "kind": "Secret", "type": "helm.sh/release.v1",
            "metadata": {
                "name": format!("sh.helm.release.v1.{name}.v{revision}"), "namespace": self.namespace(),
                "labels": { "name": name, "owner": "helm", "status": self.status(), "version": revision.to_string() },
            },
            "data": { "release": STANDARD.encode(text) },
        })
    }

    fn of_secret(secret: &Value) -> Option<Self> {
        let text = STANDARD.decode(secret["data"]["release"].as_str()?).ok()?;
        let json = shell::gunzip(&STANDARD.decode(text).ok()?)?;
        json::from_slice(&json).ok().map(Self)
    }
}

/// The objects in a manifest.
pub fn objects(manifest: &str) -> Vec<Value> {
    let all = documents(manifest).into_iter().filter_map(|text| yaml::documents(&text).ok()).flatten();
    let items = |mut one: Value| match one["kind"].as_str().is_some_and(|kind| kind.ends_with("List"))
        && one["items"].is_array()
    {
        true => one["items"].take().into_items(),
        false => vec![one],
    };
    all.filter(Value::is_object).flat_map(items).filter(Value::is_object).collect()
}

/// The stored form of a chart, which lacks its subcharts.
pub fn stored(chart: &Chart) -> Value {
    let files = |folder: &str, is_below: bool| -> Value {
        let own = chart.files.iter().filter(|(path, _)| !path.starts_with("charts/") && path != "values.yaml");
        let all = own.filter(|(path, _)| path.starts_with(folder) == is_below);
        all.map(|(name, content)| json!({ "name": name, "data": STANDARD.encode(content) })).collect()
    };
    json!({
        "metadata": chart.metadata, "lock": null, "templates": files("templates/", true), "values": with_whole_numbers(&chart.values),
        "schema": null, "files": files("templates/", false),
    })
}

/// The storage of releases.
pub struct Store {
    pub client: Rc<Client>,
}

impl Store {
    /// # Errors
    /// The cluster cannot be reached.
    pub async fn open(cli: &Cli) -> Result<Self, Failure> {
        let unreachable = |failure: Failure| match failure {
            Failure::Url { .. } => failure.because("Kubernetes cluster unreachable: "),
            other => other,
        };
        let client = cli.client().await.map_err(unreachable)?;
        client.get("/version").await.map_err(unreachable)?;
        Ok(Self { client })
    }

    /// All revisions of the releases in a namespace, or in all namespaces if it is empty, sorted by name and revision.
    ///
    /// # Errors
    /// The server rejects the request.
    pub async fn list(&self, namespace: &str, selector: &str) -> Result<Vec<Release>, Failure> {
        let selector = if selector.is_empty() { "owner=helm".to_owned() } else { format!("owner=helm,{selector}") };
        let at = if namespace.is_empty() { "/api/v1/secrets".to_owned() } else { secrets(namespace) };
        let found = self.client.get(&format!("{at}?{}", query(&[("labelSelector", &selector)]))).await?;
        let mut all: Vec<Release> = found["items"].items().iter().filter_map(Release::of_secret).collect();
        all.sort_by(|one, other| {
            let key = |one: &Release| (one.name().to_owned(), one.namespace().to_owned(), one.revision());
            key(one).cmp(&key(other))
        });
        Ok(all)
    }

    /// All revisions of a release, the first one first.
    ///
    /// # Errors
    /// The release does not exist.
    pub async fn history(&self, namespace: &str, name: &str) -> Result<Vec<Release>, Failure> {
        let found = self.list(namespace, &format!("name={name}")).await?;
        if found.is_empty() { Err(Failure::plain("release: not found")) } else { Ok(found) }
    }

    /// A revision of a release, or the last one.
    ///
    /// # Errors
    /// The revision does not exist.
    pub async fn get(&self, namespace: &str, name: &str, revision: i64) -> Result<Release, Failure> {
        let all = self.history(namespace, name).await?;
        let found = match revision {
            0 => all.into_iter().next_back(),
            wanted => all.into_iter().find(|one| i64::try_from(one.revision()) == Ok(wanted)),
        };
        found.ok_or_else(|| Failure::plain("release: not found"))
    }

    /// # Errors
    /// The server rejects the request.
    pub async fn create(&self, release: &Release) -> Result<(), Failure> {
        self.client.send("POST", &secrets(release.namespace()), Body::Json(&release.secret())).await.map(|_| ())
    }

    /// # Errors
    /// The server rejects the request.
    pub async fn update(&self, release: &Release) -> Result<(), Failure> {
        let secret = release.secret();
        let name = secret["metadata"]["name"].text();
        let at = format!("{}/{name}", secrets(release.namespace()));
        self.client.send("PUT", &at, Body::Json(&secret)).await.map(|_| ())
    }

    /// # Errors
    /// The server rejects the request.
    pub async fn delete(&self, release: &Release) -> Result<(), Failure> {
        let at =
            format!("{}/sh.helm.release.v1.{}.v{}", secrets(release.namespace()), release.name(), release.revision());
        self.client.send("DELETE", &at, Body::None).await.map(|_| ())
    }
}

fn secrets(namespace: &str) -> String {
    format!("/api/v1/namespaces/{namespace}/secrets")
}
