//! Your last failed command.

use super::words::{clock, quote};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::last_command::{Cause, Lead};
use kube_api::kubeadm::kubeconfig::ADMIN;
use machine_api::tips::{ConnectionCause, FailedConnection};
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::UnknownError { .. } | Self::GoOn(_) => Purpose::Unknown,
            _ => Purpose::Fact,
        }
    }

    fn step(&self) -> Step {
        match self {
            Self::NoConnection { at, connection: FailedConnection { host, port, cause } } => {
                say(format!("At {}, the command got no connection to {host}:{port}. {}", clock(*at), reason(*cause)))
            }
            Self::Tip(tip) => {
                // The command of a tip with an explanation is `why` itself.
                Step { command: tip.command.clone().filter(|_| tip.explanation.is_none()), ..say(tip.text.clone()) }
            }
            Self::Error { at, message } => {
                let words: Vec<&str> = message.split_whitespace().collect();
                say(format!("You started it at {}, and it reported: {}", clock(*at), quote(&words.join(" "))))
            }
            Self::Unauthorized => say(
                "The API server did not accept its credentials. A token has to be valid. A certificate has to be signed \
                 by the cluster's CA, not be expired, and allow client authentication.",
            ),
            Self::Rejection { member, error } => say(format!("The log of the member {member} says: {}", quote(error))),
            Self::Unexplained { at, tool, code: Some(code) } => say(format!(
                "You started {tool} at {}, and it ended with exit code {code}. Kubarium does not know the cause.",
                clock(*at)
            )),
            Self::Unexplained { at, tool, code: None } => say(format!(
                "You started {tool} at {}, and it was interrupted. Kubarium does not know what it was waiting for.",
                clock(*at)
            )),
            Self::UnknownError { has_faults: false } => say("Kubarium does not know the cause of this error."),
            Self::UnknownError { has_faults: true } => {
                say("Kubarium does not know the cause of this error. It may come from a fault below.")
            }
            Self::GoOn(lead) => go_on(lead),
            Self::PastOutage { at, tool, process } => say(format!(
                "You started {tool} at {}, while {process} was stopped. That may be the cause. It has been started \
                 since, so try the command again.",
                clock(*at)
            )),
            Self::UnknownKey { key, member, data_dir } => say(format!(
                "etcdctl has asked the member {member}, whose data in {data_dir} has no such key. It looks for exactly \
                 {}, so capitals and slashes count, and only --prefix finds longer keys.",
                quote(key)
            )),
            Self::UnlistedHost => show(
                "kubeadm keeps a certificate that exists, and a renewal keeps its names. To add a name or an address, \
                 move apiserver.crt and apiserver.key away, and run kubeadm init phase certs apiserver with \
                 --apiserver-cert-extra-sans.",
                "openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName",
            ),
            Self::OtherKubeconfigWorks => show(
                "With the CA in admin.conf, a client does connect. kubeadm init creates a new CA, so a kubeconfig from \
                 before a reset has to be copied again.",
                format!("kubectl --kubeconfig {ADMIN} get nodes"),
            ),
        }
    }
}

fn go_on(lead: &Lead) -> Step {
    match lead {
        Lead::Events => show(
            "Look at the latest events, and use kubectl describe on the object that the error is about.",
            "kubectl get events -A --sort-by=.lastTimestamp",
        ),
        Lead::Members(etcdctl) => show(
            "Look at the leader, the size and the errors of each member.",
            etcdctl.for_all("endpoint status -w table"),
        ),
        Lead::Journal => {
            show("Read the latest messages of the services on that machine.", "journalctl -n 30 --no-pager")
        }
        Lead::Ports => show("On the machine of the server, check that it listens where you expect it.", "ss -ltnp"),
        Lead::Help(program) => {
            show(format!("Compare your line with the help of {program}."), format!("{program} --help"))
        }
        Lead::Trace => show("Let the shell print each command as it runs it, and repeat your line.", "set -x"),
    }
}

fn reason(cause: ConnectionCause) -> &'static str {
    match cause {
        ConnectionCause::Refused => "Nothing accepted connections there.",
        ConnectionCause::NoSuchHost => "That name has no address.",
        ConnectionCause::ClientWithoutTls => "The server requires TLS, but the client connected without it.",
        ConnectionCause::ServerWithoutTls => "The client used TLS, but the server has none on that port.",
        ConnectionCause::UntrustedServer => {
            "The client does not trust the server's certificate: another CA has signed it, or it has expired."
        }
        ConnectionCause::WrongServerName => "The server's certificate is not for the host in the URL.",
        ConnectionCause::NoClientCertificate => "The server requires a client certificate, but got none.",
        ConnectionCause::RejectedClientCertificate => "The server rejected the client's certificate.",
    }
}
