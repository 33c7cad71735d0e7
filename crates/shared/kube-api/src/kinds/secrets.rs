//! Secrets.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    defaults: |value| set(value, "type", || "Opaque".into()),
    prepare_create: encode_strings,
    prepare_update: |_, new, _| encode_strings(new),
    check: secret,
    check_change,
    columns: &[NAME, shown("Type", text!("/type")), shown("Data", secret_size), AGE],
    ..PLAIN
};

/// Moves `stringData` to `data`, encoded in base64.
fn encode_strings(value: &mut Value) {
    use base64::Engine;
    let Some(strings) = value.as_object_mut().and_then(|fields| fields.remove("stringData")) else { return };
    for (name, text) in strings.as_object().into_iter().flatten() {
        let encoded = base64::engine::general_purpose::STANDARD.encode(text.text());
        value["data"][name] = encoded.into();
    }
}

fn secret(value: &Value, faults: &mut Faults) {
    names::keys(&value["data"], "data", faults);
    super::configmaps::check_size(super::configmaps::decoded_size(&value["data"]), "data", faults);
    let needs: &[&str] = match value["type"].text() {
        "kubernetes.io/tls" => &["tls.crt", "tls.key"],
        "kubernetes.io/dockerconfigjson" => &[".dockerconfigjson"],
        "kubernetes.io/dockercfg" => &[".dockercfg"],
        "kubernetes.io/basic-auth" if value["data"]["username"].is_null() && value["data"]["password"].is_null() => {
            &["username", "password"]
        }
        "kubernetes.io/ssh-auth" => &["ssh-privatekey"],
        "kubernetes.io/service-account-token" => {
            let account = "kubernetes.io/service-account.name";
            if value["metadata"]["annotations"][account].text().is_empty() {
                faults.required(&format!("metadata.annotations[{account}]"), "");
            }
            &[]
        }
        _ => &[],
    };
    for key in needs {
        match value["data"].get(*key) {
            None => faults.required(&format!("data[{key}]"), ""),
            Some(text) if key.starts_with(".docker") => {
                if let Some(why) = not_json(text) {
                    faults.invalid(&format!("data[{key}]"), json!("<secret contents redacted>"), &why);
                }
            }
            Some(_) => {}
        }
    }
}

/// Why encoded data is not JSON, in Go's words.
fn not_json(encoded: &Value) -> Option<String> {
    use base64::Engine;
    let text = base64::engine::general_purpose::STANDARD.decode(encoded.as_str()?).ok()?;
    let error = match json::from_slice(&text) {
        Ok(Value::Object(_) | Value::Null) => return None,
        Ok(other) => {
            let kind = crate::json_words::kind_of(&other);
            return Some(format!("json: cannot unmarshal {kind} into Go value of type map[string]interface {{}}"));
        }
        Err(error) => error,
    };
    Some(crate::json_words::syntax_error(&text, &error.to_string()))
}

fn check_change(subresource: &str, new: &Value, old: &Object, faults: &mut Faults) {
    super::configmaps::check_change(subresource, new, old, faults);
    if new["type"] != old["type"] {
        faults.invalid("type", new["type"].clone(), IMMUTABLE);
    }
}

fn secret_size(object: &Object, _: i64) -> Value {
    object.map("/data").map_or(0, json::Map::len).into()
}
