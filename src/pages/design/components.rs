//! The site's own components, each in its states.

use super::Specimen;
use crate::base::button::{Button, refused_if};
use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    layout::{Tab, TabList},
    lazy::{FailureMessage, LoadingMessage},
};
use crate::pages::banner::{NotStored, OpenElsewhere, Panicked};
use crate::pages::notes::Loading;
use crate::views::player::{PlayerBar, PlayerLink};
use leptos::prelude::*;
use page::player::{Script, Step};
use protocol::Program;

#[component]
pub fn Components() -> impl IntoView {
    view! {
        <h2 class="index-title">"Controls"</h2>
        <div class="specimens">
            <Specimen name="Buttons"><Buttons is_refused=false /></Specimen>
            <Specimen name="Refused buttons"><Buttons is_refused=true /></Specimen>
            <Specimen name="Fields"><Fields /></Specimen>
            <Specimen name="Tabs"><Tabs /></Specimen>
            <Specimen name="Dialogs"><DialogButtons /></Specimen>
        </div>

        <h2 class="index-title">"Messages"</h2>
        <div class="specimens">
            <Specimen name="A banner"><OpenElsewhere /></Specimen>
            <Specimen name="A banner for a failure"><NotStored reason="the disk is full".to_owned() /></Specimen>
            <Specimen name="A banner for a panic"><Panicked panic="an example".to_owned() /></Specimen>
            <Specimen name="A page that is loading"><Loading /></Specimen>
            <Specimen name="A view that is loading"><LoadingMessage /></Specimen>
            <Specimen name="A view that has failed to load"><FailureMessage try_again=Callback::new(|()| ()) /></Specimen>
        </div>

        <h2 class="index-title">"The player and the small map"</h2>
        <Players />
    }
}

#[component]
fn Buttons(is_refused: bool) -> impl IntoView {
    let refused = refused_if(move || is_refused, "A refused button says why.");
    let button = |classes: &'static str| view! { <Button classes refused on_press=|_| ()>{classes}</Button> };
    let classes = ["button primary", "button", "button danger", "button plain", "button small"];

    view! { <div class="actions">{classes.map(button)}</div> }
}

/// A field is a plain element, and has no component.
#[component]
fn Fields() -> impl IntoView {
    view! {
        <div class="actions">
            <input type="text" size="12" aria-label="A text" placeholder="An empty field" />
            <select aria-label="A choice"><option>"CKA"</option><option>"CKAD"</option></select>
            <label><input type="checkbox" checked />" On"</label>
            <label><input type="radio" />" Off"</label>
        </div>
    }
}

#[component]
fn Tabs() -> impl IntoView {
    let list = |label: &'static str, panels: [&'static str; 2]| {
        let chosen = RwSignal::new(0);
        let tabs: Vec<_> = (0_u8..).zip(panels).zip(["First", "Second"]).collect();
        let tabs: Vec<_> = tabs.into_iter().map(|((value, panel), label)| Tab { value, panel, label }).collect();
        let panel = |tab: &Tab<u8>| {
            let value = tab.value;
            view! { <p id=tab.panel role="tabpanel" aria-labelledby=tab.id() hidden=move || chosen.get() != value></p> }
        };
        let panels = tabs.iter().map(panel).collect_view();

        view! { <TabList label tabs chosen on_choose=Callback::new(move |value| chosen.set(value)) />{panels} }
    };

    view! {
        {list("Tabs of a phone", ["design-pane-1", "design-pane-2"])}
        <div class="views">{list("Tabs of a pane", ["design-view-1", "design-view-2"])}</div>
    }
}

#[component]
fn DialogButtons() -> impl IntoView {
    let dialogs = use_dialogs();
    let button = move |(dialog, label): (SiteDialog, &'static str)| {
        view! { <button type="button" class="button" on:click=move |_| dialogs.open(dialog.clone())>{label}</button> }
    };
    let all = [
        (SiteDialog::Search { query: String::new() }, "Search, which begins empty"),
        (SiteDialog::NewCluster, "New cluster"),
        (SiteDialog::Clusters, "Your clusters"),
        (SiteDialog::Share, "Share"),
        (SiteDialog::Report { quote: None }, "Report a mistake"),
    ];

    view! { <div class="actions">{all.map(button)}</div> }
}

fn steps() -> Vec<Step> {
    let step = |program: Program, title: &str, text: &str| Step {
        title: title.to_owned(),
        text: text.to_owned(),
        actor: Some(program.all()),
        ..Step::default()
    };
    vec![
        step(Program::ApiServer, "The pod is stored", "The API server checks the new pod, and stores it."),
        step(Program::Scheduler, "It gets a node", "The scheduler picks a node, and writes its name into the pod."),
        step(Program::Kubelet, "It starts", "The kubelet of that node has the runtime start the container."),
    ]
}

#[component]
fn Players() -> impl IntoView {
    let complete = PlayerLink::new(Script::complete("A new pod", steps()));
    let growing = Script { steps_to_come: 2, ..Script::complete("A story under way", steps()[..1].to_vec()) };
    let growing = PlayerLink::new(growing);
    let wide = PlayerLink::new(Script::complete("Below a picture", steps()));

    view! {
        <div class="specimens">
            <Specimen name="The player as a card"><PlayerBar player=complete /></Specimen>
            <Specimen name="With steps to come"><PlayerBar player=growing /></Specimen>
        </div>
        <Specimen name="The player as a bar"><div class="below-picture"><PlayerBar player=wide /></div></Specimen>
    }
}
