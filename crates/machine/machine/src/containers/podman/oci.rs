//! The OCI image layout (`opencontainers/image-spec`, `image-layout.md`), converted from and to the files of
//! `docker save`.

use super::image::digest;
use json::{Value, json};
use tar::{Entry, PLAIN};

const NAME: &str = "org.opencontainers.image.ref.name";

fn content<'a>(entries: &'a [Entry], name: &str) -> Option<&'a [u8]> {
    entries.iter().find(|entry| entry.name == name).map(|entry| entry.content.as_slice())
}

fn document(entries: &[Entry], name: &str) -> Option<Value> {
    json::from_slice(content(entries, name)?).ok()
}

/// The files of the layout with the first image of an archive.
pub(super) fn layout(saved: &[Entry]) -> Vec<Entry> {
    let manifests = document(saved, "manifest.json").unwrap_or_default();
    let (image, mut entries) = (&manifests[0], Vec::new());
    let mut blob = |kind: &str, id: Option<&str>, bytes: &[u8]| {
        let id = id.map_or_else(|| digest(&[bytes]), str::to_owned);
        entries.push(Entry::new(format!("blobs/sha256/{id}"), PLAIN, bytes.to_vec()));
        json!({ "mediaType": format!("application/vnd.oci.image.{kind}"), "digest": format!("sha256:{id}"), "size": bytes.len() })
    };
    let file = |name: &Value| name.as_str().and_then(|name| content(saved, name)).unwrap_or_default();
    // The digest of the configuration is the image's ID.
    let id = image["Config"].as_str().and_then(|name| name.strip_suffix(".json"));
    let config = blob("config.v1+json", id, file(&image["Config"]));
    let layer = blob("layer.v1.tar", None, file(&image["Layers"][0]));
    let manifest = json!({ "schemaVersion": 2, "config": config, "layers": [layer] });
    let mut manifest = blob("manifest.v1+json", None, manifest.to_string().as_bytes());
    if let Some(name) = image["RepoTags"][0].as_str() {
        manifest["annotations"][NAME] = name.into();
    }
    let index = json!({ "schemaVersion": 2, "manifests": [manifest] });
    entries.push(Entry::new("index.json", PLAIN, index.to_string().into_bytes()));
    entries.push(Entry::new("oci-layout", PLAIN, br#"{"imageLayoutVersion":"1.0.0"}"#.to_vec()));
    entries
}

/// The files of `docker save` for a layout; `None` if the files are not a layout.
pub(super) fn read(entries: &[Entry]) -> Option<Vec<Entry>> {
    let id = |descriptor: &Value| Some(descriptor["digest"].as_str()?.strip_prefix("sha256:")?.to_owned());
    let blob = |descriptor: &Value| content(entries, &format!("blobs/sha256/{}", id(descriptor)?));
    let index = document(entries, "index.json")?;
    let first = &index["manifests"][0];
    let manifest: Value = json::from_slice(blob(first)?).ok()?;
    let config = format!("{}.json", id(&manifest["config"])?);
    let list = json!([{ "Config": config, "RepoTags": [first["annotations"][NAME]], "Layers": ["layer.tar"] }]);
    Some(vec![
        Entry::new(config, PLAIN, blob(&manifest["config"])?.to_vec()),
        Entry::new("layer.tar", PLAIN, blob(&manifest["layers"][0])?.to_vec()),
        Entry::new("manifest.json", PLAIN, list.to_string().into_bytes()),
    ])
}
