//! `ip`: the interfaces, addresses, routes, neighbors and network namespaces of this machine (`iproute2`).

pub mod firewall;
mod links;
pub mod old;
mod reach;
mod rule_listing;
mod show;

use std::rc::Rc;

use shell::Process;

use super::{text, write};
pub use links::Network;
use links::{SPACES, after, route_to};
use program::Environment;
pub use reach::Way;
use shell::options::{self, Spec, Style};
use show::Shown;

const OPTIONS: Spec = Spec::new("-f -family FAMILY, -n -netns NAME, -o --oneline, -br --brief, -4")
    .inert("-c --color, -N --Numeric, -h --human")
    .unsupported("-6, -d --details, -s --stats --statistics, -j --json, -p --pretty, -a --all, -r --resolve")
    .style(Style::OneDash)
    .until_operand();

/// The capability to change the network configuration (`capabilities(7)`).
const NET_ADMIN: u8 = 12;
/// The types of interfaces that can be added.
const KINDS: [&str; 10] = ["bridge", "bond", "dummy", "ifb", "ipvlan", "macvlan", "veth", "vlan", "vxlan", "wireguard"];
/// The maximum length of an interface's name (`IFNAMSIZ`).
const NAME_MAX: usize = 15;

/// The kernel's file with the MTU of an interface.
fn mtu_of(name: &str) -> String {
    format!("/sys/class/net/{name}/mtu")
}

/// Prints the kernel's error for a rejected change.
fn refused(process: &Process, why: &str) -> i32 {
    process.eprint(format!("{why}\n"));
    if why.starts_with("RTNETLINK") { 2 } else { 1 }
}

