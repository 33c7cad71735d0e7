//! Code that may have to be loaded before it can run.

/// Code that may have to be loaded first, such as a table of tools. [`Process::load`](crate::Process::load) waits
/// for it. The owner of the machine decides how it is loaded.
///
/// Refer to such code only through its `Lazy`. Any other reference makes the linker keep the code with the caller.
pub struct Lazy<T>(fn() -> Option<T>);

impl<T> Lazy<T> {
    /// `get` returns the code if it is loaded, and otherwise starts to load it.
    pub const fn new(get: fn() -> Option<T>) -> Self {
        Self(get)
    }

    /// The code, if it is loaded. Otherwise, this starts to load it.
    pub fn get(self) -> Option<T> {
        self.0()
    }
}

impl<T> Clone for Lazy<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Lazy<T> {}
