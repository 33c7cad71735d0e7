//! Writes a `view!` for each type in the tables of `kube-api`, and `kinds!` for those that are whole objects.

// A build dependency on `kube-api` would compile that crate and all that it uses a second time.
#[expect(dead_code, reason = "views do not need to know how fields are merged")]
#[path = "../kube-api/src/schema/notation.rs"]
mod notation;

use std::path::Path;

use notation::{Field, Type, Types};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let types = Types::read(include_str!("../kube-api/src/facts.txt"));
    let types = types.with_go(include_str!("../kube-api/src/schema/go.txt"));
    let (mut views, mut kinds) = (String::new(), String::new());
    for (name, known) in types.iter() {
        let view = type_name(name);
        let fields: String = known.fields.iter().map(|field| method(&types, field)).collect();
        views += &format!("view! {{ {view} {name:?}\n{fields}}}\n");
        if is_kind(known) {
            // The group is only needed to tell two kinds apart.
            let kind = name.rsplit('.').next().filter(|kind| !types.get(kind).is_some_and(is_kind));
            kinds += &format!("    as_{} {view},\n", snake_case(kind.unwrap_or(&view)));
        }
    }
    let out = std::env::var_os("OUT_DIR").expect("OUT_DIR, which Cargo sets");
    let code = format!("{views}kinds! {{\n{kinds}}}\n");
    std::fs::write(Path::new(&out).join("views.rs"), code).expect("a file in OUT_DIR");
}

fn is_kind(known: &Type) -> bool {
    known.field("kind").is_some() && known.field("metadata").is_some()
}

fn method(types: &Types, field: &Field) -> String {
    let kind = rust_type(types, field.kind());
    let is_optional = field.is_pointer() && matches!(&*kind, "&'a str" | "i64" | "f64" | "bool");
    let kind = if is_optional { format!("Option<{kind}>") } else { kind };
    format!("    r#{} {:?} {kind},\n", snake_case(field.name()), field.name())
}

fn rust_type(types: &Types, kind: &str) -> String {
    match kind.split_at(1) {
        ("[", items) => format!("List<'a, {}>", rust_type(types, items)),
        ("{", values) => format!("Entries<'a, {}>", rust_type(types, values)),
        ("s" | "t" | "y", "") => "&'a str".into(),
        ("i" | "l", "") => "i64".into(),
        ("n", "") => "f64".into(),
        ("b", "") => "bool".into(),
        _ if types.get(kind).is_some() => format!("{}<'a>", type_name(kind)),
        _ => "&'a Value".into(),
    }
}

/// `rbac.Subject` becomes `RbacSubject`.
fn type_name(name: &str) -> String {
    name[..1].to_uppercase() + &name[1..].replace('.', "")
}

/// `podCIDRs` becomes `pod_cidrs`, and `CSIDriver` becomes `csi_driver`.
fn snake_case(name: &str) -> String {
    let name = name.trim_start_matches('$').replace('-', "_");
    let mut snake = String::new();
    for (at, letter) in name.char_indices() {
        let (before, after) = (&name[..at], &name[at + 1..]);
        let continues_acronym =
            before.ends_with(char::is_uppercase) && (after == "s" || !after.starts_with(char::is_lowercase));
        if at > 0 && letter.is_uppercase() && !continues_acronym {
            snake.push('_');
        }
        snake.push(letter.to_ascii_lowercase());
    }
    snake
}
