//! The line on the picture that names a standing fault, and offers the repair and a new cluster.

use crate::base::button::Button;
use crate::base::layout::Layout;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::voice::say_changes;
use crate::link::reading::OpenSteps;
use crate::link::world_link::{DiagramFacet, Phase, ReadingFacet};
use leptos::prelude::*;
use page::fault_line::{Cure, Facts, FaultLine};
use picture::raft::repair::retired;
use protocol::ToWorld;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_fault_line() -> LazyView {
    Ok(ViewFn::from(StandingFault))
}

#[component]
fn StandingFault() -> impl IntoView {
    let world = DiagramFacet::from_context();
    let steps: OpenSteps = expect_context();
    let line = use_line(world, steps);
    let offer = move || line.get().and_then(|line| line.offer);

    let is_shown = Memo::new(move |_| line.read().is_some());
    Effect::new(move || {
        if is_shown.get() {
            crate::base::layout::mark_page("has-strip");
        }
    });

    let repair = move |_| {
        for cure in line.get_untracked().into_iter().flat_map(|line| line.cures) {
            match cure {
                Cure::Input(input) => world.send(&ToWorld::Input(input)),
                Cure::Command(command) => world.run(command),
            }
        }
    };
    let start_again = move |_| match steps.restart.get_untracked().filter(|_| world.prepared_for().is_some()) {
        Some(restart) => restart.run(()),
        None if world.has_kubernetes() => world.start_fresh(world.setup()),
        None => world.start_fresh_with(world.setup(), world.etcd_release()),
    };

    view! {
        <div class="fault-place" tabindex="-1" data-keeps-focus="" use:say_changes>
            <Show when=move || line.read().is_some()>
                <div
                    class="fault-line"
                    class:is-calm=move || offer().is_none()
                    role="group"
                    aria-label=move || if offer().is_some() { "Fault" } else { "Booting" }
                >
                    <p>{move || line.get().map(|line| line.sentence)}</p>
                    <Show when=move || offer().is_some()>
                        <Button classes="button small" on_press=repair>{offer}</Button>
                    </Show>
                    // An exercise has its own way to start over.
                    <Show when=move || offer().is_some() && world.lab.read().is_none()>
                        <Button classes="button small" on_press=start_again>"New cluster"</Button>
                    </Show>
                </div>
            </Show>
        </div>
    }
}

fn use_line(world: DiagramFacet, steps: OpenSteps) -> Memo<Option<FaultLine>> {
    let layout: Layout = expect_context();
    let reading = ReadingFacet::from_context();

    Memo::new(move |_| {
        // A story tells of its own fault, and the past cannot be repaired.
        let is_present = world.phase.get() == Phase::Ready && world.history.looked_at.read().is_none();
        if !is_present || layout.shown.story.read().is_some() {
            return None;
        }

        world.playback.logged.track();
        let (members, kubernetes, steps) = (&world.members.read(), &world.kubernetes.read(), &steps.tasks.read());
        let retired = &retired(members, &world.inside.raft.read());
        reading.inspect(|core| FaultLine::of(Facts { session: core.session(), members, kubernetes, retired, steps }))
    })
}
