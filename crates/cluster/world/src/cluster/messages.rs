//! The learner's machine on the simulated network: converts the messages of its programs to and from those of the
//! servers.

use kube_runtime::Msg as Carried;
use machine_api::{Arrival, Message};
use net::Message as Msg;
use sim::{Input, Mail, NodeId};

/// Converts a program's message to one for a server.
pub(crate) fn for_member(message: Message) -> Msg {
    match message {
        Message::Call { id, token, request } => Msg::Call { id, token, request },
        Message::More { id, request } => Msg::StreamSend { id, request },
        Message::Cancel { id } => Msg::Cancel { id },
        Message::Dial { id } => Msg::Dial { id },
        Message::Reject { address, error } => Msg::Rejected { address, error },
    }
}

/// The request of a process to its machine, if the mail is one.
pub(crate) fn machine_request(mail: &Mail<Carried>) -> Option<(NodeId, Carried)> {
    match &mail.input {
        Input::Message {
            from,
            msg:
                msg @ (Carried::Exec { .. }
                | Carried::Signal { .. }
                | Carried::Append { .. }
                | Carried::Write { .. }
                | Carried::StoreCertificates { .. }
                | Carried::Listening),
        } => Some((*from, msg.clone())),
        _ => None,
    }
}

/// Converts mail to an event for a program; `None` if it is not for a program.
pub(crate) fn arrival(mail: Mail<Carried>) -> Option<Arrival> {
    Some(match mail.input {
        Input::Message { msg: Carried::Net(Msg::Reply { id, result }), .. } => Arrival::Answer { id, result },
        Input::Message { msg: Carried::Net(Msg::Accepted { id }), .. } => Arrival::Accepted { id },
        Input::Message { msg: Carried::Net(Msg::StreamItem { id, response }), .. } => Arrival::Item { id, response },
        Input::Message { msg: Carried::Net(Msg::StreamEnd { id, status }), .. } => Arrival::End { id, status },
        Input::Refused {
            msg: Carried::Net(Msg::Call { id, .. } | Msg::StreamSend { id, .. } | Msg::Dial { id }),
            ..
        } => Arrival::Refused { id },
        Input::Disconnected { peer } => Arrival::Disconnected { peer },
        _ => return None,
    })
}
