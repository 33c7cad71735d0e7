//! The parts of this module that are in separate files and load on the first call.
//!
//! `#[wasm_split]` marks where a part begins; `cargo xtask` cuts the module there after it has been linked
//! (xtask/src/split.rs). A part shares memory and function table with the module, so no code is duplicated.
//!
//! There is one such function for each part, and it returns everything in that part. With two functions, each would
//! have to be awaited separately, even if the part is already loaded.

use machine::Parts;
use machine::parts::{
    Apart, Candidate, Code, ContainerCode, Interpreter, LocalBoxFuture, Own, RareCommands, RareTools, Screens, Web,
};
use std::cell::RefCell;
use std::future::{Future, ready};
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use std::thread::LocalKey;
use wasm_split_helpers::wasm_split;

/// The entry points of the parts. None of them is called before its part has loaded.
pub const PARTS: Parts = Parts {
    shell: Code {
        interpreter: Interpreter {
            is_here: || SHELL.is_here(),
            run: |what| SHELL.found().map_or_else(nobody, |here| (here.run)(what)),
            complete: |unfinished| SHELL.found().and_then(|here| (here.complete)(unfinished)),
        },
        tools: RareTools {
            is_here: || TOOLS.is_here(),
            run: |name, process| TOOLS.found().map_or_else(nobody, |here| (here.run)(name, process)),
            search: |pattern, text| TOOLS.found().map_or(Ok(None), |here| (here.search)(pattern, text)),
        },
        screens: Screens {
            is_here: || SCREENS.is_here(),
            run: |name, process| SCREENS.found().map_or_else(nobody, |here| (here.run)(name, process)),
        },
    },
    etcdctl: Own {
        is_here: || ETCDCTL.is_here(),
        run: |process, found| ETCDCTL.found().map_or_else(nobody, |here| (here.run)(process, found)),
        complete: |words, found| ETCDCTL.found().map_or_else(nothing, |here| (here.complete)(words, found)),
    },
    programs: Apart {
        is_here: || PROGRAMS.is_here(),
        run: |call| PROGRAMS.found().map_or_else(nobody, |here| (here.run)(call)),
        complete: |program, words| PROGRAMS.found().map_or_else(nothing, |here| (here.complete)(program, words)),
    },
    kubectl: Own {
        is_here: || KUBECTL.is_here(),
        run: |process, found| KUBECTL.found().map_or_else(nobody, |here| (here.run)(process, found)),
        complete: |words, found| KUBECTL.found().map_or_else(nothing, |here| (here.complete)(words, found)),
    },
    rare_commands: RareCommands {
        is_here: || ADMIN.is_here(),
        run: |call| ADMIN.found().map_or_else(nobody, |here| (here.0.run)(call)),
        kustomize: |process, directory| {
            ADMIN.found().map_or_else(|| Ok(Vec::new()), |here| (here.0.kustomize)(process, directory))
        },
        hashed_name: |object| ADMIN.found().map_or_else(String::new, |here| (here.0.hashed_name)(object)),
    },
    kubeadm: Own {
        is_here: || ADMIN.is_here(),
        run: |process, found| ADMIN.found().map_or_else(nobody, |here| (here.1.run)(process, found)),
        complete: |words, found| ADMIN.found().map_or_else(nothing, |here| (here.1.complete)(words, found)),
    },
    containers: ContainerCode {
        is_here: || CONTAINERS.is_here(),
        make: |around| CONTAINERS.found().and_then(|here| (here.make)(around)),
        remote: |call| CONTAINERS.found().map_or_else(nobody, |here| (here.remote)(call)),
        podman: |around, files| CONTAINERS.found().and_then(|here| (here.podman)(around, files)),
    },
    openssl: Own {
        is_here: || ADMIN.is_here(),
        run: |process, found| ADMIN.found().map_or_else(nobody, |here| (here.2.run)(process, found)),
        complete: |words, found| ADMIN.found().map_or_else(nothing, |here| (here.2.complete)(words, found)),
    },
    web: Web {
        is_here: || WEB.is_here(),
        answer: |host, path| WEB.found().and_then(|here| (here.0.answer)(host, path)),
    },
    helm: Own {
        is_here: || WEB.is_here(),
        run: |process, found| WEB.found().map_or_else(nobody, |here| (here.1.run)(process, found)),
        complete: |words, found| WEB.found().map_or_else(nothing, |here| (here.1.complete)(words, found)),
    },
    system: Own {
        is_here: || SYSTEM.is_here(),
        run: |process, found| SYSTEM.found().map_or_else(nobody, |here| (here.run)(process, found)),
        complete: |words, found| SYSTEM.found().map_or_else(nothing, |here| (here.complete)(words, found)),
    },
};

