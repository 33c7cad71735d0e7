//! The title, the picture and the player of an inside.

use super::motion::{Pace, glide};
use super::state::Inside;
use crate::base::button::{Button, is_second_click, refused_if};
use crate::base::shown::{Closeup, Selection, ShownEvent};
use crate::base::{
    dom,
    flow::FlowLink,
    layout::{Layout, Pane},
    paint::{takes_as_press, use_painter},
};
use crate::link::world_link::InsidesFacet;
use crate::views::closeup::read_key;
use crate::views::hooks::in_next_frame;
use crate::views::icon::program_icon;
use crate::views::player::{PlayerBar, PlayerLink, SaveMenu};
use leptos::{html, prelude::*};
use page::player::{Event, Script};
use picture::icon::Icon;
use picture::insides::slide::{self, Body, Pager, Sentence};
use picture::insides::{Action, LAST_STAGE, add_status_dots, profile::profile, rest, split_at_names};
use picture::selecting::marked;
use protocol::decisions::Component;

/// Where an inside is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Setting {
    /// With a player of its own.
    Alone,
    /// As a step of another player.
    InStory,
    /// In a note, whose text describes the complete picture.
    Figure,
}

/// One decision of a component, drawn and told.
#[component]
pub fn Slide(
    inside: Inside,
    #[prop(into)] component: Signal<Component>,
    #[prop(into)] setting: Signal<Setting>,
    /// More buttons beside the title.
    #[prop(optional)]
    children: Option<Children>,
    /// More buttons beside those of the player.
    #[prop(optional, into)]
    actions: ViewFn,
) -> impl IntoView {
    let shown = InsidesFacet::from_context().shown;
    let root = NodeRef::<html::Div>::new();
    let slide = Memo::new(move |_| inside.slide(LAST_STAGE));
    let player = PlayerLink::new(Memo::new(move |_| {
        let script = slide.read().script(component.get());
        // The step of a link has to wait until the cluster has said which steps there are.
        if inside.report.read().is_some() { script } else { pending(script) }
    }));
    let pace = Pace::new(player.at);
    follow_decisions(inside, slide, setting, player, pace);

    let pager = Memo::new(move |_| slide.read().pager.clone());
    let sentence = Memo::new(move |_| slide.read().sentence.clone());
    let introduce = move |_| match untrack(|| inside.controller.get()) {
        Some(name) => shown.send(ShownEvent::Clicked(Selection::Controller(name))),
        None => shown.click(inside.part(component.get_untracked())),
    };
    let actions = StoredValue::new(actions);

    let has_player = move || setting.get() == Setting::Alone && sentence.read().is_some();
    // A followed command has its own captions.
    let followed = InsidesFacet::from_context().shown.followed;
    let is_followed = move || setting.get() == Setting::InStory && followed.with(Option::is_some);
    let is_trouble =
        move || sentence.read().as_ref().is_some_and(|it| it.is_trouble) && player.flow().read().is_at_end();

    view! {
        <div
            class=move || format!("in-slide {}", profile(component.get()).family.class())
            data-example=move || slide.read().example.is_some()
            data-trouble=is_trouble
            aria-busy=move || inside.report.read().is_none().to_string()
            node_ref=root
        >
            <div class="in-head">
                {children.map(|children| children())}
                <p class="in-title">
                    <button type="button" translate="no" title="Show what it is and does" on:click=introduce>
                        {move || program_icon(Icon::of_component(component.get()))}
                        <strong>{move || profile(component.get()).name}</strong>
                        <svg class="in-about" viewBox="0 0 20 20" aria-hidden="true">
                            <path d="M2.5 10a7.5 7.5 0 1 0 15 0 7.5 7.5 0 1 0-15 0M10 9.5v4M10 6.5v.1" />
                        </svg>
                    </button>
                    <span>{move || format!(" {}", profile(component.get()).job)}</span>
                </p>
                <ExampleLabel inside slide />
                <Instances inside component />
                {move || slide.read().age.clone().map(|age| view! { <span class="in-age">{age}</span> })}
                <Show when=move || pager.read().is_some()>
                    <Pages inside pager=Signal::derive(move || pager.get().unwrap_or_default()) />
                </Show>
                <SaveMenu
                    picture=move || root.get_untracked().map(Into::into)
                    subject=Signal::derive(move || profile(component.get()).name.to_owned())
                />
            </div>
            <Picture inside component player stage=pace.stage />
            <Show when=has_player>
                <PlayerBar player>{actions.read_value().run()}</PlayerBar>
            </Show>
            <Show when=move || sentence.read().is_some() && !has_player() && !is_followed()>
                <Caption
                    sentence=Signal::derive(move || sentence.get().unwrap_or_default())
                    is_status=setting.get_untracked() != Setting::Figure
                />
            </Show>
        </div>
    }
}

