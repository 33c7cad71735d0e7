//! Proves a lab with the prover of `kubarium labs`, whose actions run in a worker of their own.

use crate::base::router::Router;
use crate::link::side_world::{Report, SideWorld};
use leptos::{prelude::*, task::spawn_local_scoped_with_cancellation};
use lesson::Lab;
use lesson::proof::{self, Action, Claim, Failure, Prover, SEEDS};
use protocol::{FromWorld, Session, Setup, ToWorld, objects::Packed};
use std::task::{Poll, Waker};
use std::{cell::RefCell, collections::VecDeque, future::poll_fn, rc::Rc, sync::Arc};

/// The most bytes of the console that are kept to explain a failure.
const CONSOLE_MAX: usize = 4_000;

/// The state of a proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    pub claims: Arc<[Claim]>,
    /// For each claim that holds so far, why the check has rightly failed.
    pub held: Vec<Option<String>>,
    pub failure: Option<Failure>,
}

impl Proof {
    fn is_running(&self) -> bool {
        self.failure.is_none() && self.held.len() < self.claims.len()
    }
}

/// What `kubarium labs` proves about a lab if you name no seed.
pub fn claims_of(lab: &Lab) -> Arc<[Claim]> {
    [lab.claims(SEEDS[0]), lab.other_claims(SEEDS[0])].concat().into()
}

/// Proves one lab at a time; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Proofs {
    wanted: RwSignal<Option<Arc<Lab>>>,
    latest: RwSignal<Option<Proof>>,
}

/// A proof ends with the calling component, or when the next one starts.
pub fn use_proofs() -> Proofs {
    let router: Router = expect_context();
    let proofs = Proofs { wanted: RwSignal::default(), latest: RwSignal::default() };

    Effect::new(move || {
        let lab = proofs.wanted.get();
        let proof = lab.as_deref().map(|lab| Proof { claims: claims_of(lab), held: Vec::new(), failure: None });
        proofs.latest.set(proof);

        if let Some(lab) = lab {
            spawn_local_scoped_with_cancellation(async move {
                if let Err(failure) = proofs.prove(router, &lab).await {
                    proofs.update(|proof| proof.failure = Some(shortened(failure)));
                }
            });
        }
    });
    proofs
}

impl Proofs {
    /// The proof that is running or has ended. Reactive.
    pub fn latest(self) -> Option<Proof> {
        self.latest.get()
    }

    /// Reactive.
    pub fn is_running(self) -> bool {
        self.latest.read().as_ref().is_some_and(Proof::is_running)
    }

    pub fn start(self, lab: Arc<Lab>) {
        self.wanted.set(Some(lab));
    }

    /// Ends the proof, and forgets its result.
    pub fn cancel(self) {
        self.wanted.set(None);
    }

    async fn prove(self, router: Router, lab: &Lab) -> Result<(), Failure> {
        let bench = Bench::spawn(router, lab).await?;
        let mut prover = Prover(async |action| bench.act(&action).await);

        for claim in claims_of(lab).iter() {
            let reason = prover.prove(claim).await?;
            self.update(|proof| proof.held.push(reason));
        }
        Ok(())
    }

    fn update(self, change: impl FnOnce(&mut Proof)) {
        if let Some(proof) = &mut *self.latest.write() {
            change(proof);
        }
    }
}

fn shortened(Failure { reason, output }: Failure) -> Failure {
    let end = &output[output.ceil_char_boundary(output.len().saturating_sub(CONSOLE_MAX))..];
    Failure { reason, output: end.trim_end().to_owned() }
}

/// A worker that only the proof sees. Dropping it ends it.
struct Bench {
    worker: SideWorld,
    inbox: Rc<RefCell<Inbox>>,
}

#[derive(Default)]
struct Inbox {
    reports: VecDeque<Report>,
    reader: Option<Waker>,
}

impl Bench {
    async fn spawn(router: Router, lab: &Lab) -> Result<Self, String> {
        let inbox = Rc::<RefCell<Inbox>>::default();
        let posted = inbox.clone();
        let worker = SideWorld::spawn(router, lab.lab_setup.kubernetes.is_some(), move |report| {
            let mut inbox = posted.borrow_mut();
            inbox.reports.push_back(report);
            if let Some(reader) = inbox.reader.take() {
                reader.wake();
            }
        })?;

        worker.prefetch();
        let bench = Self { worker, inbox };
        while !matches!(bench.next().await?, FromWorld::Loaded) {}
        // A worker only takes other messages once it has a world.
        bench.worker.send(&ToWorld::Start(Session::fresh(0, Setup::Bare)))?;
        Ok(bench)
    }

    async fn next(&self) -> Result<FromWorld, String> {
        let report = poll_fn(|context| {
            let mut inbox = self.inbox.borrow_mut();
            inbox.reader = Some(context.waker().clone());
            inbox.reports.pop_front().map_or(Poll::Pending, Poll::Ready)
        });
        report.await.map_err(|reason| format!("The cluster stopped: {reason}."))
    }

    async fn act(&self, action: &Action) -> proof::Report {
        self.worker.send(&ToWorld::Proof(Packed::of(action)))?;
        loop {
            if let FromWorld::Proof(report) = self.next().await? {
                return report.open().ok_or_else(|| "The answer of the cluster could not be read.".to_owned())?;
            }
        }
    }
}
