//! The story of a command that only reads: the request, the components that forward it, and the answer.

use super::words::component;
use crate::stories::{Step, is_learner, program};
use crate::words::sentence;
use kube_api::{Verb, built_in, find};
use kube_runtime::Msg;
use net::{HttpRequest, Message, Request, Response};
use protocol::{CommandView, STEPS_MAX};
use sim::{EventId, Kind};
use world::cluster::{Cluster, LEARNER_NAME};

/// The steps of the last request from the learner's machine to the API server.
pub(super) fn steps(cluster: &Cluster, command: &CommandView) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    let mut pairs: Vec<(sim::NodeId, sim::NodeId)> = Vec::new();
    let begin = |steps: &mut Vec<Step>, words: &str, about: [&str; 2]| {
        if steps.len() < STEPS_MAX {
            steps.push(Step { caption: words.to_owned(), about: about.map(str::to_owned).into(), ..Step::default() });
        }
    };
    for record in cluster.sim.trace().since(EventId(0)).filter(|record| record.cause.root == command.id) {
        let Kind::Sent { to, msg, .. } = &record.kind else { continue };
        let (from, at) = (cluster.name_of(record.node), cluster.name_of(*to));
        let is_new = !pairs.contains(&(record.node, *to));
        match &**msg {
            Msg::Net(Message::Call { request: Request::Http(http), .. }) if is_learner(cluster, record.node) => {
                let Some(what) = describe_request(http) else { continue };
                steps.clear();
                pairs.clear();
                let words = format!("{} asks the API server for {what}", program(&command.text));
                begin(&mut steps, &words, [LEARNER_NAME, at]);
            }
            // Opening a connection is not worth a step.
            Msg::Net(Message::Dial { .. } | Message::Accepted { .. } | Message::Rejected { .. }) => continue,
            _ if steps.is_empty() => continue,
            Msg::Net(Message::Reply { result: Ok(Response::Http(answer)), .. }) if is_learner(cluster, *to) => {
                let words = match answer.status {
                    404 => "The API server answers: not found".to_owned(),
                    401 | 403 => "The API server refuses: this user has no permission".to_owned(),
                    400.. => format!("The API server answers with the error {}", answer.status),
                    _ => "The API server answers".to_owned(),
                };
                if is_new {
                    begin(&mut steps, &words, [from, LEARNER_NAME]);
                }
            }
            Msg::Net(Message::Call { .. }) if is_new => {
                begin(&mut steps, "The API server asks etcd whether its copy is up to date", [from, at]);
            }
            Msg::Call { request, .. } if is_new && request.verb != Verb::Watch => {
                begin(&mut steps, &passed(from, at), [from, at]);
            }
            Msg::Host(host) if is_new && !host.is_answer() => {
                begin(&mut steps, &passed(from, at), [from, at]);
            }
            _ => {}
        }
        pairs.push((record.node, *to));
        if let Some(step) = steps.last_mut() {
            step.add_message(cluster, record);
            step.until = record.at.as_micros();
        }
    }
    steps
}

fn passed(from: &str, to: &str) -> String {
    sentence(&format!("{} passes the request on to {}", component(from), component(to)))
}

/// Describes a request; `None` for kubectl's discovery requests.
fn describe_request(http: &HttpRequest) -> Option<String> {
    let path = http.target.split('?').next()?.trim_start_matches('/');
    let mut parts: Vec<&str> = path.split('/').collect();
    let version = match *parts.first()? {
        "api" => 2,
        "apis" => 3,
        "openapi" | "version" => return None,
        _ => return Some(format!("/{path}")),
    };
    if parts.len() <= version {
        return None;
    }
    parts.drain(..version);
    if parts.len() > 2 && parts[0] == "namespaces" {
        parts.drain(..2);
    }
    let resources = built_in();
    let kind = find(&resources, parts[0]).map_or(parts[0], |resource| &resource.singular);
    Some(match parts.as_slice() {
        [_, name, "log"] => format!("the log of {name}"),
        [_, name, "exec"] => format!("a program in {name}"),
        [_, name, ..] => format!("the {kind} {name}"),
        [plural] => (*plural).to_owned(),
        [] => return None,
    })
}