/// A script without steps, which shows the words of this one while it waits.
fn pending(script: Script) -> Script {
    let waiting_words = script.steps.into_iter().map(|step| step.text).collect();
    Script { title: script.title, steps: Vec::new(), steps_to_come: 1, waiting_words }
}

/// An example waits at its first stage. Any other decision passes through its stages, and stays at its result. A step
/// of a story begins with the result, which its caption tells.
fn follow_decisions(
    inside: Inside,
    slide: Memo<slide::Slide>,
    setting: Signal<Setting>,
    player: PlayerLink,
    pace: Pace,
) {
    let decision = Memo::new(move |_| {
        let slide = slide.read();
        let waits = slide.example.is_some() && setting.get() == Setting::Alone;
        (slide.shown.clone(), slide.lead_in.len(), waits)
    });

    Effect::new(move |previous: Option<Option<String>>| {
        let (id, last, waits) = decision.get();
        let previous = previous.flatten();
        let is_scrubbing =
            inside.report.read_untracked().as_ref().is_some_and(|it| it.is_past && it.target.focus.is_none());
        let is_new_figure = setting.get_untracked() == Setting::Figure && previous.is_none();

        player.send(player.script.read_untracked().announcement());
        match waits {
            // At first, a link may have chosen a step.
            true if previous.is_none() || previous == id => {}
            true => player.restart(),
            false if id.is_none() && last == 0 && previous.is_none() => {}
            false => player.send(Event::Go(last)),
        }
        // The rows of etcd's table arrive by themselves.
        let has_own_pace = setting.get_untracked() == Setting::InStory
            || inside.target.read_untracked().as_ref().is_some_and(|target| target.component == Component::Etcd);
        if !waits && id != previous && !is_scrubbing && !is_new_figure && !has_own_pace {
            pace.run_through();
        }
        id
    });
}

/// Says that the picture is an example, and switches between that and the latest decision.
#[component]
fn ExampleLabel(inside: Inside, slide: Memo<slide::Slide>) -> impl IntoView {
    let subject = Memo::new(move |_| slide.read().example.clone());
    let has_example = move || inside.report.read().as_ref().is_some_and(|report| report.example.is_some());
    // Without an example, the same button leads to what a lesson leaves out.
    let has_more = move || {
        let has_decisions = inside.report.read().as_ref().is_some_and(|report| report.decisions.is_some());
        let is_empty = slide.read().body == Body::AtRest;
        inside.lesson.read().is_some() && has_decisions && (is_empty || inside.allows_example.get())
    };
    let label = move || match (has_example(), inside.allows_example.get()) {
        (true, true) => "Show the latest",
        (true, false) => "Show an example",
        (false, true) => "Show only yours",
        (false, false) => "Show all",
    };
    let toggle = move |_| {
        inside.controller.set(None);
        inside.allows_example.update(|allows| *allows = !*allows);
    };

    view! {
        {move || subject.get().map(|subject| view! {
            <p class="in-example">
                <strong>"An example"</strong>
                <span translate="no">{format!(" {} {}", subject.kind, subject.name)}</span>
            </p>
        })}
        <Show when=move || has_example() || has_more()>
            <button type="button" class="button small plain in-toggle" on:click=toggle>
                {label}
            </button>
        </Show>
    }
}

