//! Proves a lab with the prover of `kubarium labs`, whose actions run in a worker of their own.

use crate::base::{
    dom::{self, random_seed},
    router::Router,
};
use crate::link::world_link::{Report, WorldWorker};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use lesson::Lab;
use lesson::proof::{self, Action, Claim, Failure, Prover, SEEDS};
use protocol::{FromWorld, Session, Setup, ToWorld, objects::Packed};
use std::{cell::RefCell, collections::VecDeque, rc::Rc, sync::Arc};

/// The most bytes of the console that are kept to explain a failure.
const CONSOLE_MAX: usize = 4_000;

/// The state of a proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// Distinguishes it from a proof that was canceled.
    id: u64,
    pub claims: Arc<[Claim]>,
    /// For each claim that holds so far, why the check has rightly failed.
    pub held: Vec<Option<String>>,
    pub failure: Option<Failure>,
}

impl Proof {
    pub fn is_running(&self) -> bool {
        self.failure.is_none() && self.held.len() < self.claims.len()
    }
}

/// What `kubarium labs` proves about a lab if you name no seed.
pub fn claims_of(lab: &Lab) -> Arc<[Claim]> {
    [lab.claims(SEEDS[0]), lab.other_claims(SEEDS[0])].concat().into()
}

/// Starts to prove a lab, and reports in `state`. The proof ends when someone else changes that signal.
pub fn start(router: Router, lab: Lab, state: RwSignal<Option<Proof>>) {
    let (id, claims) = (random_seed(), claims_of(&lab));
    state.set(Some(Proof { id, claims: claims.clone(), held: Vec::new(), failure: None }));
    let reporter = Reporter { id, state };
    wasm_bindgen_futures::spawn_local(async move {
        if let Err(Failure { reason, output }) = prove(router, &lab, &claims, reporter).await {
            let end = &output[output.ceil_char_boundary(output.len().saturating_sub(CONSOLE_MAX))..];
            reporter.update(|proof| proof.failure = Some(Failure { reason, output: end.trim_end().to_owned() }));
        }
    });
}

#[derive(Clone, Copy)]
struct Reporter {
    id: u64,
    state: RwSignal<Option<Proof>>,
}

impl Reporter {
    fn is_wanted(self) -> bool {
        self.state.with_untracked(|proof| proof.as_ref().is_some_and(|proof| proof.id == self.id))
    }

    fn update(self, change: impl FnOnce(&mut Proof)) {
        self.state.update(|proof| proof.as_mut().filter(|proof| proof.id == self.id).map_or((), change));
    }
}

async fn prove(router: Router, lab: &Lab, claims: &[Claim], reporter: Reporter) -> Result<(), Failure> {
    let bench = Bench::spawn(router, lab, reporter).await?;
    let mut prover = Prover(async |action| bench.act(&action).await);
    for claim in claims {
        let reason = prover.prove(claim).await?;
        reporter.update(|proof| proof.held.push(reason));
    }
    Ok(())
}

/// A worker that only the proof sees. Dropping it ends it.
struct Bench {
    worker: WorldWorker,
    inbox: Rc<RefCell<VecDeque<Report>>>,
    reporter: Reporter,
}

impl Bench {
    async fn spawn(router: Router, lab: &Lab, reporter: Reporter) -> Result<Self, String> {
        let inbox = Rc::<RefCell<VecDeque<Report>>>::default();
        let script = router.asset(&dom::meta("kubarium-worker").unwrap_or_default());
        let modules = if lab.lab_setup.kubernetes.is_some() { "kubernetes" } else { "etcd" };
        let posted = inbox.clone();
        let worker = WorldWorker::spawn(&script, modules, move |report| posted.borrow_mut().push_back(report))?;
        worker.prefetch();
        let bench = Self { worker, inbox, reporter };
        while !matches!(bench.next().await?, FromWorld::Loaded) {}
        // A worker only takes other messages once it has a world.
        bench.worker.send(&ToWorld::Start(Session::fresh(0, Setup::Bare)))?;
        Ok(bench)
    }

    async fn next(&self) -> Result<FromWorld, String> {
        while self.reporter.is_wanted() {
            let report = self.inbox.borrow_mut().pop_front();
            match report {
                None | Some(Report::CanAnswer | Report::HasCommonCode | Report::CanServe) => {
                    TimeoutFuture::new(5).await
                }
                Some(Report::Died(reason)) => return Err(format!("The cluster stopped: {reason}.")),
                Some(Report::Message(message)) => return protocol::decode(&message),
            }
        }
        Err("The proof was canceled.".to_owned())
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
