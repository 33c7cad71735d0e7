//! Takes the panes, the view and the inside from the address.

use super::{ClusterView, Layout, LayoutEvent, Purpose};
use crate::base::{inside, route::Route, router::Parameter, shown::ShownEvent};
use leptos::prelude::*;

pub fn follow(layout: Layout) {
    follow_route(layout);
    report_addresses(layout);
    follow_purpose(layout);
}

fn follow_route(layout: Layout) {
    let router = layout.router;
    let asks_for_console = router.embedded && router.has_flag(Parameter::Console);
    let navigated = move || layout.send(LayoutEvent::Navigated { asks_for_console });
    navigated();
    Effect::watch(move || router.route.track(), move |_, _, _| navigated(), false);

    Effect::new(move |_| {
        // A link to the current page switches back to it from another tab.
        router.visits.track();
        router.route.track();
        layout.send(LayoutEvent::Visited);
    });
}

/// Opens each page with the view and the inside of its address.
fn report_addresses(layout: Layout) {
    let Layout { router, shown, .. } = layout;
    // These addresses only enlarge a pane of the page before.
    let page = Memo::new(move |before: Option<&Route>| match (router.route.get(), before) {
        (Route::Cluster | Route::Console, Some(before)) => before.clone(),
        (route, _) => route,
    });
    let report = move |is_new_page: bool| {
        if is_new_page {
            let asked = router.parameter(Parameter::View).as_deref().and_then(ClusterView::named);
            // The page /etcd has no tabs that would lead back from another view.
            let asked = asked.filter(|_| !layout.is_etcd());
            shown.send(ShownEvent::Navigated { usual: layout.usual_view(), asked });
        }
        if is_new_page || !router.embedded {
            inside::read_address(router, shown);
        }
    };
    let address = move || {
        router.visits.track();
        router.has_returned.track();
        page.get()
    };

    untrack(|| report(true));
    Effect::watch(address, move |page, before, _| report(Some(page) != before), false);
    inside::write_address(router, shown);
}

/// Takes the layout that the address asks for, now and after each link.
fn follow_purpose(layout: Layout) {
    let router = layout.router;
    // A link leads to a page, which the layout for teaching would hide.
    let stop_teaching = move || {
        if layout.purpose.get_untracked() == Purpose::Teach {
            layout.send(LayoutEvent::Purpose(Purpose::Read));
        }
    };
    let apply = move || match router.parameter(Parameter::Layout) {
        Some(name) => {
            layout.send(LayoutEvent::Working(true));
            layout.send(LayoutEvent::Purpose(Purpose::named(&name)));
        }
        None => stop_teaching(),
    };
    apply();

    // In a frame, every address has the parameters of the first.
    let follow = move || if router.embedded { stop_teaching() } else { apply() };
    Effect::watch(move || router.visits.track(), move |_, _, _| follow(), false);
}