#[component]
fn Picture(inside: Inside, component: Signal<Component>, player: PlayerLink, stage: Memo<usize>) -> impl IntoView {
    let world = InsidesFacet::from_context();
    let layout: Layout = expect_context();

    let host = NodeRef::<html::Div>::new();
    let body = Memo::new(move |_| inside.slide(stage.get()).body);
    let selection_of = move |action: &Action| action.selection(&world.kubernetes.read_untracked());
    let mut drawn_stage = None;
    let painted = use_painter(host, move || {
        let mut picture = match body.get() {
            Body::Drawn { picture, .. } => picture,
            Body::AtRest => rest::draw(component.get(), None),
        };
        if drawn_stage.replace(stage.get_untracked()) != drawn_stage {
            glide(host.get_untracked()?.into());
        }
        add_status_dots(&mut picture, &world.kubernetes.read());
        Some(marked(vec![picture], &|action| Some(world.shown.is_selected(&selection_of(action)?))))
    });

    let events = Memo::new(move |_| picture::insides::watched_events(inside.report.read().as_ref()?));
    crate::views::hooks::follow_newest_row(host, events.into());

    // The table of writes scrolls by itself, and a figure must not scroll its note.
    let show_open_row = move || {
        let row = dom::query(&host.get_untracked()?.into(), ".writes-row.is-open")?;
        let (table, details) = (row.parent_element()?, row.next_element_sibling()?);
        let (frame, row) = (dom::area(&table), dom::area(&row));
        let below = (dom::area(&details).bottom() - frame.bottom()).max(0.0);
        // The head of the table covers about a row.
        table.scroll_by_with_x_and_y(0.0, f64::from(below.min(row.y - row.h - frame.y)));
        Some(())
    };
    Effect::new(move || {
        stage.track();
        inside.selection.get();
        in_next_frame(move || _ = show_open_row());
    });

    let press = move |event: &web_sys::Event| match painted.pressed(event) {
        Some(Action::Select(id)) => inside.selection.set(Some(id)),
        Some(Action::ChooseController(name)) => inside.choose_controller(name),
        Some(Action::Enter(target)) => {
            layout.reveal(Pane::Cluster);
            inside.enter(target);
        }
        Some(Action::Read(_)) if is_second_click(event) => {}
        Some(Action::Read(reading)) => read_key(world, layout, reading),
        Some(Action::Step(stage, _)) if player.script.read_untracked().steps.len() > 1 => player.send(Event::Go(stage)),
        Some(Action::Step(_, id)) => inside.selection.set(Some(id)),
        Some(Action::Decode(version)) => world.shown.open(Closeup::Decoded(version)),
        Some(action) => {
            if let Some(selection) = selection_of(&action) {
                world.shown.send(ShownEvent::Clicked(selection));
            }
        }
        None => {}
    };

    // The only menu of a picture is that of the other controllers. The chosen one gets a button instead.
    let choose_controller = move |event: web_sys::Event| {
        let menu = event_target::<web_sys::HtmlSelectElement>(&event);
        inside.choose_controller(menu.value());
        menu.set_selected_index(0);
    };

    view! {
        <div
            class="in-body"
            class:in-down=move || matches!(*body.read(), Body::Drawn { is_down: true, .. })
            tabindex="0"
            role="group"
            aria-label="Its decision"
            node_ref=host
            on:change=choose_controller
            on:click=move |event| press(&event)
            on:keydown=move |event| if takes_as_press(&event) { press(&event) }
        ></div>
    }
}

#[component]
fn Caption(sentence: Signal<Sentence>, is_status: bool) -> impl IntoView {
    let piece = |(text, is_name): (String, bool)| view! { <span class:in-word=is_name>{text}</span> };

    view! {
        <p class="in-sentence" data-shortened="" role=is_status.then_some("status")>
            {move || split_at_names(&sentence.read().text).into_iter().map(piece).collect_view()}
        </p>
    }
}

/// The menu of the nodes or members that run the component, if there are several.
#[component]
fn Instances(inside: Inside, component: Signal<Component>) -> impl IntoView {
    let names =
        Memo::new(move |_| inside.report.read().as_ref().map_or_else(Vec::new, |report| report.instances.clone()));
    let current = Memo::new(move |_| Some(inside.shown.read().as_ref()?.process.as_ref()?.instance.clone()));

    let option = move |name: String| {
        let text = name.clone();
        let is_current = Memo::new(move |_| current.read().as_ref() == Some(&name));
        // A saved image only has the attribute, and a menu that you have used only follows the property.
        view! { <option selected=is_current prop:selected=is_current>{text}</option> }
    };

    view! {
        <Show when=move || { current.read().is_some() && names.read().len() > 1 }>
            <select
                aria-label=move || if component.get() == Component::Etcd { "Member" } else { "Node" }
                on:change=move |event| inside.choose_instance(event_target_value(&event))
            >
                <For each=move || names.get() key=String::clone children=option />
            </select>
        </Show>
    }
}

/// The buttons for the previous and the next decision.
#[component]
fn Pages(inside: Inside, pager: Signal<Pager>) -> impl IntoView {
    let step = move |sign: &'static str, label: &'static str, id: fn(Pager) -> Option<String>| {
        let select = move |_| {
            if let Some(id) = id(pager.get_untracked()) {
                inside.selection.set(Some(id));
            }
        };
        view! {
            <Button
                classes="icon-button"
                refused=refused_if(move || id(pager.get()).is_none(), "There are no more in this direction.")
                repeats=true
                on_press=select
                attr:aria-label=move || format!("{label} {}", pager.read().noun)
            >
                {sign}
            </Button>
        }
    };

    view! {
        <div class="in-pager">
            {step("‹", "Previous", |pager| pager.previous)}
            <span>{move || pager.get().position}</span>
            {step("›", "Next", |pager| pager.next)}
        </div>
    }
}
