//! The output formats: `-w simple`, `fields`, `json`, `protobuf` or `table`.
//!
//! This module only creates the output, and the subcommand writes it. A response implements [`Printable`] for the
//! formats it has; as in the original, the others are "not supported as output format".

mod auth;
mod endpoint;
mod json;
mod json_messages;
mod kv;
mod lease;
mod member;
mod table;
#[cfg(test)]
mod tests;
mod watch;

use etcd::rpc::ResponseHeader;
use program::{Feature, Series};
use protowire::ToWire;

use crate::invocation::{Exit, code};

pub use auth::{RoleShown, UserShown};
pub use endpoint::{EndpointHash, EndpointHealth, EndpointStatus};
pub use json::{Object, array, quote as json_quote};
pub use json_messages::ToJson;
pub use lease::{Granted, KeptAlive, LeaseList, LeaseRevoked, TimeToLive, lease_id};
pub use table::Table;
pub use watch::WatchShown;

/// The format from `--write-out`, with its options.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    Simple(Style),
    Fields(Style),
    Json(Style),
    Protobuf,
    Table(Style),
}

/// Options of an output format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Style {
    /// `--hex`: prints keys and values as `\x..` in the simple format, and IDs in hexadecimal in the others.
    pub hex: bool,
    /// `--print-value-only`.
    pub value_only: bool,
    /// The release of the program.
    pub series: Series,
}

/// The values of `--write-out`.
pub const FORMATS: [&str; 5] = ["fields", "json", "protobuf", "simple", "table"];

impl Format {
    pub fn new(name: &str, style: Style) -> Option<Self> {
        match name {
            "simple" => Some(Self::Simple(style)),
            "fields" => Some(Self::Fields(style)),
            "json" => Some(Self::Json(style)),
            "protobuf" => Some(Self::Protobuf),
            "table" => Some(Self::Table(style)),
            _ => None,
        }
    }

    pub fn is_simple(self) -> bool {
        matches!(self, Self::Simple(_))
    }

    fn name(self) -> &'static str {
        match self {
            Self::Simple(_) => "simple",
            Self::Fields(_) => "fields",
            Self::Json(_) => "json",
            Self::Protobuf => "protobuf",
            Self::Table(_) => "table",
        }
    }
}

/// A response that can be printed. Methods return `None` if the original has no such output.
pub trait Printable {
    fn simple(&self, style: Style, out: &mut Vec<u8>);

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        let _ = (style, out);
        None
    }

    fn json(&self, style: Style) -> Option<String>;

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>>;

    fn table(&self, _: Style) -> Option<Table> {
        None
    }
}

/// Formats a response.
pub fn render(format: Format, answer: &impl Printable) -> Result<Vec<u8>, Exit> {
    let mut out = Vec::new();
    let supported = match format {
        Format::Simple(style) => {
            answer.simple(style, &mut out);
            Some(())
        }
        Format::Fields(style) => answer.fields(style, &mut out),
        Format::Json(style) => answer.json(style).map(|text| line(&mut out, text)),
        Format::Protobuf => match answer.protobuf() {
            Some(bytes) => {
                out = bytes?;
                Some(())
            }
            None => None,
        },
        Format::Table(style) => answer.table(style).map(|table| {
            let text = if style.has(Feature::BoxTables) { table.render_boxed() } else { table.render() };
            out.extend_from_slice(text.as_bytes());
        }),
    };
    match supported {
        Some(()) => Ok(out),
        None => Err(Exit::new(code::BAD_FEATURE, format!("{} not supported as output format", format.name()))),
    }
}

/// Appends a line.
fn line(out: &mut Vec<u8>, text: impl AsRef<[u8]>) {
    out.extend_from_slice(text.as_ref());
    out.push(b'\n');
}

impl Style {
    /// Whether the release of the program has a feature.
    fn has(self, feature: Feature) -> bool {
        self.series.has(feature)
    }

    /// A message as JSON.
    fn json(self, message: &impl ToJson) -> String {
        let hex = (self.hex && self.has(Feature::HexMembers)).then(|| message.hex_object()).flatten();
        hex.unwrap_or_else(|| message.object()).finish()
    }

    /// Whether the fields format prints IDs in hexadecimal, which is supported since 3.6.
    fn has_hex_ids(self) -> bool {
        self.hex && self.has(Feature::HexFields)
    }

    /// The ID of a member or a cluster in the fields format.
    fn id(self, id: u64) -> String {
        if self.has_hex_ids() { format!("{id:x}") } else { id.to_string() }
    }

    /// The ID of a lease in the fields format.
    fn lease(self, id: i64) -> String {
        if self.has_hex_ids() { lease::lease_id(id) } else { id.to_string() }
    }
}

/// Prints a header in the fields format. Since 3.6, the revision is omitted if the response has none.
fn header_fields(style: Style, header: &ResponseHeader, out: &mut Vec<u8>) {
    line(out, format!("\"ClusterID\" : {}", style.id(header.cluster_id)));
    line(out, format!("\"MemberID\" : {}", style.id(header.member_id)));
    if !style.has(Feature::HexFields) || header.revision > 0 {
        line(out, format!("\"Revision\" : {}", header.revision));
    }
    line(out, format!("\"RaftTerm\" : {}", header.raft_term));
}

/// A response that only confirms an operation: a sentence for people, the header for programs.
pub struct Done<R> {
    pub sentence: String,
    pub response: R,
    /// The header, if the fields format prints it.
    pub fields: Option<ResponseHeader>,
}

impl<R: ToJson + ToWire> Printable for Done<R> {
    fn simple(&self, _: Style, out: &mut Vec<u8>) {
        line(out, &self.sentence);
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, self.fields.as_ref()?, out);
        Some(())
    }

    fn json(&self, style: Style) -> Option<String> {
        Some(style.json(&self.response))
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        Some(Ok(self.response.encode()))
    }
}

/// The two formats that only depend on the message.
macro_rules! message_formats {
    () => {
        fn json(&self, style: Style) -> Option<String> {
            Some(style.json(self))
        }

        fn protobuf(&self) -> Option<Result<Vec<u8>, crate::invocation::Exit>> {
            Some(Ok(protowire::ToWire::encode(self)))
        }
    };
}
use message_formats;
