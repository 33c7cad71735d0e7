//! Add-ons that work with the API server. Each runs in a container on the node.

use super::balancer::Balancer;
use super::ingress::Ingress;
use super::process::StartOptions;
use super::provisioner::Provisioner;
use kube_runtime::Msg;
use kube_runtime::client::{Client, Out};
use kube_runtime::host::Container;
use sim::{Input, Time};

/// The process of an add-on.
#[derive(Clone, Debug)]
pub(super) enum Addon {
    Ingress(Ingress),
    Balancer(Balancer),
    Provisioner(Provisioner),
}

impl Addon {
    /// Starts the add-on of an image; `None` for any other image.
    pub(super) fn start(options: &StartOptions, container: &Container, out: &mut Out) -> Option<Self> {
        let (now, image) = (options.now, &container.spec.image);
        let client =
            |agent: &'static str| options.client(agent, &format!("system:serviceaccount:{agent}"), &["system:masters"]);
        if image.contains("ingress-nginx/controller") {
            Some(Self::Ingress(Ingress::start(now, client("nginx-ingress-controller"), container, out)))
        } else if image.contains("metallb/controller") {
            Some(Self::Balancer(Balancer::start(now, client("metallb-controller"), out)))
        } else if image.contains("local-path-provisioner") {
            Some(Self::Provisioner(Provisioner::start(now, client("rancher.io/local-path"), out)))
        } else {
            None
        }
    }

    fn client(&self) -> &Client {
        match self {
            Self::Ingress(addon) => &addon.client,
            Self::Balancer(addon) => &addon.client,
            Self::Provisioner(addon) => &addon.client,
        }
    }

    pub(super) fn input(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) {
        match self {
            Self::Ingress(addon) => addon.input(now, input, out),
            Self::Balancer(addon) => addon.input(now, input, out),
            Self::Provisioner(addon) => addon.input(now, input, out),
        }
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        self.client().next_wakeup()
    }

    pub(super) fn end(&self, out: &mut Out) {
        self.client().close(out);
    }
}
