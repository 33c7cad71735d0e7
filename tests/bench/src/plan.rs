//! The measurements and their order, which are the same for every arm.

/// The size of a value in bytes.
pub const VALUE: usize = 256;
/// The number of keys in a range.
const RANGE: u64 = 10_000;
/// The number of watchers of one key.
const WATCHERS: u64 = 1_000;

/// A target for the loads: the simulated cluster, or the real one.
pub trait Arm {
    /// Runs `total` puts of keys below `keys`, by `clients` clients that each wait for a response before the next
    /// request.
    ///
    /// # Errors
    /// If a put fails.
    fn puts(&mut self, clients: u64, total: u64, keys: u64) -> Result<(), String>;

    /// Runs `times` linearizable reads of the first `keys` keys, one after the other.
    ///
    /// # Errors
    /// If a read fails or returns a different number of keys.
    fn ranges(&mut self, times: u64, keys: u64) -> Result<(), String>;

    /// Opens `watchers` streams that each watch the same key.
    ///
    /// # Errors
    /// If one is refused.
    fn watch(&mut self, watchers: u64) -> Result<(), String>;

    /// Writes that key `puts` times, one after the other, and waits until every watcher has received each change.
    ///
    /// # Errors
    /// If a put fails or a stream ends.
    fn fan_out(&mut self, puts: u64) -> Result<(), String>;
}

/// The extent of the measurements.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The number of keys in the large store.
    pub keys: u64,
    /// The number of measured puts with a hundred or more clients.
    pub puts: u64,
    /// Only run measurements whose names contain this text, for use with a profiler.
    pub only: String,
}

impl Plan {
    /// Runs all measurements. `clock` returns elapsed milliseconds and, where available, the processor time of this
    /// arm. `tell` gets `ready` when the measurements begin, then a line for each figure, separated by tabs: its name,
    /// the number of operations, and both times.
    ///
    /// # Errors
    /// If the arm refuses a request.
    pub fn run(
        &self,
        arm: &mut dyn Arm,
        clock: &dyn Fn() -> [f64; 2],
        tell: &mut dyn FnMut(&str),
    ) -> Result<(), String> {
        let Plan { keys, puts, .. } = *self;
        // Writes the keys that are read later, and warms everything up.
        arm.puts(100, RANGE, RANGE)?;
        tell("ready");
        let mut measure = |what: &str, times: u64, run: &mut dyn FnMut() -> Result<(), String>| {
            if !what.contains(&self.only) {
                return Ok(());
            }
            let before = clock();
            run()?;
            let after = clock();
            tell(&format!("{what}\t{times}\t{:.3}\t{:.3}", after[0] - before[0], after[1] - before[1]));
            Ok::<(), String>(())
        };
        measure("put, 1 client", puts / 10, &mut || arm.puts(1, puts / 10, RANGE))?;
        measure("put, 100 clients", puts, &mut || arm.puts(100, puts, RANGE))?;
        measure("put, 1000 clients", puts, &mut || arm.puts(1_000, puts, RANGE))?;
        measure("range of 10000 keys", 20, &mut || arm.ranges(20, RANGE))?;
        arm.watch(WATCHERS)?;
        measure("watch event, 1000 watchers", 50 * WATCHERS, &mut || arm.fan_out(50))?;
        measure("put, among 1000 keys", puts, &mut || arm.puts(1_000, puts, 1_000))?;
        measure(&format!("new key, up to {keys}"), keys, &mut || arm.puts(1_000, keys, keys))?;
        measure(&format!("put, among {keys} keys"), puts, &mut || arm.puts(1_000, puts, keys))
    }
}

/// The key for a number. Adjacent keys in the store are never written one after the other.
pub fn key(number: u64, keys: u64) -> String {
    format!("key-{:08}", number * 7_919 % keys)
}
