//! Connects a lab in steps to [`page::reading`], which decides, and to the typist, which runs its scripts.

use super::typist::Typist;
use crate::base::dom;
use crate::link::world_link::{AuthorFacet, Core, Phase, ReadingFacet};
use leptos::prelude::*;
use page::reading::{LabOrder, LabRequest, LabStatus, LabSteps, bookmark, lab_task, outages};
use std::cell::{Cell, RefCell};
use std::sync::{Arc, Mutex, PoisonError};
use tutorial::runner::{ENDLESS, End, News, Order, Stay};
use tutorial::scenario::{Scenario, Script, Step};

/// How much of the output of a failed setup is shown, in bytes.
const OUTPUT_MAX: usize = 400;
/// The exit code after Ctrl-C.
const INTERRUPTED: i32 = 130;

/// A reader's way through a lab.
#[derive(Clone)]
pub struct Walk {
    pub world: AuthorFacet,
    pub scenario: Arc<Scenario>,
    pub status: RwSignal<LabStatus>,
    /// The number of hidden scripts that are running.
    pub preparing: RwSignal<usize>,
    /// What the scripts of each step have met, by the step's index.
    pub remarks: RwSignal<Vec<(usize, String)>>,
    reading: ReadingFacet,
    /// `None` once the reader has left, since the listeners of the typist outlast the page.
    flow: Arc<Mutex<Option<LabSteps>>>,
}

thread_local! {
    /// The world keeps its listeners forever, so one of them serves the latest lab.
    static LATEST: RefCell<Option<Walk>> = const { RefCell::new(None) };
}

impl Walk {
    /// Follows the world for as long as the calling component exists.
    pub fn start(scenario: Arc<Scenario>) -> Self {
        let task = |(index, step): (usize, &Step)| {
            let blocks = step.solution().map(|(_, block)| block.text()).collect();
            lab_task(index, step.check.as_ref().map(|check| check.text.clone()), blocks)
        };
        let flow = LabSteps::new(scenario.steps.iter().enumerate().map(task).collect());

        let reading = ReadingFacet::from_context();
        let walk = Self {
            world: AuthorFacet::from_context(),
            scenario,
            status: RwSignal::new(reading.inspect(|cluster| flow.status(cluster))),
            preparing: RwSignal::default(),
            remarks: RwSignal::default(),
            reading,
            flow: Arc::new(Mutex::new(Some(flow))),
        };
        walk.listen();
        walk
    }

    fn listen(&self) {
        if LATEST.replace(Some(self.clone())).is_none() {
            self.world.on_frame(|frame| {
                let Some(walk) = LATEST.with_borrow(Clone::clone) else { return };
                let outages = walk.reading.kubernetes.with_untracked(|known| outages(&frame.members, known));
                walk.update(&|flow, cluster| flow.observe(cluster, frame, &outages));
            });
        }

        let walk = self.clone();
        Effect::new(move |_| {
            if walk.world.phase.get() == Phase::Ready {
                walk.remarks.set(Vec::new());
                untrack(|| walk.update(&|flow, cluster| flow.follow_world(cluster)));
            }
        });

        let walk = self.clone();
        Effect::new(move |_| {
            if let Some(verdict) = walk.reading.last_verdict.get() {
                untrack(|| walk.update(&|flow, cluster| flow.take_verdict(cluster, &verdict)));
            }
        });

        let walk = self.clone();
        on_cleanup(move || {
            let flow = walk.flow.lock().unwrap_or_else(PoisonError::into_inner).take();
            if let Some(mut flow) = flow {
                walk.reading.drive(|cluster| flow.leave(cluster));
            }
        });
    }

    pub fn request(&self, request: LabRequest) {
        self.update(&|flow, cluster| flow.request(cluster, request));
    }

    /// Gives the flow an event, shows its status, and carries out its orders.
    fn update(&self, event: &dyn Fn(&mut LabSteps, &mut Core)) {
        let mut outcome = None;
        self.reading.drive(|cluster| {
            if let Some(flow) = &mut *self.flow.lock().unwrap_or_else(PoisonError::into_inner) {
                event(flow, cluster);
                outcome = Some((flow.status(cluster), flow.take_orders()));
            }
        });
        let Some((status, orders)) = outcome else { return };

        if self.status.with_untracked(|shown| *shown != status) {
            self.status.set(status);
        }
        for order in orders {
            match order {
                LabOrder::Prepare(step) => self.prepare(step),
                LabOrder::Run { step, block } => self.play(step, block),
            }
        }
    }