/// `ip`
pub async fn run(process: &Process, found: &Rc<Environment>) -> i32 {
    let options = match options::parse(process, &OPTIONS, &process.args[1..]) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!(
                "Option \"{}\" is unknown, try \"ip -help\".
",
                why.option
            ));
            return 255;
        }
    };
    let mut words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    let is_namespace = words.first().is_some_and(|object| object.len() > 2 && "netns".starts_with(object));
    // The words after `netns exec` belong to another program.
    let late = words.iter().take_while(|word| **word != "exec").filter(|word| word.starts_with('-'));
    late.for_each(|word| options::skipped(process, word));
    if !is_namespace {
        words.retain(|word| !word.starts_with('-'));
    }
    let (object, rest) = words.split_first().map_or(("", &[][..]), |(object, rest)| (*object, rest));
    let own = process.network();
    let space = options.value("-n -netns").unwrap_or(&own);
    let mut network = Network::of(process, found).await;
    if !space.is_empty() && !network.has_space(process, space) {
        return refused(process, &format!("Cannot open network namespace \"{space}\": No such file or directory"));
    }
    let (verb, rest) = rest.split_first().map_or(("show", rest), |(verb, rest)| (*verb, rest));
    let is_listing = matches!(verb, "show" | "list" | "lst" | "ls" | "s" | "sh" | "l");
    let begins = |whole: &str| !object.is_empty() && whole.starts_with(object);
    let group =
        ["address", "link", "route"].into_iter().find(|whole| begins(whole)).or(is_namespace.then_some("netns"));
    let is_lacking = match group {
        Some(group) => crate::lacking::refuse(process, &format!("ip {group}"), verb),
        None => crate::lacking::refuse(process, "ip", object),
    };
    if is_lacking {
        return 1;
    }
    let shown = Shown::new(&options);
    let out = match (object, verb) {
        ("", _) => {
            process.eprint("Usage: ip [ OPTIONS ] OBJECT { COMMAND | help }\nwhere  OBJECT := { address | link | neighbour | netns | route }\n");
            return 255;
        }
        _ if begins("address") || begins("link") => {
            let is_known = |name: &&&str| network.links_of(space).any(|link| link.name == **name);
            if !is_listing && !network.links_of(space).any(|link| link.name == verb) {
                return change(process, &mut network, space, begins("link"), verb, rest);
            }
            let named = rest.iter().chain(std::iter::once(&verb)).find(is_known);
            let value = |name: &str| rest.iter().skip_while(|word| **word != name).nth(1).copied();
            let (kind, master) = (value("type"), value("master"));
            let is_filter = |word: &str| ["dev", "up", "type", "master"].contains(&word);
            let unknown = rest.iter().find(|word| {
                is_listing && !is_filter(word) && named.is_none() && Some(**word) != kind && Some(**word) != master
            });
            if let Some(unknown) = unknown {
                return refused(process, &format!("Device \"{unknown}\" does not exist."));
            }
            let fits = |link: &&links::Link| {
                named.is_none_or(|name| *name == link.name)
                    && kind.is_none_or(|kind| kind == link.kind || kind == "bridge" && link.name == "cni0")
                    && master.is_none_or(|master| master == link.master)
                    && (link.is_up || !rest.contains(&"up"))
            };
            let mut out = String::new();
            for link in network.links_of(space).filter(fits) {
                let mtu = text(process, &mtu_of(&link.name));
                shown.link(&mut out, &network, link, mtu.trim(), begins("address"));
            }
            out
        }
        _ if begins("route") && verb == "get" => {
            let to = rest.first().copied().unwrap_or_default();
            let routes = network.routes_of(space);
            let Some(range) = cidr::parse_v4_or_host(to) else {
                return refused(process, &format!("Error: any valid prefix is expected rather than \"{to}\"."));
            };
            let Some(route) = route_to(&routes, range.addr()) else {
                return refused(process, "RTNETLINK answers: Network is unreachable");
            };
            let via = after(route, "via").map_or(String::new(), |via| format!(" via {via}"));
            let device = after(route, "dev").unwrap_or_default();
            let of_device = network.links_of(space).find(|link| link.name == device);
            let of_device = of_device.and_then(|link| link.addresses.first()?.split('/').next());
            let source = after(route, "src").or(of_device).unwrap_or(&network.own);
            format!("{to}{via} dev {device} src {source} uid {} \n    cache \n", process.user().uid)
        }
        _ if begins("route") && is_listing => {
            let is_wanted =
                |route: &&String| rest.first().is_none_or(|wanted| route.split(' ').any(|word| word == *wanted));
            network.routes_of(space).iter().filter(is_wanted).map(|route| format!("{route} \n")).collect()
        }
        _ if begins("route") && ["add", "replace", "del", "delete"].contains(&verb) => {
            return change_route(process, &mut network, space, verb, rest);
        }
        _ if begins("neighbour") || begins("neighbor") => {
            let wanted = rest.iter().find(|word| !["dev", "eth0", "to"].contains(word));
            let all = network.neighbours(space);
            let shown = all.iter().filter(|one| wanted.is_none_or(|wanted| *wanted == one.address));
            shown.map(|one| format!("{} dev {} lladdr {} REACHABLE \n", one.address, one.device, one.mac)).collect()
        }
        _ if is_namespace => return namespaces(process, &mut network, verb, rest).await,
        _ => return refused(process, &format!("Object \"{object}\" is unknown, try \"ip help\".")),
    };
    process.print(out).await;
    0
}

