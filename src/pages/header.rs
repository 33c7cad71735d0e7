//! The header of every page: a door for each use, and the menus for the cluster and the layout.

use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    dom,
    layout::{Arrangement, Layout, LayoutEvent, Piece, Purpose, mark_page},
    route::Route,
    router::Router,
};
use crate::link::{own_notes::OwnNotes, theme::ThemeButton, world_link::HeaderFacet};
use crate::pages::notes::search::SearchButton;
use leptos::{either::Either, html, prelude::*};
use lesson::site::YOUR_NOTES;
use tutorial::notes::hosted::{CONTENTS, Entrance};

#[component]
pub fn Header() -> impl IntoView {
    let layout: Layout = expect_context();

    view! {
        <a class="skip-link" href="#main">"Skip to the content"</a>
        <a class="skip-link" href="#console-input" hidden=move || layout.is(Arrangement::Page)>"Skip to the console"</a>
        <header class="site-header">
            <Doors />
            <Piece><LayoutMenu /><ClusterMenu /></Piece>
            <Piece><SearchButton /><ThemeButton /></Piece>
        </header>
    }
}

/// The site's name, and the links to the main pages. On a phone, they are a menu.
#[component]
pub fn Doors() -> impl IntoView {
    let router: Router = expect_context();
    let door = move |(path, label): (&str, &'static str)| {
        let route = Route::parse(path);
        let href = router.href(&route);
        let current = move || (router.route.get().door(&router.fragment.get()) == route).then_some("page");
        view! { <a href=href aria-current=current>{label}</a> }
    };

    // Hiding fails on a wide screen, where the links are not a menu.
    let menu = NodeRef::<html::Nav>::new();
    let close = move |_| _ = menu.get_untracked().map(|menu| menu.hide_popover());

    // The editor for labs has no notes.
    let own_notes = use_context::<OwnNotes>();
    let has_notes = move || own_notes.is_some_and(|own| own.door().is_some() || own.entrance.read().is_some());
    let is_in_notes = move || router.route.get().door("") == Route::YourNotes;
    let notes_door = move || {
        let href = router.asset(&own_notes?.door()?);
        Some(view! { <a href=href aria-current=move || is_in_notes().then_some("page")>{YOUR_NOTES.title}</a> })
    };
    let brand = move || match own_notes.and_then(|own| own.entrance.get()) {
        Some(Entrance { href, title: Some(title) }) => Either::Left(view! {
            <a class="brand with-title" href=router.asset(&href)><BrandMark /><span class="site-title" dir="auto">{title}</span></a>
        }),
        _ => Either::Right(view! { <a class="brand" href=router.href(&Route::Front)><BrandMark />"Kubarium"</a> }),
    };

    // The site is then that of the folder, and our own pages are a menu at any width.
    let is_of_folder =
        move || own_notes.is_some_and(|own| own.entrance.read().as_ref().is_some_and(|it| it.title.is_some()));
    let contents = move || router.href(&Route::HostedNote(CONTENTS.to_owned()));

    view! {
        <Show when=has_notes>{mark_page("has-own-notes")}</Show>
        {brand}
        <Show when=is_of_folder><a class="header-button to-contents" href=contents>"Contents"</a></Show>
        <button type="button" class="header-button nav-button" popovertarget="site-nav">
            {move || if is_of_folder() { "Kubarium" } else { "Menu" }}
        </button>
        <nav class="site-nav" id="site-nav" popover="auto" aria-label="Site" node_ref=menu on:click=close>
            {lesson::site::DOORS.map(door).collect_view()}
            {notes_door}
        </nav>
    }
}

/// A button, and the menu that it opens. The menu closes when something in it is chosen.
#[component]
fn Menu(
    id: &'static str,
    label: &'static str,
    #[prop(optional, into)] hidden: Signal<bool>,
    /// Gets the button.
    #[prop(optional)]
    button: NodeRef<html::Button>,
    children: Children,
) -> impl IntoView {
    let menu = NodeRef::<html::Div>::new();
    let close = move |_| _ = menu.get_untracked().map(|menu| menu.hide_popover());

    view! {
        <button type="button" class="header-button opens" popovertarget=id hidden=hidden node_ref=button>{label}</button>
        <div class="header-menu" id=id popover="auto" node_ref=menu on:click=close>{children()}</div>
    }
}

