//! Writes to standard output, which may be a closed pipe or a full disk.

use std::io::{ErrorKind, Write};

/// Prints and flushes; `false` if the reader has closed the pipe, as `| head` does.
///
/// # Errors
/// If the text cannot be written.
pub fn print(text: &(impl AsRef<[u8]> + ?Sized)) -> Result<bool, String> {
    let mut out = std::io::stdout().lock();
    match out.write_all(text.as_ref()).and_then(|()| out.flush()) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
        Err(error) => Err(format!("cannot write to standard output: {error}")),
    }
}

/// Prints to standard error, and ignores errors.
pub fn complain(text: &(impl AsRef<[u8]> + ?Sized)) {
    // There is no other place to report an error.
    let _ = std::io::stderr().lock().write_all(text.as_ref());
}
