//! MetalLB's controller, which assigns addresses from its pools to Services of type `LoadBalancer`
//! (`internal/allocator`).

use json::{Value, json};
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::client::{Change, Client, EventSpec, Kind, Notification, Out, kinds};
use kube_runtime::netfilter::number;
use sim::{Input, Time};
use sorted::SortedSet;

/// The maximum number of addresses that are tried in one pool.
const MOST: u32 = 65_536;
const VOICE: &str = "metallb-controller";
/// The annotations with which a Service requests an address or a pool.
const WANTED: [&str; 2] = ["metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs"];
const POOL: [&str; 2] = ["metallb.io/address-pool", "metallb.universe.tf/address-pool"];

#[derive(Clone, Debug)]
pub(super) struct Balancer {
    pub(super) client: Client,
}

fn pools() -> Kind {
    Kind::named(["metallb.io".into(), "v1beta1".into(), "ipaddresspools".into(), "IPAddressPool".into()], true)
}

/// The first and last address of a range such as `10.0.0.0/28` or `10.0.0.1-10.0.0.9`.
fn range(text: &str) -> Option<(u32, u32)> {
    if let Some((first, last)) = text.split_once('-') {
        return Some((number(first.trim())?, number(last.trim())?));
    }
    let (base, bits) = text.split_once('/')?;
    let (base, bits) = (number(base)?, bits.parse::<u32>().ok().filter(|bits| *bits <= 32)?);
    let size = if bits == 0 { u32::MAX } else { u32::MAX.checked_shr(bits).unwrap_or(0) };
    Some((base & !size, base | size))
}

fn annotation<'a>(service: &'a Object, names: [&str; 2]) -> Option<&'a str> {
    names.iter().find_map(|name| service.annotation(name))
}

fn address(service: &Object) -> Option<&str> {
    service.list("/status/loadBalancer/ingress").first()?["ip"].as_str()
}

impl Balancer {
    pub(super) fn start(now: Time, mut client: Client, out: &mut Out) -> Self {
        client.watch(now, kinds::SERVICES, "", out);
        client.watch(now, pools(), "", out);
        Self { client }
    }

    pub(super) fn input(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) {
        // Objects that existed before the first sync also have to be handled.
        let was_synced = self.client.synced();
        let notifications = self.client.handle(now, input, out);
        let is_change = |notification: &Notification| matches!(notification, Notification::Changed(Change { .. }));
        if was_synced && !notifications.iter().any(is_change) || !self.client.synced() {
            return;
        }
        let services: Vec<Object> = self.client.cache(&kinds::SERVICES).all().cloned().collect();
        let mut taken: SortedSet<u32> = services.iter().filter_map(address).filter_map(number).collect();
        for service in services {
            let needs_address =
                service.text("/spec/type") == "LoadBalancer" && service.text("/spec/loadBalancerClass").is_empty();
            match (needs_address, address(&service).is_some()) {
                (true, false) => self.assign_address(now, &service, &mut taken, out),
                (false, true) => self.update_status(now, &service, json!({}), out),
                _ => {}
            }
        }
    }

    fn update_status(&mut self, now: Time, service: &Object, status: Value, out: &mut Out) {
        let updated = service.edit(|service| service["status"]["loadBalancer"] = status);
        self.client.call(now, kinds::SERVICES.update_status(updated), out);
    }

    fn assign_address(&mut self, now: Time, service: &Object, taken: &mut SortedSet<u32>, out: &mut Out) {
        let wanted = annotation(service, WANTED)
            .or_else(|| Some(service.text("/spec/loadBalancerIP")).filter(|ip| !ip.is_empty()));
        let pool = annotation(service, POOL);
        let kind = pools();
        let all = self.client.cache(&kind).all();
        let fits = |pool_object: &&Object| match (pool, wanted) {
            (Some(name), _) => pool_object.name() == name,
            (None, Some(_)) => true,
            (None, None) => pool_object.pointer("/spec/autoAssign") != Some(&Value::Bool(false)),
        };
        let free = all.filter(fits).find_map(|pool_object| {
            let ranges = pool_object.list("/spec/addresses").iter().filter_map(|text| range(text.as_str()?));
            let is_free = |ip: &u32| !taken.contains(ip) && wanted.is_none_or(|wanted| number(wanted) == Some(*ip));
            ranges
                .flat_map(|(first, last)| (first..=last).take(MOST as usize))
                .find(is_free)
                .map(|ip| (ip, pool_object.name().to_owned()))
        });
        let Some((ip, pool)) = free else {
            let why = match wanted {
                Some(ip) => {
                    format!("Failed to allocate IP for {:?}: [{ip:?}] is not allowed in config", service.title())
                }
                None => format!(
                    "Failed to allocate IP for \"{}/{}\": no available IPs",
                    service.namespace(),
                    service.name()
                ),
            };
            return self.client.record_event(now, EventSpec::warning(service, VOICE, "AllocationFailed", why), out);
        };
        taken.insert(ip);
        let ip = std::net::Ipv4Addr::from(ip).to_string();
        let updated = service.edit(|service| {
            service["metadata"]["annotations"]["metallb.io/ip-allocated-from-pool"] = pool.into();
        });
        let event = EventSpec::normal(service, VOICE, "IPAllocated", format!("Assigned IP [{ip:?}]"));
        self.client.record_event(now, event, out);
        self.update_status(now, &updated, json!({ "ingress": [{ "ip": ip, "ipMode": "VIP" }] }), out);
    }
}

#[cfg(test)]
mod tests {
    use super::range;

    #[test]
    fn address_pool_is_a_range_or_a_prefix() {
        let check = |text: &str, expected: Option<(&str, &str)>| {
            let number = |text| kube_runtime::netfilter::number(text).expect("an address");
            assert_eq!(range(text), expected.map(|(first, last)| (number(first), number(last))), "{text}");
        };
        check("10.0.0.240-10.0.0.249", Some(("10.0.0.240", "10.0.0.249")));
        check("10.0.0.16/28", Some(("10.0.0.16", "10.0.0.31")));
        check("10.0.0.7/32", Some(("10.0.0.7", "10.0.0.7")));
        check("10.0.0.7/99", None);
        check("ten", None);
    }
}