#[component]
fn ClusterMenu() -> impl IntoView {
    let world = HeaderFacet::from_context();
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let button = NodeRef::<html::Button>::new();

    let open = move |dialog: SiteDialog| {
        // An index would not show the cluster that the dialog is about.
        if untrack(|| layout.is(Arrangement::Page)) {
            match dialog {
                SiteDialog::Share => world.go_to_cluster(),
                SiteDialog::NewCluster | SiteDialog::Clusters => router.go(&Route::Playground),
                SiteDialog::Search { .. } | SiteDialog::Report { .. } => {}
            }
        }
        // The dialog gives the focus back to where it was, and the chosen item is hidden by then.
        if let Some(button) = button.get_untracked() {
            dom::focus_element(&button);
        }
        dialogs.open(dialog);
    };
    // A lab has its own button to start again.
    let is_lab = move || world.lab.with(Option::is_some);

    view! {
        <Menu id="cluster-menu" label="Clusters" button>
            <p>"Open now: "<strong class="world-name">{world.name}</strong></p>
            <button type="button" hidden=is_lab on:click=move |_| open(SiteDialog::NewCluster)>"New cluster"</button>
            <button type="button" on:click=move |_| open(SiteDialog::Clusters)>"Your clusters"</button>
            <button type="button" on:click=move |_| open(SiteDialog::Share)>"Share"</button>
            <button type="button" on:click=|_| dom::tell_scripts("kubarium-save-offline")>"Save for offline use"</button>
            <button type="button" on:click=move |_| open(SiteDialog::Report { quote: None })>"Report a mistake"</button>
        </Menu>
    }
}

/// An item of the menu Layout.
#[derive(Clone, Copy, PartialEq)]
enum Item {
    For(Purpose),
    OnlyCluster,
    OnlyConsole,
}

const ITEMS: [(Item, &str, &str); 6] = [
    (Item::For(Purpose::Read), "Read", "Text, cluster and console"),
    (Item::For(Purpose::Practice), "Practice", "Text beside a tall console"),
    (Item::For(Purpose::Teach), "Teach", "Large cluster and console"),
    (Item::For(Purpose::OnlyText), "Only the text", ""),
    (Item::OnlyCluster, "Only the cluster", ""),
    (Item::OnlyConsole, "Only the console", ""),
];

#[component]
fn LayoutMenu() -> impl IntoView {
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    let is_single_pane = |route: &Route| matches!(route, Route::Cluster | Route::Console);

    let page_to_return_to = StoredValue::new(Route::Front);
    Effect::new(move || {
        let route = router.route.get();
        if !is_single_pane(&route) {
            page_to_return_to.set_value(route);
        }
    });

    let current = Memo::new(move |_| match (router.route.get(), layout.purpose.get()) {
        (_, Purpose::Teach) => Item::For(Purpose::Teach),
        (Route::Cluster, _) => Item::OnlyCluster,
        (Route::Console, _) => Item::OnlyConsole,
        (_, purpose) => Item::For(purpose),
    });
    let choose = move |chosen: Item| {
        match chosen {
            Item::OnlyCluster => router.go(&Route::Cluster),
            Item::OnlyConsole => router.go(&Route::Console),
            Item::For(Purpose::Teach) => {}
            _ if router.route.with_untracked(is_single_pane) => router.go(&page_to_return_to.get_value()),
            _ => {}
        }
        let purpose = if let Item::For(purpose) = chosen { purpose } else { Purpose::Read };
        layout.send(LayoutEvent::Purpose(purpose));
    };

    let item = move |(choice, label, about): (Item, &'static str, &'static str)| {
        view! {
            <button
                type="button"
                data-about=about
                aria-description=about
                aria-pressed=move || (current.get() == choice).to_string()
                on:click=move |_| choose(choice)
            >
                {label}
            </button>
        }
    };
    let hidden = Signal::derive(move || layout.narrow.get() || !layout.has_panes());
    view! {
        <Menu id="layout-menu" label="Layout" hidden>
            {ITEMS.map(item).collect_view()}
            <button
                type="button"
                hidden=move || !layout.is_lesson()
                data-about="Tabs and timeline"
                aria-pressed=move || layout.shows_all_tools.get().to_string()
                on:click=move |_| layout.shows_all_tools.update(|shows| *shows = !*shows)
            >
                "All tools"
            </button>
        </Menu>
    }
}

/// The logo: three members.
#[component]
pub fn BrandMark() -> impl IntoView {
    view! {
        <svg class="brand-mark" viewBox="0 0 24 24" width="24" height="24" aria-hidden="true">
            <rect x="1.5" y="1.5" width="21" height="21" rx="6" fill="none" stroke="currentColor" stroke-width="1.6" />
            <path d="M12 8 8 15h8z" fill="none" stroke="currentColor" stroke-width="1.4" />
            <circle class="leader" cx="12" cy="7.6" r="2.6" />
            <circle cx="7.6" cy="15.4" r="2.1" />
            <circle cx="16.4" cy="15.4" r="2.1" />
        </svg>
    }
}
