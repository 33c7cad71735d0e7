//! Runs the commands and the blocks that the page around an embedded one sends, and returns their output.
//!
//! Each request brings a port for its answers. `npm/elements/requests.js` is the other side.

use super::typist::{Typist, use_typist};
use super::{message, property, with};
use crate::base::{
    dom,
    layout::mark_page,
    lazy::{LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::{
    embed::{self, Event},
    world_link::{AuthorFacet, Phase},
};
use js_sys::{Array, Object};
use leptos::{ev, prelude::*};
use page::embed::in_home;
use tutorial::blocks::{self, Item, Role};
use tutorial::runner::{ENDLESS, End, News, Order, Stay, Ticket};
use tutorial::{play::INTERRUPTED, scripts};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, MessagePort};

/// The most requests that can wait.
const WAITING_MAX: usize = 200;
/// The most bytes of a command or a file.
const BYTES_MAX: usize = 1 << 20;

/// What the outer page asks for.
enum Request {
    /// Press Ctrl-C for the order with this id.
    Interrupt(JsValue),
    /// Show only the console, or the page again.
    Dock(bool),
    /// Describe these roles of its blocks.
    Read(Vec<Role>, MessagePort),
    /// Run an order, or say why the message is none.
    Run { id: JsValue, order: Result<Order, &'static str>, port: MessagePort },
}

impl Request {
    /// `None` for a message that is meant for another listener.
    fn of(event: &MessageEvent) -> Option<Self> {
        let data = event.data();
        let kind = property(&data, "type").as_string().unwrap_or_default();
        let id = property(&data, "id");
        let port = event.ports().get(0).dyn_into::<MessagePort>().ok();

        Some(match kind.as_str() {
            "kubarium-interrupt" => Self::Interrupt(id),
            "kubarium-dock" => Self::Dock(property(&data, "isDocked").is_truthy()),
            "kubarium-read" => Self::Read(roles(&data), port?),
            _ => Self::Run { id, port: port?, order: order(&kind, &data) },
        })
    }
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_remote() -> LazyView {
    Ok(ViewFn::from(Remote))
}

/// Accepts requests, and names their sender to the reader.
#[component]
fn Remote() -> impl IntoView {
    let router: Router = expect_context();
    let world = AuthorFacet::from_context();
    let orders = Orders { typist: use_typist(), open: StoredValue::new_local(Vec::new()) };
    let dock = use_dock(router);
    // The host of the page that has sent the latest order.
    let sender = RwSignal::new(None::<String>);

    dom::listen(window(), ev::message, move |event| {
        if property(&event, "source") != property(&window(), "parent") {
            return;
        }

        match Request::of(&event) {
            None => {}
            Some(Request::Interrupt(id)) => orders.interrupt(&id),
            Some(Request::Dock(is_docked)) => dock(is_docked),
            Some(Request::Read(roles, port)) => {
                let roles: Array = roles.iter().map(described).collect();
                answer(&port, &with(message("roles", roles), "code", 0));
            }
            Some(Request::Run { id, order, port }) => match order.and_then(|order| orders.start(id, order, &port)) {
                Ok(()) => {
                    sender.set(Some(event.origin().split_once("://").map_or("this page", |(_, host)| host).into()))
                }
                Err(reason) => answer(&port, &message("error", reason)),
            },
        }
    });
    Effect::new(move || {
        // An order can also arrive after the failure.
        sender.track();
        if matches!(world.phase.get(), Phase::Failed { .. }) {
            orders.typist.fail("The cluster is not running.");
        }
    });
    embed::tell(router, Event::Listening);

    view! { <span class="sender">{move || sender.get().map(|host| format!("with commands from {host}"))}</span> }
}

/// Returns a function that puts the page into the dock, which only has room for the console, or takes it out.
fn use_dock(router: Router) -> impl Fn(bool) + Copy {
    // While the page is docked, the route to return to.
    let undocked_route = RwSignal::new(None::<Route>);
    Effect::new(move || {
        if undocked_route.read().is_some() {
            mark_page("docked");
        }
    });

    move |is_docked| {
        let route = undocked_route.get_untracked().unwrap_or(router.route.get_untracked());
        undocked_route.set(is_docked.then(|| route.clone()));
        router.route.set(if is_docked { Route::Console } else { route });
    }
}

/// The orders of the outer page; a handle that can be copied.
#[derive(Clone, Copy)]
struct Orders {
    typist: Typist,
    /// The unfinished ones, each with the id that the outer page has given it.
    open: StoredValue<Vec<(JsValue, Ticket)>, LocalStorage>,
}

impl Orders {
    fn start(self, id: JsValue, order: Order, port: &MessagePort) -> Result<(), &'static str> {
        if self.open.read_value().len() >= WAITING_MAX {
            return Err("200 commands are already waiting.");
        }
        if let Order::Block(block) = &order {
            answer(port, &message("command", block.text()));
        }

        let is_hidden = matches!(order, Order::Hidden(_));
        let ticket = self.typist.order(order);
        self.open.write_value().push((id, ticket));

        let port = port.clone();
        self.typist.listen(ticket, move |news| {
            if matches!(news, News::Ended(_)) {
                self.open.write_value().retain(|(_, other)| *other != ticket);
            }
            if let Some(message) = report(news, is_hidden) {
                answer(&port, &message);
            }
        });
        Ok(())
    }

    fn interrupt(self, id: &JsValue) {
        if let Some((_, ticket)) = self.open.read_value().iter().find(|(other, _)| other == id) {
            self.typist.stop(*ticket);
        }
    }
}

fn answer(port: &MessagePort, message: &Object) {
    // The outer page may no longer listen.
    let _ = port.post_message(message);
}

/// The message that tells the outer page of news about its order.
fn report(news: &News, is_hidden: bool) -> Option<Object> {
    let status = message("status", news.status());
    Some(match news {
        News::Typed(..) => with(status, "started", true),
        News::Output(text) => message("output", text),
        News::Notice(text) => message("notice", text),
        News::Prompted => message("prompted", true),
        News::Exited(..) => return None,
        News::Stays(Stay::Slow, _) if is_hidden => message("error", ENDLESS),
        News::Behind(_) | News::Stays(..) => status,
        News::Ended(End::Refused(reason)) => message("error", reason),
        News::Ended(End::Code(code)) => with(status, "code", *code),
        News::Ended(End::Open(_)) => with(status, "code", 0),
        News::Ended(End::Replaced) => with(status, "code", INTERRUPTED),
    })
}

/// What a request asks to run.
fn order(kind: &str, data: &JsValue) -> Result<Order, &'static str> {
    let text = |name| match property(data, name).as_string() {
        Some(text) if text.len() > BYTES_MAX => Err("It is larger than 1 MiB."),
        text => text.ok_or("A command must be a string."),
    };
    Ok(match kind {
        "kubarium-run" => Order::Script(text("command")?),
        "kubarium-write" => Order::Hidden(scripts::writing(&in_home(&text("name")?)?, &text("text")?)),
        "kubarium-setup" => Order::Hidden(scripts::setup(&lesson::unix_text(&text("text")?))),
        "kubarium-add-ons" => Order::Hidden(scripts::add_ons()),
        "kubarium-block" => {
            match property(data, "index").as_f64().and_then(|at| roles(data).into_iter().nth(at as usize)) {
                Some(Role::Run(block) | Role::Save(_, block)) => Order::Block(block),
                Some(Role::Setup(script)) => Order::Hidden(script),
                _ => return Err("This block has no commands."),
            }
        }
        _ => return Err("This request needs a later version of Kubarium's files."),
    })
}

/// The roles of the outer page's parts, which `npm/elements/blocks.js` lists.
fn roles(data: &JsValue) -> Vec<Role> {
    let item = |item: JsValue| {
        let text = |name| property(&item, name).as_string().filter(|text| text.len() <= BYTES_MAX).unwrap_or_default();
        match text("kind").as_str() {
            "code" => Item::Code { info: text("info"), text: text("text"), line: 1 },
            "comment" => Item::Comment(text("text")),
            "heading" => Item::Heading,
            _ => Item::Prose(text("text")),
        }
    };
    blocks::roles(&property(data, "items").dyn_into::<Array>().unwrap_or_default().iter().map(item).collect::<Vec<_>>())
}

fn described(role: &Role) -> Object {
    match role {
        Role::Setup(_) => message("isSetup", true),
        Role::Mistake(what) => message("mistake", what),
        role => message("label", role.label()),
    }
}
