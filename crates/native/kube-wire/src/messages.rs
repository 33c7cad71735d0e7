//! The Protobuf messages of the API, from the table that `examples/numbers.rs` generates. The first lines of
//! `numbers.txt` describe its format.

use std::collections::BTreeMap;
use std::sync::OnceLock;

const TABLE: &str = include_str!("numbers.txt");

/// When Go writes a field as JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Written {
    /// `omitempty`; a structure is never empty.
    UnlessEmpty,
    /// A pointer with `omitempty`.
    UnlessMissing,
    /// `omitzero`
    UnlessNull,
    Always,
    /// A pointer without `omitempty`.
    NullIfMissing,
}

/// The type of a field.
#[derive(Debug, PartialEq, Eq)]
pub enum Kind {
    Text,
    Int32,
    Int64,
    Double,
    Bool,
    Bytes,
    Time,
    MicroTime,
    Quantity,
    IntOrString,
    /// A message that wraps JSON text: `RawExtension`, `FieldsV1`.
    Json,
    List(Box<Kind>),
    Map(Box<Kind>),
    /// The message of this name: `core.v1.PodSpec`.
    Message(String),
}

/// A field of a message.
#[derive(Debug)]
pub struct Field {
    pub number: u64,
    /// Its name in JSON; empty if its fields are inlined.
    pub name: &'static str,
    pub written: Written,
    pub kind: Kind,
}

/// The name of the message of a built-in kind.
pub fn of_kind(api_version: &str, kind: &str) -> Option<&'static str> {
    // Each group has these options under its own name (`metav1.AddToGroupVersion`).
    let api_version = if kind == "DeleteOptions" { "meta.k8s.io/v1" } else { api_version };
    kinds().find(|(known, _)| *known == (api_version, kind)).map(|(_, message)| message)
}

/// Whether an API version has built-in kinds.
pub fn has_version(api_version: &str) -> bool {
    kinds().any(|((known, _), _)| known == api_version)
}

/// The API version and name of each kind, with its message.
fn kinds() -> impl Iterator<Item = ((&'static str, &'static str), &'static str)> {
    TABLE.lines().skip_while(|line| line.starts_with('#')).map_while(|line| {
        let (kind, message) = line.strip_prefix('/')?.rsplit_once(' ')?;
        Some((kind.split_once(' ')?, message))
    })
}

/// The fields of a message, in the order in which Go writes them.
pub fn fields(message: &str) -> &'static [Field] {
    all().get(message).map_or(&[], Vec::as_slice)
}

fn all() -> &'static BTreeMap<&'static str, Vec<Field>> {
    static MESSAGES: OnceLock<BTreeMap<&str, Vec<Field>>> = OnceLock::new();
    let message = |line: &'static str| {
        let mut words = line.split(' ');
        let name = words.next()?;
        let (package, _) = name.rsplit_once('.')?;
        Some((name, words.map(|word| Field::read(package, word)).collect::<Option<_>>()?))
    };
    MESSAGES.get_or_init(|| TABLE.lines().filter(|line| !line.starts_with(['#', '/'])).filter_map(message).collect())
}

impl Field {
    fn read(package: &str, word: &'static str) -> Option<Self> {
        let (number, rest) = word.split_at(word.find(|letter: char| !letter.is_ascii_digit())?);
        let (mark, rest) = rest.split_at_checked(1)?;
        let (name, kind) = rest.split_once(':')?;
        let written = match mark {
            "-" => Written::UnlessEmpty,
            "*" => Written::UnlessMissing,
            "_" => Written::UnlessNull,
            "!" => Written::Always,
            "?" => Written::NullIfMissing,
            _ => return None,
        };
        Some(Self { number: number.parse().ok()?, name, written, kind: Kind::read(package, kind) })
    }
}

