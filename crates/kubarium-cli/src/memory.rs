//! The memory budget of a world.
//!
//! A thread compares the resident memory with the budget. Unlike an allocator that counts, it hardly slows the world down,
//! and it can explain why the program ends.

use provers::output;
use std::time::Duration;

/// The budget without `--memory`, in MiB. The browser has the same one (`js/start-worker.js`).
const BUDGET: u64 = 768;
/// A program cannot fill more than some tens of megabytes in this time.
const INTERVAL: Duration = Duration::from_millis(10);
/// The exit code of a program that the kernel has killed for lack of memory.
const KILLED: i32 = 137;

/// Ends the program as soon as it uses more than this many MiB. `clean_up` runs before the message.
pub fn limit(budget: Option<u64>, clean_up: impl FnOnce() + Send + 'static) {
    let budget = budget.unwrap_or(BUDGET);
    std::thread::spawn(move || {
        while let Some(used) = memory_stats::memory_stats() {
            if used.physical_mem as u64 >> 20 >= budget {
                clean_up();
                output::complain(&format!(
                    "kubarium: the cluster needed more than {budget} MiB of memory; use less data, or raise --memory\n"
                ));
                std::process::exit(KILLED);
            }
            std::thread::sleep(INTERVAL);
        }
    });
}
