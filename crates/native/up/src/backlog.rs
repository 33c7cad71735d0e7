//! The messages of a call that wait for its client. The world waits for nobody, so their bytes have a limit.

use machine_api::Arrival;
use net::{Code, Response, Status};
use sim::Payload;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::task::Poll;
use tokio::sync::mpsc;

/// How much can wait, and what happens beyond it.
#[derive(Clone, Copy)]
pub enum Limit {
    /// A watch of Kubernetes ends without an error, as on a real server, and its client resumes it.
    Watch,
    /// Other streams fail.
    Stream,
    /// The world sends a file or a database at once.
    Transfer,
}

impl Limit {
    fn bytes(self) -> usize {
        match self {
            Self::Watch => 4 << 20,
            Self::Stream => 32 << 20,
            Self::Transfer => 256 << 20,
        }
    }
}

/// Messages with the bytes for which they count.
type Queue = Mutex<mpsc::UnboundedReceiver<(Arrival, usize)>>;

/// The world's end.
pub struct Sender {
    queue: mpsc::UnboundedSender<(Arrival, usize)>,
    waiting: Arc<AtomicUsize>,
    unread: Weak<Queue>,
    limit: Limit,
    has_begun: bool,
}

/// The client's end.
pub struct Receiver {
    queue: Arc<Queue>,
    waiting: Arc<AtomicUsize>,
}

pub fn channel(limit: Limit) -> (Sender, Receiver) {
    let ((sender, queue), waiting) = (mpsc::unbounded_channel(), Arc::<AtomicUsize>::default());
    let queue = Arc::new(Mutex::new(queue));
    (
        Sender { queue: sender, unread: Arc::downgrade(&queue), waiting: waiting.clone(), limit, has_begun: false },
        Receiver { queue, waiting },
    )
}

/// About the bytes that a message takes in memory.
pub fn size(arrival: &Arrival) -> usize {
    let content = match arrival {
        Arrival::Answer { result: Ok(response), .. } | Arrival::Item { response, .. } => match response {
            Response::Http(part) => part.body.len(),
            other => other.size() as usize,
        },
        _ => 0,
    };
    size_of::<Arrival>() + content
}

impl Sender {
    /// Returns whether the call goes on.
    pub fn send(&mut self, arrival: Arrival) -> bool {
        // The first message of a watch has all objects, however fast the client is.
        let size = if std::mem::replace(&mut self.has_begun, true) { size(&arrival) } else { 0 };
        match arrival {
            Arrival::Item { id, .. } if self.waiting.fetch_add(size, Ordering::Relaxed) > self.limit.bytes() => {
                // A client that never reads again would keep them in memory.
                if let Some(Ok(mut unread)) = self.unread.upgrade().as_deref().map(Mutex::lock) {
                    while unread.try_recv().is_ok() {}
                }
                let code = if matches!(self.limit, Limit::Watch) { Code::Ok } else { Code::Unavailable };
                let why = format!("Kubarium ends a stream when {} MiB wait for its client", self.limit.bytes() >> 20);
                let _ = self.queue.send((Arrival::End { id, status: Status::new(code, why) }, 0));
                false
            }
            Arrival::Item { .. } => self.queue.send((arrival, size)).is_ok(),
            _ => self.queue.send((arrival, 0)).is_ok(),
        }
    }
}

impl Receiver {
    pub async fn recv(&mut self) -> Option<Arrival> {
        let next = std::future::poll_fn(|context| {
            self.queue.lock().map_or(Poll::Ready(None), |mut queue| queue.poll_recv(context))
        });
        let (arrival, size) = next.await?;
        self.waiting.fetch_sub(size, Ordering::Relaxed);
        Some(arrival)
    }

    pub fn is_closed(&self) -> bool {
        self.queue.lock().is_ok_and(|queue| queue.is_closed())
    }
}

#[tokio::test]
async fn only_unread_bytes_end_a_watch() {
    let item = Arrival::Item { id: 1, response: net::HttpResponse::json(200, vec![0; 3 << 20]).into() };
    let (mut sender, mut receiver) = channel(Limit::Watch);
    for _ in 0..10 {
        assert!(sender.send(item.clone()));
        receiver.recv().await;
    }
    assert_eq!([(); 3].map(|()| sender.send(item.clone())), [true, true, false]);
    assert!(matches!(receiver.recv().await, Some(Arrival::End { .. })));
}
