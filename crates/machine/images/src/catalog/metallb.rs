//! MetalLB's controller, which assigns addresses from its pools to Services of type `LoadBalancer`
//! (`internal/allocator`).

use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Kind};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use json::{Value, json};
use kube_api::Object;
use shell::Process;
use sorted::SortedSet;
use std::net::Ipv4Addr;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("controller", |process, net| Box::pin(run(process, net)))], ..PLAIN };

/// The maximum number of addresses that are tried in one pool.
const MOST: u32 = 65_536;
const VOICE: &str = "metallb-controller";
/// The annotations with which a Service requests an address or a pool.
const WANTED: [&str; 2] = ["metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs"];
const POOL: [&str; 2] = ["metallb.io/address-pool", "metallb.universe.tf/address-pool"];
const POOLS: Kind = Kind::new("metallb.io/v1beta1", "ipaddresspools", "IPAddressPool");

fn number(address: &str) -> Option<u32> {
    address.parse::<Ipv4Addr>().ok().map(u32::from)
}

/// The first and last address of a range such as `10.0.0.0/28` or `10.0.0.1-10.0.0.9`.
pub(super) fn range(text: &str) -> Option<(u32, u32)> {
    if let Some((first, last)) = text.split_once('-') {
        return Some((number(first.trim())?, number(last.trim())?));
    }
    cidr::parse_v4(text).map(|range| (range.network().into(), range.broadcast().into()))
}

fn annotation<'a>(service: &'a Object, names: [&str; 2]) -> Option<&'a str> {
    names.iter().find_map(|name| service.annotation(name))
}

fn address(service: &Object) -> Option<&str> {
    service.list("/status/loadBalancer/ingress").first()?["ip"].as_str()
}

async fn run(process: Process, net: PodNet) -> i32 {
    let api = Api::new(&process, net);
    api.run([Kind::SERVICES, POOLS], async |[services, pools]| {
        let mut taken: SortedSet<u32> = services.iter().filter_map(address).filter_map(number).collect();
        for service in services {
            let needs_address =
                service.text("/spec/type") == "LoadBalancer" && service.text("/spec/loadBalancerClass").is_empty();
            match (needs_address, address(service).is_some()) {
                (true, false) => assign_address(&api, service, pools, &mut taken).await,
                (false, true) => {
                    let updated = service.edit(|service| service["status"]["loadBalancer"] = json!({}));
                    api.update_status(Kind::SERVICES, &updated).await;
                }
                _ => {}
            }
        }
    })
    .await
}

async fn assign_address(api: &Api<'_>, service: &Object, pools: &[Object], taken: &mut SortedSet<u32>) {
    let wanted =
        annotation(service, WANTED).or_else(|| Some(service.text("/spec/loadBalancerIP")).filter(|ip| !ip.is_empty()));
    let pool = annotation(service, POOL);
    let fits = |pool_object: &&Object| match (pool, wanted) {
        (Some(name), _) => pool_object.name() == name,
        (None, Some(_)) => true,
        (None, None) => pool_object.pointer("/spec/autoAssign") != Some(&Value::Bool(false)),
    };
    let free = pools.iter().filter(fits).find_map(|pool_object| {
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
            None => {
                format!("Failed to allocate IP for \"{}/{}\": no available IPs", service.namespace(), service.name())
            }
        };
        return api.record(service, VOICE, ("Warning", "AllocationFailed"), &why).await;
    };
    taken.insert(ip);
    let ip = Ipv4Addr::from(ip).to_string();
    let updated = service.edit(|service| {
        service["metadata"]["annotations"]["metallb.io/ip-allocated-from-pool"] = pool.into();
        service["status"]["loadBalancer"] = json!({ "ingress": [{ "ip": ip, "ipMode": "VIP" }] });
    });
    if api.update_status(Kind::SERVICES, &updated).await {
        api.record(service, VOICE, ("Normal", "IPAllocated"), &format!("Assigned IP [{ip:?}]")).await;
    }
}

#[cfg(test)]
mod tests {
    use super::range;

    #[test]
    fn address_pool_is_a_range_or_a_prefix() {
        let check = |text: &str, expected: Option<(&str, &str)>| {
            let number = |text| super::number(text).expect("an address");
            assert_eq!(range(text), expected.map(|(first, last)| (number(first), number(last))), "{text}");
        };
        check("10.0.0.240-10.0.0.249", Some(("10.0.0.240", "10.0.0.249")));
        check("10.0.0.16/28", Some(("10.0.0.16", "10.0.0.31")));
        check("10.0.0.7/32", Some(("10.0.0.7", "10.0.0.7")));
        check("10.0.0.7/99", None);
        check("ten", None);
    }
}
