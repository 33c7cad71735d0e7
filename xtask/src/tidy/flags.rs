//! A program reads every flag that it declares, unless the declaration says that it does not.

use crate::sh;

/// The crates that read the flags of other crates as well.
const SHARED: [&str; 2] = ["cmd-kubectl", "kube-client"];

pub fn read() -> Result<Vec<String>, String> {
    let mut crates: Vec<(String, String)> = Vec::new();
    for file in super::sources(&["rs"])? {
        let path = file.strip_prefix(sh::root()).unwrap_or(&file).to_string_lossy().replace('\\', "/");
        let Some(name) = path.strip_prefix("crates/").and_then(|rest| rest.split('/').next()) else { continue };
        if path.ends_with("tests.rs") || path.contains("/tests/") {
            continue;
        }
        let text = std::fs::read_to_string(&file).map_err(|error| format!("{path}: {error}"))?;
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        match crates.iter_mut().find(|(known, _)| known == name) {
            Some((_, all)) => all.push_str(code),
            None => crates.push((name.to_owned(), code.to_owned())),
        }
    }
    let offences = crates.iter().flat_map(|(name, code)| {
        let shared = crates.iter().filter(|(other, _)| other != name && SHARED.contains(&other.as_str()));
        let readers: String = shared.map(|(_, code)| code.as_str()).collect();
        let advice = "read it, or mark it as `unsupported` or `inert`";
        unread(code, &readers)
            .into_iter()
            .map(move |flag| format!("crates/{name}: nothing reads the flag {flag}; {advice}"))
    });
    Ok(offences.collect())
}

/// The names of the cobra flags in some code, and whether each one has a mark.
fn declared(code: &str) -> Vec<(&str, bool)> {
    let declaration = |text| -> Option<(&str, bool)> {
        let (_, arguments) = str::split_once(text, '(')?;
        let (name, rest) = arguments.trim_start().strip_prefix('"')?.split_once('"')?;
        let own = rest.split(";\n").next()?;
        Some((name, own.contains(".unsupported()") || own.contains(".inert()")))
    };
    code.split("Flag::").skip(1).filter_map(declaration).collect()
}

/// The flags without a mark whose names occur only in declarations.
fn unread<'a>(code: &'a str, readers: &str) -> Vec<&'a str> {
    let (own, others) = (declared(code), declared(readers));
    let is_read = |name: &str| {
        let quoted = format!("\"{name}\"");
        let declarations = own.iter().chain(&others).filter(|(known, _)| *known == name).count();
        code.matches(&quoted).count() + readers.matches(&quoted).count() > declarations
    };
    own.iter().filter(|(name, is_marked)| !is_marked && !is_read(name)).map(|(name, _)| *name).collect()
}

#[cfg(test)]
mod tests {
    use super::unread;

    #[test]
    fn a_flag_is_read_or_marked() {
        let code =
            r#"[Flag::text("a", ""), Flag::text("b", "").unsupported(), Flag::switch("c", "")]; flags.text("a")"#;
        assert_eq!(unread(code, ""), ["c"]);
        assert_eq!(unread(code, r#"flags.bool("c")"#), [""; 0]);
    }
}
