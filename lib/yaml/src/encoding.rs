//! The encodings of files, which a byte order mark tells apart (`go.yaml.in/yaml/v2`, `readerc.go`).

/// The text in a file: UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it.
pub fn text(bytes: &[u8]) -> String {
    let (unit, rest): (fn([u8; 2]) -> u16, _) = match bytes {
        [0xff, 0xfe, rest @ ..] => (u16::from_le_bytes, rest),
        [0xfe, 0xff, rest @ ..] => (u16::from_be_bytes, rest),
        _ => return String::from_utf8_lossy(bytes).into_owned(),
    };
    let units = rest.as_chunks::<2>().0.iter().map(|pair| unit(*pair));
    char::decode_utf16(units).map(|decoded| decoded.unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_byte_order_mark_selects_utf_16() {
        assert_eq!([&b"\xff\xfea\0:\0"[..], b"\xfe\xff\0a\0:", b"a:"].map(super::text), ["a:"; 3]);
    }
}