/// `ip netns`
async fn namespaces(process: &Process, network: &mut Network, verb: &str, rest: &[&str]) -> i32 {
    let place = |name: &str| format!("{SPACES}/{name}");
    match (verb, rest) {
        ("show" | "list" | "ls", _) => {
            for (name, _) in process.fs().list(SPACES).unwrap_or_default() {
                process.stdout.put(format!("{name}\n"));
            }
            for (id, name) in network.pod_spaces().enumerate() {
                process.stdout.put(format!("{name} (id: {id})\n"));
            }
            0
        }
        ("add" | "delete" | "del", _) if !process.user().can(NET_ADMIN) => {
            refused(process, "mkdir /run/netns failed: Permission denied")
        }
        ("add", [name]) => {
            if process.fs().exists(&place(name)) {
                let why = format!("Cannot create namespace file \"{}\": File exists", place(name));
                return refused(process, &why);
            }
            network.push(name, "lo", "loopback");
            let lo = network.link(name, "lo");
            lo.into_iter().for_each(|lo| lo.addresses.push("127.0.0.1/8".into()));
            i32::from(!write(process, &place(name), "") || !network.save(process))
        }
        ("delete" | "del", [name]) => {
            if process.fs().remove_file(&place(name)).is_err() {
                let why = format!("Cannot remove namespace file \"{}\": No such file or directory", place(name));
                return refused(process, &why);
            }
            // This also removes the other ends of veth pairs.
            let ends: Vec<u32> = network.links_of(name).map(|link| link.peer).filter(|peer| *peer != 0).collect();
            network.links.retain(|link| link.space != *name && !ends.contains(&link.index));
            network.drop_routes(|space, _| space == *name);
            i32::from(!network.save(process))
        }
        ("exec", [name, program, ..]) => {
            if !network.has_space(process, name) {
                let why = format!("Cannot open network namespace \"{name}\": No such file or directory");
                return refused(process, &why);
            }
            let words = rest[1..].iter().map(|word| (*word).to_owned()).collect();
            let streams = (process.stdin.clone(), process.stdout.clone(), process.stderr.clone());
            match process.spawn(words, process.env.clone(), streams.0, streams.1, streams.2) {
                Ok(child) => {
                    child.enter_network(name);
                    child.wait().await.code
                }
                Err(why) => {
                    process.eprint(format!("exec of \"{program}\" failed: {why}\n"));
                    255
                }
            }
        }
        ("exec", _) => refused(process, "No netns name specified"),
        ("identify" | "pids", _) => 0,
        ("add" | "delete" | "del", _) => refused(process, "No netns name specified"),
        _ => refused(process, &format!("Command \"{verb}\" is unknown, try \"ip netns help\".")),
    }
}

/// Changes interfaces or their addresses.
fn change(process: &Process, network: &mut Network, space: &str, is_link: bool, verb: &str, rest: &[&str]) -> i32 {
    if !process.user().can(NET_ADMIN) {
        return refused(process, "RTNETLINK answers: Operation not permitted");
    }
    let value = |name: &str| rest.iter().skip_while(|word| **word != name).nth(1).copied();
    let done = match (is_link, verb) {
        (true, "add") => add_link(network, space, rest),
        (true, "set") => set_link(process, network, space, rest),
        (true, "del" | "delete") => {
            let name = value("dev").or(rest.first().copied()).unwrap_or_default();
            match network.link(space, name).map(|link| (link.index, link.peer, link.kind == "own")) {
                None => Err(format!("Cannot find device \"{name}\"")),
                Some((.., true)) => Err("RTNETLINK answers: Operation not supported".to_owned()),
                Some((index, peer, false)) => {
                    network.links.retain(|link| link.index != index && (peer == 0 || link.index != peer));
                    network
                        .links
                        .iter_mut()
                        .filter(|link| link.space == space && link.master == name)
                        .for_each(|port| port.master.clear());
                    network.drop_routes(|of, route| of == space && after(route, "dev") == Some(name));
                    Ok(())
                }
            }
        }
        (false, "add" | "replace" | "change" | "del" | "delete" | "flush") => {
            change_address(network, space, verb, rest, value("dev"))
        }
        _ => {
            Err(format!("Command \"{verb}\" is unknown, try \"ip {} help\".", if is_link { "link" } else { "address" }))
        }
    };
    match done {
        Ok(()) => i32::from(!network.save(process)),
        Err(why) => refused(process, &why),
    }
}