#[wasm_split(shell)]
fn shell() -> Interpreter {
    Interpreter::HERE
}

#[wasm_split(tools)]
fn tools() -> RareTools {
    RareTools::HERE
}

#[wasm_split(screens)]
fn screens() -> Screens {
    Screens::HERE
}

#[wasm_split(etcdctl)]
fn etcdctl() -> Own {
    Own::ETCDCTL
}

#[wasm_split(programs)]
fn programs() -> Apart {
    Apart::HERE
}

#[wasm_split(kubectl)]
fn kubectl() -> Own {
    Own::KUBECTL
}

#[wasm_split(admin)]
fn admin() -> (RareCommands, Own, Own) {
    (RareCommands::HERE, Own::KUBEADM, Own::OPENSSL)
}

#[wasm_split(system)]
fn system() -> Own {
    Own::SYSTEM
}

#[wasm_split(web)]
fn web() -> (Web, Own) {
    (Web::HERE, Own::HELM)
}

#[wasm_split(containers)]
fn containers() -> ContainerCode {
    ContainerCode::HERE
}

thread_local! {
    static SYSTEM: RefCell<Part<Own>> = Part::new(|| Box::pin(system()));
    static SHELL: RefCell<Part<Interpreter>> = Part::new(|| Box::pin(shell()));
    static TOOLS: RefCell<Part<RareTools>> = Part::new(|| Box::pin(tools()));
    static SCREENS: RefCell<Part<Screens>> = Part::new(|| Box::pin(screens()));
    static ETCDCTL: RefCell<Part<Own>> = Part::new(|| Box::pin(etcdctl()));
    static PROGRAMS: RefCell<Part<Apart>> = Part::new(|| Box::pin(programs()));
    static KUBECTL: RefCell<Part<Own>> = Part::new(|| Box::pin(kubectl()));
    static CONTAINERS: RefCell<Part<ContainerCode>> = Part::new(|| Box::pin(containers()));
    static WEB: RefCell<Part<(Web, Own)>> = Part::new(|| Box::pin(web()));
    static ADMIN: RefCell<Part<(RareCommands, Own, Own)>> = Part::new(|| Box::pin(admin()));
}

/// The exit code of a program whose code was never loaded.
fn nobody() -> LocalBoxFuture<'static, i32> {
    Box::pin(ready(127))
}

fn nothing() -> Vec<Candidate> {
    Vec::new()
}

/// A part of the module with its loading state.
struct Part<T: 'static> {
    fetch: fn() -> LocalBoxFuture<'static, T>,
    on_its_way: Option<LocalBoxFuture<'static, T>>,
    found: Option<T>,
}

impl<T> Part<T> {
    fn new(fetch: fn() -> LocalBoxFuture<'static, T>) -> RefCell<Self> {
        RefCell::new(Self { fetch, on_its_way: None, found: None })
    }
}

/// A static place for a part.
trait Place<T> {
    /// Whether the part is loaded. The first call starts loading it.
    fn is_here(&'static self) -> bool;

    /// The entry points in the part, if it is loaded.
    fn found(&'static self) -> Option<T>;
}

impl<T: Copy> Place<T> for LocalKey<RefCell<Part<T>>> {
    fn is_here(&'static self) -> bool {
        self.with_borrow_mut(|Part { fetch, on_its_way, found }| {
            if found.is_none() {
                *found = at_once(on_its_way.get_or_insert_with(fetch).as_mut());
            }
            found.is_some()
        })
    }

    fn found(&'static self) -> Option<T> {
        self.with_borrow(|part| part.found)
    }
}

/// The result of a future, if it is ready. No waker is needed, because the caller polls again.
fn at_once<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => Some(value),
        Poll::Pending => None,
    }
}
