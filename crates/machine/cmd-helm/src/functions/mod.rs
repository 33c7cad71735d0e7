//! The functions of templates: those of Sprig (`github.com/Masterminds/sprig`) and of Helm (`pkg/engine/funcs.go`).

mod collections;
mod crypto;
mod encoding;
mod helm;
mod numbers;
mod paths;
mod text;
mod time;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use go_template::format::shown;
use go_template::value::{Type, Value};
use go_template::{Call, Engine, Function, LETTER_CASE, MissingKey, Outcome, function, ok};
pub use helm::{API_VERSIONS, FILES, KUBE_VERSION, VALUES, include};
pub use paths::is_like;

/// The arguments of `lookup`: API version, kind, namespace and name.
pub type Query = [String; 4];

/// What templates know of the world.
#[derive(Default)]
pub struct Host {
    /// Whether `required` and `fail` do not stop the rendering, as in `helm lint`.
    pub is_lenient: bool,
    /// Microseconds since 1970.
    pub now: i64,
    /// The state of the random numbers.
    pub seed: Cell<u64>,
    /// The cluster's answers to `lookup`.
    pub answers: BTreeMap<Query, Result<json::Value, String>>,
    /// The calls of `lookup` that had no answer yet, and have found nothing.
    pub questions: RefCell<BTreeSet<Query>>,
    pub notices: RefCell<BTreeSet<String>>,
}

impl Host {
    fn of<'a>(engine: &Engine<'a>) -> &'a Self {
        engine.context.downcast_ref().expect("only `engine` installs these functions")
    }

    /// SplitMix64.
    fn random(&self) -> u64 {
        let seed = self.seed.get().wrapping_add(0x9e37_79b9_7f4a_7c15);
        self.seed.set(seed);
        let mixed = (seed ^ seed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ mixed >> 31
    }

    pub fn notice(&self, text: String) {
        self.notices.borrow_mut().insert(text);
    }
}

/// An engine with Helm's functions and options.
pub fn engine(host: &Host) -> Engine<'_> {
    let tables = [
        LETTER_CASE,
        collections::ALL,
        crypto::ALL,
        encoding::ALL,
        helm::ALL,
        numbers::ALL,
        paths::ALL,
        text::ALL,
        time::ALL,
    ];
    Engine::new(&tables, MissingKey::Zero, host)
}

/// Fails with a notice.
fn unsupported(call: &Call) -> Outcome {
    let name = call.name;
    Host::of(call.engine).notice(format!("Kubarium's Helm lacks the function {name}: a template that calls it fails."));
    Err("this function is not simulated".into())
}

fn on_missing_method(engine: &Engine, of: &Type, name: &str) {
    Host::of(engine).notice(format!("Kubarium's Helm has only some methods of {}: {name} fails.", of.name));
}

/// A value as text (Sprig: `strval`).
fn as_text(value: &Value) -> String {
    value.bytes().map_or_else(|| shown(value), |bytes| String::from_utf8_lossy(bytes).into_owned())
}