/// `ip link add [ name ] NAME type KIND [ peer name NAME ]`
fn add_link(network: &mut Network, space: &str, rest: &[&str]) -> Result<(), String> {
    let (own, of_peer) = match rest.iter().position(|word| *word == "peer") {
        Some(at) => (&rest[..at], &rest[at + 1..]),
        None => (rest, &[][..]),
    };
    let value = |words: &[&str], name: &str| {
        words.iter().skip_while(|word| **word != name).nth(1).map(|word| (*word).to_owned())
    };
    let named = |words: &[&str]| {
        let first = words.first().filter(|word| !["name", "dev", "type", "link", "netns"].contains(word));
        value(words, "name").or_else(|| value(words, "dev")).or_else(|| first.map(|word| (*word).to_owned()))
    };
    let kind = value(rest, "type").ok_or("Not enough information: \"type\" argument is required")?;
    if !KINDS.contains(&kind.as_str()) {
        return Err("Error: Unknown device type.".into());
    }
    let free = |network: &Network, prefix: &str| {
        let is_free = |name: &String| !network.links_of(space).any(|link| link.name == *name);
        (0..1000).map(|number| format!("{prefix}{number}")).find(is_free).unwrap_or_default()
    };
    let name = named(own).unwrap_or_else(|| free(network, &kind));
    let mut names = vec![(space.to_owned(), name)];
    if kind == "veth" {
        let there = value(of_peer, "netns").unwrap_or_else(|| space.to_owned());
        names.push((there, named(of_peer).unwrap_or_else(|| free(network, "veth"))));
    }
    for (space, name) in &names {
        if name.len() > NAME_MAX || name.contains('/') {
            return Err(format!("Error: argument \"{name}\" is wrong: \"name\" not a valid ifname"));
        }
        if network.links_of(space).any(|link| link.name == *name) {
            return Err("RTNETLINK answers: File exists".into());
        }
    }
    let made: Vec<u32> = names.iter().map(|(space, name)| network.push(space, name, &kind)).collect();
    if let [one, other] = made[..] {
        for link in &mut network.links {
            link.peer = if link.index == one && link.kind == kind { other } else { link.peer };
            link.peer = if link.index == other && link.kind == kind { one } else { link.peer };
        }
    }
    Ok(())
}

/// `ip link set [ dev ] NAME …`
fn set_link(process: &Process, network: &mut Network, space: &str, rest: &[&str]) -> Result<(), String> {
    let value = |name: &str| rest.iter().skip_while(|word| **word != name).nth(1).copied();
    let name = value("dev").or(rest.first().copied()).unwrap_or_default();
    let master = value("master");
    if let Some(master) = master
        && !network.links_of(space).any(|link| link.name == master)
    {
        return Err(format!("Error: argument \"{master}\" is wrong: Device does not exist\n"));
    }
    let to = value("netns").map(|to| if to == "1" { "" } else { to });
    if let Some(to) = to.filter(|to| !to.is_empty())
        && !process.fs().exists(&format!("{SPACES}/{to}"))
    {
        return Err(format!("Error: argument \"{to}\" is wrong: Invalid \"netns\" value\n"));
    }
    let new = value("name").map(str::to_owned);
    let Some(link) = network.link(space, name) else { return Err(format!("Cannot find device \"{name}\"")) };
    if let Some(mtu) = value("mtu") {
        let set = process.fs().as_root().with(|files| files.refresh(&mtu_of(name), format!("{mtu}\n")));
        return set.map_err(|why| why.to_string());
    }
    // The node's own interfaces cannot be changed, because the node would not be reachable any more.
    if link.kind == "own" {
        return Ok(());
    }
    if rest.contains(&"up") {
        link.is_up = true;
    }
    if rest.contains(&"down") {
        link.is_up = false;
    }
    if let Some(master) = master {
        link.master = master.to_owned();
    }
    if rest.contains(&"nomaster") {
        link.master.clear();
    }
    if let Some(mac) = value("address") {
        link.mac = mac.to_owned();
    }
    if let Some(new) = new {
        link.name = new;
    }
    if let Some(to) = to {
        // In the new namespace, it is down and has no addresses.
        (link.space, link.is_up) = (to.to_owned(), false);
        link.addresses.clear();
        link.master.clear();
    }
    Ok(())
}

