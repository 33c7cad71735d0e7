//! The header of every page: a door for each feature, and the menus for the cluster and the layout.

use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    layout::{Layout, Purpose, piece},
    route::Route,
    router::Router,
};
use crate::link::{theme::ThemeButton, world_link::HeaderFacet};
use crate::pages::notes::search::SearchButton;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, MouseEvent};

#[component]
pub fn Header() -> impl IntoView {
    let layout: Layout = expect_context();
    view! {
        <a class="skip-link" href="#main">"Skip to the content"</a>
        <a class="skip-link" href="#console-input" hidden=move || layout.is_wide()>"Skip to the console"</a>
        <header class="site-header">
            {piece(|| view! { <Doors /> }.into_any())}
            {piece(layout_menu)}
            {piece(cluster_menu)}
            {piece(|| view! { <SearchButton /><ThemeButton /> }.into_any())}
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
        let current = move || (door_of(router.route.get()) == route).then_some("page");
        view! { <a href=href aria-current=current>{label}</a> }
    };
    view! {
        <a class="brand" href=router.href(&Route::Front)><BrandMark />"Kubarium"</a>
        <button type="button" class="header-button nav-button" popovertarget="site-nav">"Menu"</button>
        <nav class="site-nav" id="site-nav" popover="auto" aria-label="Site" on:click=close>
            {lesson::site::DOORS.map(door).collect_view()}
        </nav>
    }
}

/// The link of the header that leads to a page.
fn door_of(route: Route) -> Route {
    match route {
        Route::Tour | Route::Tracks | Route::Track(_) | Route::Today | Route::Notes | Route::Note(_) => Route::Learn,
        Route::Etcd => Route::Playground,
        Route::Lab(_) => Route::Labs,
        route => route,
    }
}

/// Closes the menu in which something was chosen.
fn close(event: MouseEvent) {
    if let Some(menu) = event.current_target().and_then(|menu| menu.dyn_into::<HtmlElement>().ok()) {
        // It fails if the menu is not open, like the links on a wide screen.
        let _ = menu.hide_popover();
    }
}

fn cluster_menu() -> AnyView {
    let world = HeaderFacet::from_context();
    let dialogs = use_dialogs();
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    let is_lab = move || world.lab.with(Option::is_some);
    let name = move || world.name.get();
    let item = move |(dialog, label): (SiteDialog, &'static str)| {
        // A lab has its own button to start again.
        let is_new_cluster = dialog == SiteDialog::NewCluster;
        let is_hidden = move || is_new_cluster && is_lab();
        let open = move |_| {
            // An index would not show the cluster that the dialog is about.
            if untrack(|| layout.is_wide()) {
                if dialog == SiteDialog::Share { world.go_to_cluster() } else { router.go(&Route::Playground) }
            }
            // The dialog gives the focus back to where it was, and this item is hidden by then.
            crate::base::dom::focus_first("[popovertarget=cluster-menu]");
            dialogs.open(dialog.clone());
        };
        view! { <button type="button" hidden=is_hidden on:click=open>{label}</button> }
    };
    let items = [
        (SiteDialog::NewCluster, "New cluster"),
        (SiteDialog::Clusters, "Your clusters"),
        (SiteDialog::Share, "Share"),
    ];
    view! {
        <button type="button" class="header-button opens" popovertarget="cluster-menu">"Clusters"</button>
        <div class="header-menu" id="cluster-menu" popover="auto" on:click=close>
            <p>"Open now: "<strong class="world-name">{name}</strong></p>
            {items.map(item).collect_view()}
            <button type="button" data-report="">"Report a mistake"</button>
        </div>
    }
    .into_any()
}

/// An item of the menu Layout.
#[derive(Clone, PartialEq)]
enum Arrangement {
    For(Purpose),
    Text,
    /// A single pane that has an address.
    At(Route),
}

fn layout_menu() -> AnyView {
    let (layout, router): (Layout, Router) = (expect_context(), expect_context());
    let is_single = |route: &Route| matches!(route, Route::Cluster | Route::Console);
    // The page to return to from a single pane.
    let page = StoredValue::new(Route::Tour);
    Effect::new(move |_| {
        Some(router.route.get()).into_iter().filter(|route| !is_single(route)).for_each(|route| page.set_value(route))
    });
    let current = move || match (router.route.get(), layout.purpose.get()) {
        (_, Purpose::Teach) => Arrangement::For(Purpose::Teach),
        (route, _) if is_single(&route) => Arrangement::At(route),
        _ if layout.notes_fill.get() => Arrangement::Text,
        (_, purpose) => Arrangement::For(purpose),
    };
    let choose = move |chosen: &Arrangement| {
        match chosen {
            Arrangement::At(route) => router.go(route),
            Arrangement::For(Purpose::Teach) => {}
            _ if router.route.with_untracked(is_single) => router.go(&page.get_value()),
            _ => {}
        }
        layout.notes_fill.set(*chosen == Arrangement::Text);
        layout.purpose.set(if let Arrangement::For(purpose) = chosen { *purpose } else { Purpose::Read });
    };
    let item = move |(own, label, about): (Arrangement, &'static str, &'static str)| {
        let chosen = own.clone();
        view! {
            <button type="button" data-about=about aria-description=about aria-pressed=move || (current() == own).to_string() on:click=move |_| choose(&chosen)>
                {label}
            </button>
        }
    };
    let items = [
        (Arrangement::For(Purpose::Read), "Read", "Text, cluster and console"),
        (Arrangement::For(Purpose::Practice), "Practice", "Text beside a tall console"),
        (Arrangement::For(Purpose::Teach), "Teach", "Large cluster and console"),
        (Arrangement::Text, "Only the text", ""),
        (Arrangement::At(Route::Cluster), "Only the cluster", ""),
        (Arrangement::At(Route::Console), "Only the console", ""),
    ];
    view! {
        <button type="button" class="header-button opens" popovertarget="layout-menu" hidden=move || layout.narrow.get() || !layout.has_panes()>
            "Layout"
        </button>
        <div class="header-menu" id="layout-menu" popover="auto" on:click=close>{items.map(item).collect_view()}</div>
    }
    .into_any()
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
