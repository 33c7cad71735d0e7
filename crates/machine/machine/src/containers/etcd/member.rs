//! The handle of `etcd` in a container to its member. While the program waits for events, it also serves the member's
//! ports and looks for its peers.

use super::{Place, peers, ports};
use crate::hosting::Launched;
use etcd_api::log::LogView;
use images::net::Listening;
use program::host::{Event, Launch, Listen, Member};
use shell::{LocalBoxFuture, Process, race};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

/// What the handle shares with its work.
#[derive(Default)]
struct Shared {
    launched: Option<Launched>,
    /// The URLs of the other members.
    peer_urls: Vec<String>,
    /// The ports that it has bound in the container's own network.
    bound: Vec<u16>,
}

pub(super) struct Supervised {
    place: Rc<Place>,
    shared: Rc<RefCell<Shared>>,
    /// It only ends if a port is in use, with that error.
    work: Option<LocalBoxFuture<'static, String>>,
    /// The events of such a failure.
    failure: VecDeque<Event>,
    listens: Vec<Listen>,
    /// Its ports in the node's network, for the kubelet's probes.
    on_node: Option<Listening>,
}

impl Supervised {
    pub fn new(place: &Rc<Place>, process: &Process, launch: Launch) -> Self {
        let listens = [&launch.peers[..], &launch.clients, &launch.metrics].concat();
        let shared = Rc::<RefCell<Shared>>::default();
        let work = work(place.clone(), process.clone(), shared.clone(), launch, listens.clone());

        place.members.set(place.members.get() + 1);
        Self {
            place: place.clone(),
            shared,
            work: Some(Box::pin(work)),
            failure: VecDeque::new(),
            listens,
            on_node: None,
        }
    }

    fn poll_event(&mut self, context: &mut Context<'_>) -> Poll<Event> {
        if let Some(Poll::Ready(text)) = self.work.as_mut().map(|work| work.as_mut().poll(context)) {
            let line = LogView { at: 0, level: "fatal".into(), text, caller: String::new(), fields: String::new() };
            self.failure.extend([Event::Line(line), Event::Ended { code: 1 }]);
            self.work = None;
        }
        if let Some(event) = self.failure.pop_front() {
            return Poll::Ready(event);
        }

        let shared = &mut *self.shared.borrow_mut();
        let Some(launched) = &mut shared.launched else { return Poll::Pending };
        let event = ready!(launched.next().as_mut().poll(context));

        match &event {
            Event::Peers(urls) => shared.peer_urls.clone_from(urls),
            Event::Started { .. } if !self.place.container.has_own_network => {
                self.on_node = Some(self.place.pod_net.listen(ports::numbers(&self.listens)));
            }
            _ => {}
        }
        Poll::Ready(event)
    }
}

/// Opens the ports, starts the member, and then keeps its routes up to date.
async fn work(
    place: Rc<Place>,
    process: Process,
    shared: Rc<RefCell<Shared>>,
    launch: Launch,
    listens: Vec<Listen>,
) -> String {
    let is_adopted = place.has_orphan.take();
    let has_own_network = place.container.has_own_network;

    for port in ports::numbers(&listens).into_iter().filter(|_| has_own_network) {
        if !is_adopted && let Err(error) = ports::bind(&place, &listens, port).await {
            return error;
        }
        shared.borrow_mut().bound.push(port);
    }

    let run = async {
        let own_urls = &launch.config.advertise_peer_urls;
        let initial = launch.config.initial_cluster.iter().map(|(_, url)| url).filter(|url| !own_urls.contains(url));
        shared.borrow_mut().peer_urls = initial.cloned().collect();

        let mut finder = peers::Finder::new(&place.pod_net, &process);
        let mut order = place.order(launch);
        if let Some(container) = order.container.as_mut().filter(|_| has_own_network && !is_adopted) {
            let urls = shared.borrow().peer_urls.clone();
            container.routes = finder.update(&urls).await.unwrap_or_default();
        }
        shared.borrow_mut().launched = Some(place.hosting.launch_ordered(order));

        if !has_own_network {
            return std::future::pending::<()>().await;
        }
        loop {
            process.sleep(peers::RETRY_INTERVAL).await;
            let urls = shared.borrow().peer_urls.clone();
            if let Some(routes) = finder.update(&urls).await {
                shared.borrow().launched.iter().for_each(|launched| launched.route(routes.clone()));
            }
        }
    };

    race(ports::serve(&place, &listens), run).await;
    std::future::pending().await
}

impl Member for Supervised {
    fn next(&mut self) -> LocalBoxFuture<'_, Event> {
        Box::pin(poll_fn(|context| self.poll_event(context)))
    }

    fn terminate(&self) {
        self.shared.borrow().launched.iter().for_each(Launched::terminate);
    }
}

impl Drop for Supervised {
    fn drop(&mut self) {
        let bound = std::mem::take(&mut self.shared.borrow_mut().bound);
        self.place.pod_net.unbind(|port| bound.contains(&port));
        self.place.members.set(self.place.members.get() - 1);
    }
}
