//! The encodings that Go's readers of YAML and of env files refuse.

/// Whether a file begins with the byte order mark of UTF-16.
pub fn is_utf_16(bytes: &[u8]) -> bool {
    matches!(bytes, [0xff, 0xfe, ..] | [0xfe, 0xff, ..])
}

/// The text of a YAML file for Helm and kustomize. Only kubectl's own reader replaces invalid bytes.
///
/// # Errors
/// The message of go-yaml (`readerc.go`), if the file is neither UTF-8 nor UTF-16 with a byte order mark.
pub fn yaml_text(bytes: &[u8]) -> Result<String, String> {
    match str::from_utf8(bytes) {
        Err(wrong) if !is_utf_16(bytes) => {
            let why = match (bytes[wrong.valid_up_to()], wrong.error_len()) {
                (0x80..0xc0 | 0xf8.., _) => "invalid leading UTF-8 octet",
                (_, None) => "incomplete UTF-8 octet sequence",
                _ => "invalid trailing UTF-8 octet",
            };
            Err(format!("yaml: {why}"))
        }
        _ => Ok(yaml::text(bytes)),
    }
}

/// A line of an env file that is not UTF-8.
pub struct InvalidLine {
    pub number: usize,
    pub text: String,
    /// Its bytes, as Go prints them.
    pub bytes: String,
}

/// The lines of an env file, without comments and empty ones.
pub fn env_lines(content: &[u8]) -> Result<Vec<&str>, InvalidLine> {
    let content = content.strip_prefix("\u{feff}".as_bytes()).unwrap_or(content);
    let mut lines = Vec::new();
    for (at, line) in content.split(|byte| *byte == b'\n').enumerate() {
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        let text = str::from_utf8(line).map_err(|_| InvalidLine {
            number: at + 1,
            text: String::from_utf8_lossy(line).into_owned(),
            bytes: format!("{line:?}").replace(',', ""),
        })?;
        lines.extend(Some(text.trim_start()).filter(|text| !text.is_empty() && !text.starts_with('#')));
    }
    Ok(lines)
}
