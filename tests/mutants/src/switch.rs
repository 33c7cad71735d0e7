//! The switches of the mutants. The copy of the project contains this file in each mutated crate.

use std::io::Write;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// The environment variable that activates a mutant, as `SITE:MUTANT`.
pub const ACTIVE: &str = "KUBARIUM_MUTANT";
/// The environment variable that names a file, to which each site adds its number when it is first reached.
pub const REACHED: &str = "KUBARIUM_MUTANT_REACHED";
/// The numbers of sites and mutants are below this limit.
pub const LIMIT: usize = 1 << 17;

/// The sites that were reached before, and have no active mutant.
static IDLE: [AtomicBool; LIMIT] = [const { AtomicBool::new(false) }; LIMIT];

/// The number of the active mutant at a site, or 0 for the original code.
pub fn pick(site: usize) -> usize {
    if IDLE[site].load(Ordering::Relaxed) { 0 } else { decide(site) }
}

#[cold]
fn decide(site: usize) -> usize {
    static MUTANT: OnceLock<Option<(usize, usize)>> = OnceLock::new();
    let read = || {
        let value = std::env::var(ACTIVE).ok()?;
        let (site, mutant) = value.split_once(':')?;
        site.parse().ok().zip(mutant.parse().ok())
    };
    if let Some((_, mutant)) = MUTANT.get_or_init(read).filter(|(active, _)| *active == site) {
        return mutant;
    }
    IDLE[site].store(true, Ordering::Relaxed);
    if let Some(path) = std::env::var_os(REACHED) {
        // A test may start other programs, which add to the same file.
        let file = std::fs::File::options().create(true).append(true).open(path);
        let written = file.and_then(|mut file| file.write_all(format!("{site}\n").as_bytes()));
        written.expect("the file of reached sites is writable");
    }
    0
}
