//! Catches a panic with its message and place, so that it can be shown after the output that came before it.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::cell::RefCell;
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::sync::Once;

thread_local! {
    /// What has panicked on this thread, while [`catch`] runs.
    static CAUGHT: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Runs a function without printing its panic.
///
/// # Errors
/// Lines with the place and the message of the panic, and with the stack if `RUST_BACKTRACE` is set.
pub fn catch<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let usual = panic::take_hook();
        panic::set_hook(Box::new(move |panic| {
            CAUGHT.with_borrow_mut(|caught| match caught {
                Some(lines) => lines.push_str(&describe(panic)),
                None => usual(panic),
            });
        }));
    });

    CAUGHT.set(Some(String::new()));
    let outcome = panic::catch_unwind(AssertUnwindSafe(work));
    let lines = CAUGHT.take().unwrap_or_default();
    outcome.map_err(|_| lines)
}

fn describe(panic: &PanicHookInfo) -> String {
    let place = panic.location().map_or_else(|| "an unknown place".to_owned(), ToString::to_string);
    let message = panic.payload_as_str().unwrap_or("(no message)");
    let mut lines = format!("The simulator panicked at {place}:\n{message}\n");

    let stack = Backtrace::capture();
    if stack.status() == BacktraceStatus::Captured {
        lines.push_str(&stack.to_string());
    }
    lines
}