impl Kind {
    fn read(package: &str, notation: &str) -> Self {
        match notation {
            "s" => Self::Text,
            "i" => Self::Int32,
            "l" => Self::Int64,
            "n" => Self::Double,
            "b" => Self::Bool,
            "y" => Self::Bytes,
            "t" => Self::Time,
            "u" => Self::MicroTime,
            "q" => Self::Quantity,
            "x" => Self::IntOrString,
            "r" => Self::Json,
            _ if notation.starts_with('[') => Self::List(Self::read(package, &notation[1..]).into()),
            _ if notation.starts_with('{') => Self::Map(Self::read(package, &notation[1..]).into()),
            _ if notation.contains('.') => Self::Message(notation.into()),
            _ => Self::Message(format!("{package}.{notation}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use kube_api::schema::types;

    use super::*;

    fn element(kind: &Kind) -> &Kind {
        if let Kind::List(inner) | Kind::Map(inner) = kind { element(inner) } else { kind }
    }

    /// The fields of a message in JSON.
    fn flat(message: &str) -> Vec<&'static Field> {
        let own = |field: &'static Field| match &field.kind {
            Kind::Message(inner) if field.name.is_empty() => flat(inner),
            _ => vec![field],
        };
        fields(message).iter().flat_map(own).collect()
    }

    #[test]
    fn every_line_is_understood_and_refers_to_known_messages() {
        assert_eq!(all().len(), TABLE.lines().filter(|line| !line.starts_with(['#', '/'])).count());
        for (name, fields) in all() {
            let numbers: BTreeSet<_> = fields.iter().map(|field| field.number).collect();
            assert_eq!(numbers.len(), fields.len(), "{name}");
            for field in fields {
                assert!(
                    !matches!(element(&field.kind), Kind::Message(inner) if !all().contains_key(&**inner)),
                    "{name}"
                );
            }
        }
    }

    #[test]
    fn the_table_has_the_kinds_and_fields_that_the_server_knows() {
        let mut open = Vec::new();
        for resource in kube_api::served("v1.999.0") {
            let message = of_kind(&resource.api_version(), &resource.kind).expect(&resource.kind);
            // The server has only the types of the second version.
            if resource.api_version() != "autoscaling/v1" {
                open.push((message, types().name_of(&resource.group, &resource.kind).expect(&resource.kind)));
            }
        }
        let mut seen = BTreeSet::new();
        while let Some((message, name)) = open.pop() {
            let Some(known) = types().get(name).filter(|_| seen.insert((message, name))) else { continue };
            let ours = flat(message);
            let is_carried = |name: &&str| !matches!(*name, "apiVersion" | "kind");
            assert_eq!(
                ours.iter().map(|field| field.name).filter(is_carried).collect::<BTreeSet<_>>(),
                known.fields.iter().map(|field| field.name()).filter(is_carried).collect(),
                "{message}: generate numbers.txt again"
            );
            for field in ours {
                if let (Kind::Message(inner), Some(theirs)) = (element(&field.kind), known.field(field.name)) {
                    open.push((inner, theirs.kind().trim_start_matches(['[', '{'])));
                }
            }
        }
        assert!(seen.len() > 400, "{}", seen.len());
    }

    /// A field, after the numbers that lead to it through inlined structures.
    fn find(message: &str, name: &str) -> Option<(String, &'static Field)> {
        fields(message).iter().find_map(|field| match &field.kind {
            Kind::Message(inner) if field.name.is_empty() => {
                find(inner, name).map(|(numbers, found)| (format!("{}.{numbers}", field.number), found))
            }
            _ => (field.name == name).then(|| (field.number.to_string(), field)),
        })
    }

    #[test]
    fn the_short_table_for_stored_objects_is_up_to_date() {
        let (mut open, mut lines) = (Vec::new(), BTreeMap::new());
        for resource in kube_api::served("v1.999.0") {
            let version = resource.api_version();
            if version != "autoscaling/v1" && !kube_api::stored::JSON_GROUPS.contains(&&*resource.group) {
                open.extend(of_kind(&version, &resource.kind).zip(types().name_of(&resource.group, &resource.kind)));
            }
        }
        while let Some((message, name)) = open.pop() {
            let Some(known) = types().get(name) else { continue };
            let mut words = vec![name.to_owned()];
            for field in &known.fields {
                let found = find(message, field.name());
                if let Some(Kind::Message(inner)) = found.as_ref().map(|(_, ours)| element(&ours.kind)) {
                    open.push((inner, field.kind().trim_start_matches(['[', '{'])));
                }
                words.push(found.map_or("-".into(), |(numbers, _)| numbers));
            }
            assert_eq!(*lines.entry(name).or_insert(words.join(" ")), words.join(" "), "{message}");
        }
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../shared/kube-api/src/protobuf/numbers.txt");
        let old = std::fs::read_to_string(path).unwrap();
        let legend = old.lines().take_while(|line| line.starts_with('#'));
        let new: String = legend.chain(lines.values().map(String::as_str)).flat_map(|line| [line, "\n"]).collect();
        if std::env::var_os("KUBARIUM_REWRITE").is_some() {
            return std::fs::write(path, new).unwrap();
        }
        assert!(old == new, "{path} is out of date; its first line says how to write it");
    }
}
