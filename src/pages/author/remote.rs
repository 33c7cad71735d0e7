//! Runs the commands and the blocks that the page around an embedded one sends, and returns their output.
//!
//! Each request brings a port for its answers. `npm/elements/requests.js` is the other side.

use super::{message, property, typist::Typist, with};
use crate::base::{dom, lazy::LazyView, route::Route, router::Router};
use crate::link::{
    embed::{self, Event},
    world_link::{AuthorFacet, Phase},
};
use js_sys::{Array, Object};
use leptos::prelude::*;
use std::{cell::RefCell, rc::Rc};
use tutorial::blocks::{self, Item, Role};
use tutorial::runner::{ENDLESS, End, News, Order, Stay, Ticket};
use tutorial::scripts;
use wasm_bindgen::{JsCast, JsValue};
use wasm_split_helpers::wasm_split;
use web_sys::{MessageEvent, MessagePort};

/// The most requests that can wait.
const WAITING_MAX: usize = 200;
/// The most bytes of a command or a file.
const BYTES_MAX: usize = 1 << 20;

struct Requests {
    router: Router,
    typist: Rc<Typist>,
    /// The unfinished ones, each with the id that the outer page has given it.
    open: RefCell<Vec<(JsValue, MessagePort, Ticket)>>,
    /// The page to return to when the console leaves the dock.
    undocked: RefCell<Option<Route>>,
}

#[wasm_split(views, fallible)]
pub fn lazy_remote() -> LazyView {
    Ok(ViewFn::from(Remote))
}

/// Accepts requests, and names their sender to the reader.
#[component]
fn Remote() -> impl IntoView {
    let router: Router = expect_context();
    let world = AuthorFacet::from_context();
    let sender = RwSignal::new(String::new());
    let requests =
        Rc::new(Requests { router, typist: Typist::of(world), open: RefCell::default(), undocked: RefCell::default() });
    if let Some(window) = dom::window() {
        let parent = property(&window, "parent");
        dom::listen(&window, "message", move |event: MessageEvent| {
            if property(&event, "source") == parent && requests.hear(&event) {
                let origin = event.origin();
                sender.set(origin.split_once("://").map_or("this page", |(_, host)| host).to_owned());
            }
        });
    }
    Effect::new(move |_| {
        sender.track();
        if matches!(world.phase.get(), Phase::Failed { .. }) {
            Typist::of(world).fail("The cluster is not running.");
        }
    });
    embed::tell(router, Event::Listening);
    let words =
        move || sender.with(|host| if host.is_empty() { String::new() } else { format!("with commands from {host}") });
    view! { <span class="sender">{words}</span> }
}

fn answer(port: &MessagePort, message: &Object) {
    // The outer page may no longer listen.
    let _ = port.post_message(message);
}

impl Requests {
    /// Takes a message of the outer page. Returns whether it was a request to run something.
    fn hear(self: &Rc<Self>, event: &MessageEvent) -> bool {
        let data = event.data();
        let (kind, id) = (property(&data, "type").as_string().unwrap_or_default(), property(&data, "id"));
        match (kind.as_str(), event.ports().get(0).dyn_into::<MessagePort>()) {
            ("kubarium-interrupt", _) => {
                let ticket = self.open.borrow().iter().find(|(of, ..)| *of == id).map(|(.., ticket)| *ticket);
                ticket.into_iter().for_each(|ticket| self.typist.stop(ticket));
            }
            ("kubarium-dock", _) => self.dock(property(&data, "isDocked").is_truthy()),
            ("kubarium-read", Ok(port)) => {
                answer(
                    &port,
                    &with(message("roles", roles(&data).iter().map(described).collect::<Array>()), "code", 0),
                );
            }
            (_, Ok(port)) => match order(&kind, &data) {
                Err(reason) => answer(&port, &message("error", reason)),
                Ok(_) if self.open.borrow().len() >= WAITING_MAX => {
                    answer(&port, &message("error", "200 commands are already waiting."));
                }
                Ok(order) => {
                    self.start(order, id, port);
                    return true;
                }
            },
            _ => {}
        }
        false
    }

    /// The dock only has room for the console.
    fn dock(&self, is_docked: bool) {
        let route = self.undocked.take().unwrap_or(self.router.route.get_untracked());
        self.undocked.replace(is_docked.then(|| route.clone()));
        self.router.route.set(if is_docked { Route::Console } else { route });
        if let Some(body) = dom::document().and_then(|page| page.body()) {
            let _ = body.class_list().toggle_with_force("docked", is_docked);
        }
    }

    fn start(self: &Rc<Self>, order: Order, id: JsValue, port: MessagePort) {
        if let Order::Block(block) = &order {
            answer(&port, &message("command", block.text()));
        }
        let (requests, own, is_hidden) = (self.clone(), port.clone(), matches!(order, Order::Hidden(_)));
        let ticket = self.typist.order(order, move |news| {
            if matches!(news, News::Ended(_)) {
                requests.open.borrow_mut().retain(|(_, port, _)| *port != own);
            }
            let status = message("status", news.status());
            let message = match news {
                News::Typed(..) => with(status, "started", true),
                News::Output(text) => message("output", text),
                News::Notice(text) => message("notice", text),
                News::Prompted => message("prompted", true),
                News::Exited(..) => return,
                News::Stays(Stay::Slow, _) if is_hidden => message("error", ENDLESS),
                News::Behind(_) | News::Stays(..) => status,
                News::Ended(End::Refused(reason)) => message("error", reason),
                News::Ended(End::Code(code)) => with(status, "code", *code),
                News::Ended(End::Open(_)) => with(status, "code", 0),
                News::Ended(End::Replaced) => with(status, "code", 130),
            };
            answer(&own, &message);
        });
        self.open.borrow_mut().push((id, port, ticket));
    }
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

/// The path of a file in the home directory.
fn in_home(name: &str) -> Result<String, &'static str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    if !name.chars().all(is_plain) || name.trim_matches('.').is_empty() {
        return Err("The name of a file can only have letters, digits, dots, hyphens and underscores.");
    }
    Ok(format!("~/{name}"))
}

#[cfg(test)]
mod tests {
    use super::in_home;

    #[test]
    fn a_file_stays_in_the_home_directory() {
        assert_eq!(in_home("a.yaml").unwrap(), "~/a.yaml");
        for name in ["", "..", "../a", "a b", "a;ls", "$(ls)"] {
            assert!(in_home(name).is_err(), "{name}");
        }
    }
}
