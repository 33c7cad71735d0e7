//! Lets a task wait for what event handlers send it.

use crate::base::dom;
use std::task::{Poll, Waker};
use std::{cell::RefCell, collections::VecDeque, rc::Rc};
use web_sys::Element;

/// How often a waiting task looks whether its element is still on the page, in milliseconds.
const LOOK_MS: i32 = 1_000;

/// A queue with one reader.
pub struct Inbox<T> {
    items: RefCell<VecDeque<T>>,
    reader: RefCell<Option<Waker>>,
    owner: Element,
}

impl<T: 'static> Inbox<T> {
    /// An inbox that closes when `owner` leaves the page.
    pub fn new(owner: &Element) -> Rc<Self> {
        let inbox = Rc::new(Self { items: RefCell::default(), reader: RefCell::default(), owner: owner.clone() });
        inbox.clone().watch_owner();
        inbox
    }

    fn watch_owner(self: Rc<Self>) {
        dom::after(LOOK_MS, move || if self.owner.is_connected() { self.watch_owner() } else { self.wake() });
    }

    fn wake(&self) {
        self.reader.take().into_iter().for_each(Waker::wake);
    }

    pub fn push(&self, item: T) {
        self.items.borrow_mut().push_back(item);
        self.wake();
    }

    /// The oldest item.
    ///
    /// # Errors
    /// If the inbox is closed, so that the task ends.
    pub async fn next(&self) -> Result<T, String> {
        std::future::poll_fn(|context| {
            if !self.owner.is_connected() {
                return Poll::Ready(Err("you have left the page".to_owned()));
            }
            self.reader.replace(Some(context.waker().clone()));
            self.items.borrow_mut().pop_front().map_or(Poll::Pending, |item| Poll::Ready(Ok(item)))
        })
        .await
    }
}