/// `ip address add ADDRESS dev NAME`, `del` and `flush`
fn change_address(
    network: &mut Network,
    space: &str,
    verb: &str,
    rest: &[&str],
    device: Option<&str>,
) -> Result<(), String> {
    let Some(name) = device.or(rest.first().copied().filter(|_| verb == "flush")) else {
        return Err("Not enough information: \"dev\" argument is required.".into());
    };
    let address = rest.iter().find(|word| word.starts_with(|c: char| c.is_ascii_digit())).copied().unwrap_or_default();
    if verb != "flush" && cidr::parse_v4_or_host(address).is_none() {
        return Err(format!("Error: any valid prefix is expected rather than \"{address}\"."));
    }
    let address = if address.contains('/') { address.to_owned() } else { format!("{address}/32") };
    let Some(link) = network.link(space, name) else { return Err(format!("Cannot find device \"{name}\"")) };
    let kept = usize::from(link.kind == "own");
    let is_it = |text: &String| text.split(' ').next() == Some(&address);
    match verb {
        "flush" => link.addresses.truncate(kept),
        "add" | "replace" | "change" => {
            if link.addresses.iter().any(is_it) {
                return if verb == "add" { Err("Error: ipv4: Address already assigned.".into()) } else { Ok(()) };
            }
            link.addresses.push(address);
        }
        _ => {
            let Some(at) = link.addresses.iter().skip(kept).position(is_it) else {
                return Err("RTNETLINK answers: Cannot assign requested address".into());
            };
            link.addresses.remove(at + kept);
        }
    }
    Ok(())
}

/// `ip route add`, `replace` and `del`
fn change_route(process: &Process, network: &mut Network, space: &str, verb: &str, words: &[&str]) -> i32 {
    if !process.user().can(NET_ADMIN) {
        return refused(process, "RTNETLINK answers: Operation not permitted");
    }
    let Some(to) = words.first().map(|to| if *to == "0.0.0.0/0" { "default" } else { to }) else {
        process.eprint("Error: either \"to\" is duplicate, or \"\" is a garbage.\n");
        return 255;
    };
    if to != "default" && cidr::parse_v4_or_host(to).is_none() {
        return refused(process, &format!("Error: any valid prefix is expected rather than \"{to}\"."));
    }
    let is_there = network.routes_of(space).iter().any(|route| route.split(' ').next() == Some(to));
    match verb {
        "add" if is_there => return refused(process, "RTNETLINK answers: File exists"),
        "del" | "delete" if !is_there => return refused(process, "RTNETLINK answers: No such process"),
        _ => {}
    }
    let mut route = std::iter::once(to).chain(words[1..].iter().copied()).collect::<Vec<_>>().join(" ");
    if verb != "del" && verb != "delete" && after(&route, "dev").is_none() {
        // The next hop has to be reachable.
        let next = after(&route, "via").and_then(cidr::parse_v4_or_host);
        let routes = network.routes_of(space);
        let way = next.and_then(|next| route_to(&routes, next.addr())).filter(|way| !way.contains(" via "));
        let Some(device) = way.and_then(|way| after(way, "dev")) else {
            return refused(process, "Error: Nexthop has invalid gateway.");
        };
        route.push_str(&format!(" dev {device}"));
    }
    network.drop_routes(|of, known| of == space && known.split(' ').next() == Some(to));
    if verb != "del" && verb != "delete" {
        network.routes.push((space.to_owned(), route));
    }
    i32::from(!network.save(process))
}
