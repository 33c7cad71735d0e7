//! Finds private keys in a text.

use base64::{Engine, engine::general_purpose::STANDARD};

/// `-----BEGIN` in base64, as a Secret or a kubeconfig has it.
const ENCODED_PEM: &str = "LS0tLS1CRUdJTi";
/// The ends of the lines between which PEM, OpenSSH and OpenPGP have a private key.
const ARMORS: [&str; 2] = ["PRIVATE KEY-----", "PRIVATE KEY BLOCK-----"];
const PUTTY: &str = "PuTTY-User-Key-File";
const AGE: &str = "AGE-SECRET-KEY-";
/// The characters of an age key after its prefix, and of the shortest other key, which is one of Ed25519.
const AGE_LENGTH: usize = 59;
const LENGTH_MIN: usize = 64;
/// The most bytes in which a key is looked for after its beginning.
const LENGTH_MAX: usize = 16 << 10;

/// Whether a text has the beginning of a private key.
pub(crate) fn has_any(text: &str) -> bool {
    let is_encoded_key = |(at, _): (usize, &str)| {
        let beginning = text.get(at..at + 40).and_then(|encoded| STANDARD.decode(encoded).ok());
        beginning.is_some_and(|bytes| String::from_utf8_lossy(&bytes).contains("PRIVATE"))
    };
    ARMORS.iter().chain(&[PUTTY, AGE]).any(|mark| text.contains(mark))
        || text.match_indices(ENCODED_PEM).any(is_encoded_key)
}

/// The lines, from 1, in which the complete private keys of a text begin. Notes often quote a shortened one.
pub(crate) fn complete_ones(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    let mut find = |mark: &str, is_key: &dyn Fn(&str) -> bool| {
        for (at, _) in text.match_indices(mark) {
            if is_key(&text[at..text.floor_char_boundary(at + LENGTH_MAX)]) {
                starts.push(at);
            }
        }
    };
    find("-----BEGIN ", &is_armored_key);
    find(ENCODED_PEM, &|rest| {
        let text = decoded(rest);
        text.match_indices("-----BEGIN ").any(|(at, _)| is_armored_key(&text[at..]))
    });
    find(PUTTY, &|rest| rest.contains("Private-MAC:") && !rest.contains("..."));
    find(AGE, &|rest| rest[AGE.len()..].chars().take_while(char::is_ascii_alphanumeric).count() == AGE_LENGTH);

    starts.sort_unstable();
    let line_ends: Vec<usize> = text.match_indices('\n').map(|(at, _)| at).collect();
    starts.into_iter().map(|start| 1 + line_ends.partition_point(|end| *end < start)).collect()
}

fn is_base64(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "+/=".contains(letter)
}

/// The text in the base64 with which a text begins, which may be wrapped.
fn decoded(text: &str) -> String {
    let letters = text.chars().filter(|letter| !letter.is_whitespace());
    let encoded: String = letters.take_while(|letter| is_base64(*letter) && *letter != '=').collect();
    let bytes = STANDARD.decode(&encoded[..encoded.len() / 4 * 4]).expect("these are whole groups of base64");
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Whether a text begins with a private key between its two marks, of which nothing is left out.
fn is_armored_key(text: &str) -> bool {
    let mut parts = text.split("-----").skip(1);
    let (Some(label), Some(body), Some(end)) = (parts.next(), parts.next(), parts.next()) else { return false };
    if !label.contains("PRIVATE KEY") || !end.starts_with("END") {
        return false;
    }

    // It may stand in a quote or a string, and an encrypted key begins with headers.
    let body = body.replace("\\n", "\n").replace("\\r", "").replace("<br>", "\n");
    let lines = body.lines().filter(|line| !line.contains(':'));
    let encoded: String = lines.map(|line| line.replace([' ', '\t', '>', '"', '\'', '`', '#', '\\'], "")).collect();
    if encoded.len() < LENGTH_MIN || !encoded.chars().all(is_base64) {
        return false;
    }

    // A longer key in DER begins with its length.
    match STANDARD.decode(&encoded[..8]).as_deref() {
        Ok([0x30, 0x82, high, low, ..]) => encoded.len() * 3 / 4 >= usize::from(u16::from_be_bytes([*high, *low])),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A key of a length that DER would declare as 300 bytes, with this many bytes.
    fn key(bytes: usize) -> String {
        let body = STANDARD.encode([vec![0x30, 0x82, 1, 44], vec![7; bytes]].concat());
        format!("-----BEGIN RSA PRIVATE KEY-----\n{}\n{}\n-----END RSA PRIVATE KEY-----\n", &body[..64], &body[64..])
    }

    #[test]
    fn a_complete_key_is_found_however_a_note_quotes_it() {
        let key = key(300);
        for quoted in [
            key.clone(),
            key.replace('\n', "\n>     "),
            format!("{{\"private_key\": \"{}\"}}", key.replace('\n', "\\n")),
            format!("client-key-data: {}\nkind: Config", STANDARD.encode(&key)),
            format!("{AGE}{}", "Q".repeat(AGE_LENGTH)),
        ] {
            assert_eq!(complete_ones(&format!("a\n\n{quoted}")), [3], "{quoted}");
        }
    }

    #[test]
    fn a_shortened_key_and_a_certificate_are_not() {
        for text in [
            key(100),
            key(300).replacen("BwcH", "...", 1),
            key(300).replace("RSA PRIVATE KEY", "CERTIFICATE"),
            format!("{}...", &STANDARD.encode(key(300))[..200]),
            "It begins with -----BEGIN PRIVATE KEY----- and ends with -----END PRIVATE KEY-----.".to_owned(),
        ] {
            assert_eq!(complete_ones(&text), [0; 0], "{text}");
        }
    }
}
