//! The machine as a browser has it, for native tests. The world reaches it only through `machine-api`'s remote client,
//! and the code of a part is missing until somebody has asked for it and [`Module::finish_downloads`] has been called.

#![forbid(unsafe_code)]

use machine::Code;
use machine_api::{Channel, MachineClient, MachineServer, Maker};
use program::{Package, Tool};
use shell::Lazy;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The machine's wasm module, in this process.
pub struct Module {
    server: RefCell<MachineServer>,
    parts: Cell<Parts>,
}

/// Two sets of parts, with a bit for each.
#[derive(Clone, Copy, Default)]
struct Parts {
    requested: u32,
    loaded: u32,
}

thread_local! {
    /// The parts of the module that is answering a question. A [`Lazy`] is a plain function, so it can only look here.
    static PARTS: Cell<Parts> = Cell::default();
}

impl Module {
    /// A module without any of its parts.
    pub fn new() -> Rc<Self> {
        let server = RefCell::new(MachineServer::new(machine::maker_with(IN_PARTS)));
        Rc::new(Self { server, parts: Cell::default() })
    }

    /// Creates machines in this module. Call it once, because each maker numbers its machines from the start.
    pub fn maker(self: &Rc<Self>) -> Maker {
        MachineClient::maker(Box::new(ToModule(self.clone())))
    }

    /// Lets the parts arrive that have been asked for. Returns whether there were any.
    pub fn finish_downloads(&self) -> bool {
        let Parts { requested, loaded } = self.parts.get();
        self.parts.set(Parts { requested, loaded: requested });
        requested != loaded
    }
}

struct ToModule(Rc<Module>);

impl Channel for ToModule {
    fn ask(&self, question: &[u8]) -> Option<Vec<u8>> {
        PARTS.set(self.0.parts.get());
        let answer = self.0.server.borrow_mut().answer(question);
        self.0.parts.set(PARTS.get());
        Some(answer)
    }
}

/// The code of the part with this number, if it has arrived. Otherwise, this asks for it.
fn part<T>(number: usize, linked: Lazy<T>) -> Option<T> {
    let (parts, bit) = (PARTS.get(), 1 << number);
    PARTS.set(Parts { requested: parts.requested | bit, ..parts });
    if parts.loaded & bit == 0 { None } else { linked.get() }
}

const LINKED: Code = Code::LINKED;
const PACKAGES: usize = LINKED.packages.len();

/// The package at this position, which is also the number of its part.
const fn package<const POSITION: usize>() -> Package {
    fn tools<const POSITION: usize>() -> Option<&'static [Tool]> {
        part(POSITION, LINKED.packages[POSITION].tools)
    }
    Package { listings: LINKED.packages[POSITION].listings, tools: Lazy::new(tools::<POSITION>) }
}

const PACKAGES_IN_PARTS: [Package; PACKAGES] = [
    package::<0>(),
    package::<1>(),
    package::<2>(),
    package::<3>(),
    package::<4>(),
    package::<5>(),
    package::<6>(),
    package::<7>(),
    package::<8>(),
];

/// Everything that can load late is a part of its own, so a test meets each wait that any division could have.
const IN_PARTS: Code = Code {
    shell: shell::Code {
        interpreter: Lazy::new(|| part(PACKAGES, LINKED.shell.interpreter)),
        utilities: Lazy::new(|| part(PACKAGES + 1, LINKED.shell.utilities)),
        editors: Lazy::new(|| part(PACKAGES + 2, LINKED.shell.editors)),
    },
    packages: &PACKAGES_IN_PARTS,
    containers: Lazy::new(|| part(PACKAGES + 3, LINKED.containers)),
    web: Lazy::new(|| part(PACKAGES + 4, LINKED.web)),
    files: Lazy::new(|| part(PACKAGES + 5, LINKED.files)),
    disks: Lazy::new(|| part(PACKAGES + 6, LINKED.disks)),
    tips: Lazy::new(|| part(PACKAGES + 7, LINKED.tips)),
    gloss: Lazy::new(|| part(PACKAGES + 8, LINKED.gloss)),
    kinds: Lazy::new(|| part(PACKAGES + 9, LINKED.kinds)),
    online: None,
};
