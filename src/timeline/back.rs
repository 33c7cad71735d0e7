//! Goes back to the time before an input.

use super::clock_text;
use crate::reactive::{each, on};
use crate::{
    parts::{Parts, opened_dialog},
    world_link::WorldLink,
};
use leptos::prelude::*;
use protocol::{Fault, Input, Logged};
use web_sys::Event;

/// The most inputs in the list, latest first.
const OFFERED: usize = 200;

/// The dialog, which opens when it is created.
#[component]
pub fn Back() -> impl IntoView {
    let world: WorldLink = expect_context();
    let parts: Parts = expect_context();
    let dialog = opened_dialog();
    let close = move || {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
    };
    let moment = move |(place, logged): &(usize, Logged)| {
        let (time, words) = (clock_text(logged.at), words(&logged.input));
        let place = *place;
        let label = format!("Before {words}, at {time}");
        let go = move |_| {
            close();
            world.rewind(place);
        };
        view! {
            <li>
                <button type="button" aria-label=label on:click=on(go)>
                    <span class="clock">{time}</span>
                    <code>{words}</code>
                </button>
            </li>
        }
    };
    let mut inputs: Vec<(usize, Logged)> = world.inputs().into_iter().enumerate().collect();
    // Keys typed in a program belong to its command.
    inputs.retain(|(_, logged)| !matches!(logged.input, Input::Keys { .. } | Input::Resize { .. }));
    let advice = match inputs.len() {
        0 => "Nothing has been typed or done in this cluster yet, so there is nothing to go back to.",
        1..=OFFERED => {
            "The cluster is rebuilt and stops right before the step you choose. What came after is put aside, and you can bring it back."
        }
        _ => {
            "The cluster is rebuilt and stops right before the step you choose. The list shows the latest 200 steps. What came after is put aside, and you can bring it back."
        }
    };
    view! {
        <dialog class="search back" aria-labelledby="back" node_ref=dialog on:close=on(move |_: Event| parts.dialog.set(None))>
            <h2 id="back">"Go back to before…"</h2>
            <p class="quiet">{advice}</p>
            <ul>{each(inputs.iter().rev().take(OFFERED).map(moment))}</ul>
            <div class="actions">
                <button type="button" class="button" on:click=on(move |_| close())>"Cancel"</button>
            </div>
        </dialog>
    }
}

/// Describes an input for the learner.
fn words(input: &Input) -> String {
    match input {
        Input::Submit { text, .. } => text.lines().next().filter(|line| !line.is_empty()).unwrap_or("Enter").to_owned(),
        Input::Interrupt { .. } => "Ctrl-C".to_owned(),
        Input::EndOfInput { .. } => "Ctrl-D".to_owned(),
        Input::Fault { component, fault } => format!("{} {component}", done(*fault)),
        Input::Drop { .. } => "dropping a message".to_owned(),
        Input::Delay { .. } => "delaying a message".to_owned(),
        Input::OpenTerminal { .. } => "opening a terminal".to_owned(),
        Input::CloseTerminal { .. } => "closing a terminal".to_owned(),
        Input::Outside(_) => "a request of a real client".to_owned(),
        Input::Keys { .. } => "typing in a program".to_owned(),
        Input::Resize { .. } => "resizing a terminal".to_owned(),
        Input::Traffic { service, is_on: true, .. } => format!("sending traffic to {service}"),
        Input::Traffic { service, is_on: false, .. } => format!("stopping the traffic to {service}"),
        Input::Files(parcel) => match parcel.files.as_slice() {
            [file] => format!("writing {}", file.path),
            files => format!("adding {} files", files.len()),
        },
        Input::Fetched { address, .. } => format!("fetching {address}"),
    }
}

fn done(fault: Fault) -> &'static str {
    match fault {
        Fault::Kill => "killing",
        Fault::Stop => "stopping",
        Fault::Restart => "restarting",
        Fault::Pause => "pausing",
        Fault::Resume => "resuming",
        Fault::CutOff => "cutting off",
        Fault::Reconnect => "reconnecting",
        Fault::SlowDisk => "slowing the disk of",
        Fault::NormalDisk => "mending the disk of",
        Fault::StopClock => "stopping the clock of",
        Fault::StartClock => "starting the clock of",
        Fault::CutOutgoing => "cutting what is sent by",
        Fault::CutIncoming => "cutting what is sent to",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::TerminalId;

    fn check(input: Input, expected: &str) {
        assert_eq!(words(&input), expected);
    }

    #[test]
    fn a_moment_is_named_after_the_next_input() {
        let terminal = TerminalId(0);
        check(Input::Submit { terminal, text: "etcdctl put a b\netcdctl get a".into() }, "etcdctl put a b");
        check(Input::Submit { terminal, text: String::new() }, "Enter");
        check(Input::Fault { component: "etcd-1".into(), fault: Fault::Kill }, "killing etcd-1");
    }
}
