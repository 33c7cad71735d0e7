//! Which code of the machine is downloaded when. Each part is a file of its own, which loads on the first call.
//!
//! `#[wasm_split]` marks where a part begins; `cargo xtask` cuts the module there after it has been linked
//! (xtask/ship/src/split.rs). A part shares memory and function table with the module, so no code is duplicated.

use cmd_kubectl::extras::{Extras, Loader};
use machine::{Code, ContainerCode, DiskCode, Receive};
use program::web::Serve;
use program::{Tool, package};
use shell::{Interpreter, Lazy, LocalBoxFuture, Toolbox, Utilities};
use std::cell::RefCell;
use std::task::{Context, Poll, Waker};
#[cfg(feature = "uncut")]
use uncut::wasm_split;
#[cfg(not(feature = "uncut"))]
use wasm_split_helpers::wasm_split;

/// The machine's code, by the part that contains it.
pub const CODE: Code = Code {
    shell: shell::Code {
        interpreter: Lazy::new(interpreter::get),
        utilities: Lazy::new(|| Some(utilities::get()?.0)),
        editors: Lazy::new(editors::get),
    },
    packages: &[
        package!(cmd_etcd::TOOLS, Lazy::new(etcd::get)),
        package!(cmd_helm::TOOLS, Lazy::new(|| Some(web::get()?.0))),
        package!(cmd_kubectl::KUSTOMIZE, Lazy::new(|| Some(web::get()?.3))),
        package!(cmd_kubeadm::TOOLS, Lazy::new(|| Some(kubeadm::get()?.0))),
        package!(cmd_kubectl::TOOLS, Lazy::new(kubectl::get)),
        package!(cmd_linux::TOOLS, Lazy::new(linux::get)),
        package!(cmd_minikube::TOOLS, Lazy::new(|| Some(web::get()?.2))),
        package!(cmd_openssl::TOOLS, Lazy::new(|| Some(kubeadm::get()?.1))),
        package!(machine::HELP_TOOLS, Lazy::new(|| Some(gloss::get()?.1))),
    ],
    containers: Lazy::new(containers::get),
    web: Lazy::new(|| Some(web::get()?.1)),
    files: Lazy::new(|| Some(utilities::get()?.1)),
    disks: Lazy::new(|| Some(utilities::get()?.2)),
    tips: Lazy::new(tips::get),
    gloss: Lazy::new(|| Some(gloss::get()?.0)),
    kinds: Lazy::new(|| Some(extras::get()?.1)),
    online: None,
};

type Tools = &'static [Tool];

/// Defines a part with its entry points, and a module of the same name whose `get` returns them once they are loaded.
macro_rules! part {
    ($name:ident: $type:ty = $code:expr) => {
        #[wasm_split($name)]
        fn $name() -> $type {
            $code
        }

        mod $name {
            use super::*;

            thread_local! {
                static PART: RefCell<Part<$type>> = RefCell::new(Part::Loading(Box::pin($name())));
            }

            pub fn get() -> Option<$type> {
                PART.with_borrow_mut(Part::get)
            }
        }
    };
}

part!(interpreter: &'static Interpreter = &shell::INTERPRETER);
part!(utilities: (&'static Utilities, Receive, &'static DiskCode) = (&shell::UTILITIES, machine::receive, &machine::DISKS));
part!(editors: Toolbox = shell::EDITORS);
part!(etcd: Tools = cmd_etcd::TOOLS);
part!(kubectl: Tools = &const { cmd_kubectl::tools::<Kubectl>() });
part!(extras: (&'static Extras, machine::FindKind) = (&cmd_kubectl::extras::EXTRAS, machine::find_kind));
part!(kubeadm: (Tools, Tools) = (cmd_kubeadm::TOOLS, cmd_openssl::TOOLS));
part!(linux: Tools = cmd_linux::TOOLS);
part!(web: (Tools, Serve, Tools, Tools) = (cmd_helm::TOOLS, internet::answer, cmd_minikube::TOOLS, cmd_kubectl::KUSTOMIZE));
part!(tips: machine::Advise = machine::advise);
part!(gloss: (machine::Explain, Tools) = (machine::explain, machine::HELP_TOOLS));
part!(containers: &'static ContainerCode = &machine::CONTAINERS);

struct Kubectl;

impl Loader for Kubectl {
    const EXTRAS: Lazy<&'static Extras> = Lazy::new(|| Some(extras::get()?.0));
}

enum Part<T> {
    Loading(LocalBoxFuture<'static, T>),
    Loaded(T),
}

impl<T: Copy> Part<T> {
    /// The entry points, if the part is loaded. No waker is needed, because the caller asks again.
    fn get(&mut self) -> Option<T> {
        match self {
            Self::Loaded(code) => Some(*code),
            Self::Loading(loading) => {
                let Poll::Ready(code) = loading.as_mut().poll(&mut Context::from_waker(Waker::noop())) else {
                    return None;
                };
                *self = Self::Loaded(code);
                Some(code)
            }
        }
    }
}
