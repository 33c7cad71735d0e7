//! Finds a session in what the site gives out: a session's file, a link, the text of a report, or an export.

use std::fs::File;
use std::io::{Read, stdin};

use page::session::{self, LINK, NO_SESSION};
use page::store::backup;
use protocol::Session;

/// An export also has the disks of its clusters, so it can be much larger than a session.
const BYTES_MAX: u64 = 512 << 20;

/// Reads the session that an operand names: a file, `-` for standard input, or a link. `cluster` chooses among those
/// of an export, and counts from 1.
pub fn read(operand: &str, cluster: Option<u64>) -> Result<Session, String> {
    if operand.starts_with("http://") || operand.starts_with("https://") {
        let found = in_link(operand).ok_or("this link has no session, which would follow `#s=`")?;
        return found.map_err(|reason| format!("the session in this link cannot be opened: {reason}"));
    }

    let name = if operand == "-" { "standard input" } else { operand };
    let text = text_of(operand).map_err(|reason| format!("{name}: {reason}"))?;
    in_text(&text, cluster).map_err(|reason| format!("{name}: {reason}"))
}

fn text_of(operand: &str) -> std::io::Result<String> {
    let source: Box<dyn Read> = if operand == "-" { Box::new(stdin()) } else { Box::new(File::open(operand)?) };
    let mut bytes = Vec::new();
    if source.take(BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > BYTES_MAX {
        return Err(std::io::Error::other(format!("it is larger than {} MiB", BYTES_MAX >> 20)));
    }

    if bytes.starts_with(&backup::GZIP_MAGIC) {
        let advice = "it is damaged, or expands to more than 64 MiB: unpack it with gunzip first";
        bytes = shell::gunzip(&bytes).ok_or_else(|| std::io::Error::other(advice))?;
    }

    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

fn in_text(text: &str, cluster: Option<u64>) -> Result<Session, String> {
    let text = text.trim_start_matches('\u{feff}').trim();
    if text.starts_with(backup::HEAD) {
        return in_export(text, cluster);
    }
    if cluster.is_some() {
        return Err(format!("--cluster only applies to an export, such as {}", backup::COMPRESSED_FILE));
    }
    if text.is_empty() {
        return Err("it is empty".to_owned());
    }

    in_link(text).unwrap_or_else(|| session::from_text(text)).map_err(|reason| match reason.as_str() {
        NO_SESSION => "it has no session. A report only has one if its writer has added the link; otherwise, ask for \
                       the file from Share."
            .to_owned(),
        _ => format!("its session cannot be opened: {reason}"),
    })
}

/// The session of the last link in a text, because a report has its own after the writer's words. `None` without one.
fn in_link(text: &str) -> Option<Result<Session, String>> {
    // A foreign lab comes first in the fragment, and the session after `&`.
    let is_in_fragment = |before: &str| {
        let address = before.rsplit(char::is_whitespace).next().unwrap_or_default();
        address.ends_with('#') || address.ends_with('&') && address.contains('#')
    };

    let (start, _) = text.rmatch_indices(LINK).find(|(start, _)| is_in_fragment(&text[..*start]))?;
    Some(session::from_link(&text[start + LINK.len()..]))
}

fn in_export(text: &str, cluster: Option<u64>) -> Result<Session, String> {
    let mut drafts: Vec<_> = text.lines().filter_map(backup::session_in).collect();
    let chosen = match cluster {
        _ if drafts.is_empty() => return Err("this export has no cluster".to_owned()),
        None if drafts.len() == 1 => Some(0),
        None => None,
        Some(number) => usize::try_from(number).ok().and_then(|number| number.checked_sub(1)),
    };

    let Some(index) = chosen.filter(|index| *index < drafts.len()) else {
        let names = (1..).zip(&drafts).map(|(number, draft)| format!("\n  {number}  {:?}", draft.entry.name));
        return Err(format!("choose a cluster of this export with --cluster N:{}", names.collect::<String>()));
    };

    let text = drafts.swap_remove(index).to_text();
    session::from_text(&text).map_err(|reason| format!("the session of that cluster cannot be opened: {reason}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::{Engine, engine::general_purpose::STANDARD};
    use page::report::Report;
    use page::store::{Entry, Origin};
    use protocol::Setup;

    fn fresh(seed: u64) -> Session {
        Session::fresh(seed, Setup::default())
    }

    fn link(seed: u64) -> String {
        format!("https://example.org/etcd?a=1#{}", session::to_link(&fresh(seed)).unwrap())
    }

    #[test]
    fn a_session_is_found_in_its_file_its_link_and_a_report() {
        let description = format!("Unlike {}, it crashes with --limits=1.", link(1));
        let report = Report { description, session_link: Some(link(7)), ..Report::default() };
        let of_foreign_lab = link(7).replace("#s=", "#lab=abc&s=");

        for text in [
            session::to_text(&fresh(7)),
            format!("\u{feff}{}\r\n", session::to_text(&fresh(7))),
            link(7),
            format!("See [this]({}), or https://example.org/?q=1&s=2.", link(7)),
            of_foreign_lab,
            report.text(),
        ] {
            assert_eq!(in_text(&text, None), Ok(fresh(7)), "{text}");
        }
        assert_eq!(read(&link(7), None), Ok(fresh(7)));
    }

    #[test]
    fn an_export_with_several_clusters_asks_for_one() {
        let line = |seed: u64, name: &str| {
            let entry = session::encode(&Entry::new(name.to_owned(), name.to_owned(), Origin::Opened));
            format!("session {} {}\n", STANDARD.encode(entry), session::to_text(&fresh(seed)))
        };
        let one = format!("{}\nvalue key AAAA\n{}", backup::HEAD, line(1, "First"));
        let two = format!("{one}{}", line(2, "Second"));

        assert_eq!(in_text(&one, None), Ok(fresh(1)));
        assert_eq!(in_text(&two, Some(2)), Ok(fresh(2)));
        for cluster in [None, Some(0), Some(3)] {
            assert!(in_text(&two, cluster).unwrap_err().ends_with("--cluster N:\n  1  \"First\"\n  2  \"Second\""));
        }
    }

    #[test]
    fn other_texts_are_refused_with_a_reason() {
        let link = link(7);
        for (text, cluster, expected) in [
            (" \n", None, "it is empty"),
            ("kubectl get pods", None, "it has no session"),
            (&Report::default().text(), None, "has added the link"),
            (&link[..link.len() - 4], None, "cut short"),
            (backup::HEAD, None, "has no cluster"),
            (&link, Some(1), "only applies to an export"),
        ] {
            let error = in_text(text, cluster).unwrap_err();
            assert!(error.contains(expected), "{text}: {error}");
        }
    }
}