    /// A listener that tells the flow when an order is over. A slow command only is if it `may_stay`.
    fn completion(&self, order: LabOrder, may_stay: bool) -> impl Fn(&News) + use<> {
        let walk = self.clone();
        let is_reported = Cell::new(false);

        move |news| {
            let is_over = match news {
                News::Ended(_) | News::Stays(Stay::Lasting, _) => true,
                News::Stays(..) => may_stay,
                _ => false,
            };
            if !is_over || is_reported.replace(true) {
                return;
            }

            walk.update(&|flow, _| flow.complete(order));
            if *news == News::Ended(End::Code(INTERRUPTED)) {
                walk.request(LabRequest::Cancel);
            }
        }
    }

    fn prepare(&self, index: usize) {
        let step = &self.scenario.steps[index];
        let typist = Typist::of(self.world);

        let mut last_ticket = typist.order(Order::Hidden(bookmark(index)), |_| {});
        for script in &step.setup {
            last_ticket = typist.order(Order::Hidden(script.text.clone()), self.setup_listener(index, script));
        }
        if let Some(script) = &step.foreground {
            last_ticket = typist.order(Order::Block(script.block()), |_| {});
        }
        typist.listen(last_ticket, self.completion(LabOrder::Prepare(index), step.foreground.is_none()));
    }

    /// Counts a hidden script while it runs, and turns its failure into a remark.
    fn setup_listener(&self, index: usize, script: &Script) -> impl Fn(&News) + use<> {
        let Self { preparing, remarks, .. } = *self;
        let place = format!("{}:{}", script.file, script.line);
        let remark = move |text: String| remarks.update(|all| all.push((index, text)));
        // `None` once nothing waits for the script.
        let output = RefCell::new(Some(String::new()));
        preparing.update(|count| *count += 1);

        move |news| {
            let trouble = match news {
                News::Notice(text) => return remark(text.clone()),
                News::Output(text) => {
                    return output.borrow_mut().iter_mut().for_each(|output| {
                        *output += text;
                        output.drain(..output.ceil_char_boundary(output.len().saturating_sub(OUTPUT_MAX)));
                    });
                }
                News::Stays(..) => Some(ENDLESS.to_owned()),
                News::Ended(End::Code(0)) => None,
                News::Ended(End::Code(code)) => Some(format!("The setup has ended with exit code {code}.")),
                News::Ended(_) => news.status(),
                _ => return,
            };
            let Some(output) = output.take() else { return };

            preparing.update(|count| *count = count.saturating_sub(1));
            if let Some(trouble) = trouble {
                remark(format!("{place}: {trouble}\n{}", tutorial::compare::plain(&output)));
            }
        }
    }

    fn play(&self, step: usize, block: usize) {
        let mut remaining = self.scenario.steps[step].solution().skip(block);
        let Some((action, _)) = remaining.next() else { return };

        let may_stay = remaining.next().is_none_or(|(_, next)| next.interrupts || next.terminal.is_some());
        self.run_action(step, action, self.completion(LabOrder::Run { step, block }, may_stay));
    }

    /// Runs the block of a button in the visible step, and says beside the button how far it is.
    pub fn run_action(&self, step: usize, action: usize, listener: impl Fn(&News) + 'static) {
        let Some(block) = self.scenario.steps[step].actions.get(action).map(|it| it.block.clone()) else { return };

        let selector = format!(".step-block > [data-do='{action}'] + [role=status]");
        let status = dom::document().and_then(|page| page.query_selector(&selector).ok()?);
        status.iter().for_each(|status| dom::text_if_changed(status, "Waiting for the cluster…"));

        let remarks = self.remarks;
        Typist::of(self.world).order(Order::Block(block), move |news| {
            match (&status, news) {
                (Some(status), news) => news.status().iter().for_each(|text| dom::text_if_changed(status, text)),
                (None, News::Ended(End::Refused(reason))) => remarks.update(|all| all.push((step, reason.clone()))),
                (None, _) => {}
            }
            listener(news);
        });
    }
}
