//! A stored setting as a signal.

use super::{Kind, change, read, watch};
use leptos::prelude::*;
use std::str::FromStr;

thread_local! {
    /// Notified when a setting may have changed, so that all views of one setting agree.
    static CHANGES: ArcTrigger = ArcTrigger::new();
}

/// A setting and its setter. It is stored as the text of `Display`, and is `default` while no valid text is stored.
///
/// It follows other tabs and imports. In an embedded page, or if the browser refuses it, it lasts until the page closes.
pub fn use_setting<T>(kind: Kind, default: T) -> (Signal<T>, SignalSetter<T>)
where
    T: FromStr + ToString + Clone + PartialEq + Send + Sync + 'static,
{
    let notify = || CHANGES.with(Notify::notify);
    watch(notify);

    let value = Memo::new(move |_| {
        CHANGES.with(Track::track);
        let stored = Some(read(kind)).filter(|text| !text.is_empty());
        stored.and_then(|text| text.parse().ok()).unwrap_or_else(|| default.clone())
    });
    let set_value = SignalSetter::map(move |value: T| {
        change(kind, |_| value.to_string());
        notify();
    });
    (value.into(), set_value)
}
