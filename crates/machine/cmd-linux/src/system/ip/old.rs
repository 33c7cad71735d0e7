//! `ifconfig`, `route`, `arp` and `netstat -r`: the same information as in `ip`, in the format of `net-tools`.

use std::rc::Rc;

use shell::Process;

use super::links::{Link, after};
use super::{Network, change, change_route, mtu_of, refused};
use crate::system::text;
use program::Environment;
use shell::options::{Options, Spec};
use shell::read_options;

const OPTIONS: Spec = Spec::new("-a --all, -n --numeric")
    .inert("-4, -e, -v --verbose")
    .unsupported("-i --device NAME, -H --hw-type TYPE, -A FAMILY, -s, -6, -d --delete");

/// Runs the program by its name.
pub async fn run(process: &Process, found: &Rc<Environment>) -> i32 {
    let mut network = Network::of(process, found).await;
    let space = process.network();
    let options = read_options!(process, OPTIONS, 1);
    let words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    let code = match shell::path::file_name(&process.args[0]) {
        "ifconfig" => ifconfig(process, &mut network, &space, &options, &words),
        "route" => match words[..] {
            [verb @ ("add" | "del"), ..] => {
                let rest = words[1..].iter().filter(|word| !["-net", "-host"].contains(word)).copied();
                let mut rest: Vec<&str> = rest.map(|word| if word == "gw" { "via" } else { word }).collect();
                // Converts `10.0.0.0 netmask 255.0.0.0` to `10.0.0.0/8`.
                let length = rest.iter().position(|word| *word == "netmask").map(|at| {
                    let mask = rest
                        .get(at + 1)
                        .and_then(|mask| cidr::parse_v4_or_host(mask))
                        .map_or(0, |mask| mask.addr().to_bits());
                    rest.drain(at..(at + 2).min(rest.len()));
                    mask.leading_ones()
                });
                let to = rest.first().map(|to| length.map_or((*to).to_owned(), |length| format!("{to}/{length}")));
                let to = to.unwrap_or_default();
                let words: Vec<&str> = std::iter::once(to.as_str()).chain(rest.iter().skip(1).copied()).collect();
                change_route(process, &mut network, &space, verb, &words)
            }
            _ => {
                table(process, &network, &space, options.has("-n"), true);
                0
            }
        },
        _ => {
            let all = network.neighbours(&space);
            let all = all.iter().filter(|one| words.first().is_none_or(|wanted| *wanted == one.address));
            if options.has("-a") {
                all.for_each(|one| {
                    process.stdout.put(format!("? ({}) at {} [ether] on {}\n", one.address, one.mac, one.device));
                });
            } else {
                process
                    .stdout
                    .put("Address                  HWtype  HWaddress           Flags Mask            Iface\n");
                all.for_each(|one| {
                    let (address, mac, device) = (&one.address, &one.mac, &one.device);
                    process.stdout.put(format!("{address:<24} ether   {mac}   C                     {device}\n"));
                });
            }
            0
        }
    };
    process.stdout.flush().await;
    code
}

fn ifconfig(process: &Process, network: &mut Network, space: &str, options: &Options, words: &[&str]) -> i32 {
    let named = words.first().copied();
    if let Some(name) = named
        && !network.links_of(space).any(|link| link.name == name)
    {
        return refused(process, &format!("{name}: error fetching interface information: Device not found"));
    }
    if let [name, rest @ ..] = words
        && !rest.is_empty()
    {
        let mut code = 0;
        if let Some(range) = cidr::parse_v4_or_host(rest[0]) {
            let given =
                rest.iter().skip_while(|word| **word != "netmask").nth(1).and_then(|mask| cidr::parse_v4_or_host(mask));
            let usual = if rest[0].contains('/') { range.prefix_len().into() } else { 24 };
            let length = given.map_or(usual, |mask| mask.addr().to_bits().leading_ones());
            let address = format!("{}/{length}", range.addr());
            code = change(process, network, space, false, "replace", &[&address, "dev", name]);
        }
        let state = if rest.contains(&"down") { "down" } else { "up" };
        return code.max(change(process, network, space, true, "set", &[name, state]));
    }
    let is_wanted = |link: &&Link| named.map_or(link.is_up || options.has("-a"), |name| name == link.name);
    let mut links: Vec<&Link> = network.links_of(space).filter(is_wanted).collect();
    links.sort_by(|one, other| one.name.cmp(&other.name));
    for link in links {
        let (kind, tail) = match link.is_loopback() {
            true => ("loop", "(Local Loopback)"),
            false => ("ether", "(Ethernet)"),
        };
        let is_running = matches!(network.state(link).1, "UP" | "UNKNOWN");
        let flags = match (link.is_loopback(), link.is_up, is_running) {
            (true, true, _) => "73<UP,LOOPBACK,RUNNING>",
            (true, false, _) => "8<LOOPBACK>",
            (_, true, true) => "4163<UP,BROADCAST,RUNNING,MULTICAST>",
            (_, true, false) => "4099<UP,BROADCAST,MULTICAST>",
            _ => "4098<BROADCAST,MULTICAST>",
        };
        let mtu = text(process, &mtu_of(&link.name));
        let usual = if link.is_loopback() { "65536" } else { "1500" };
        let mtu = if mtu.trim().is_empty() { usual } else { mtu.trim() };
        let mut out = format!("{}: flags={flags}  mtu {mtu}\n", link.name);
        if let Some(range) = link.prefixes().next() {
            let (own, mask) = (range.addr(), range.netmask());
            let broadcast = match link.is_loopback() {
                true => String::new(),
                false => format!("  broadcast {}", range.broadcast()),
            };
            out.push_str(&format!("        inet {own}  netmask {mask}{broadcast}\n"));
        }
        let mac = if link.is_loopback() { String::new() } else { format!("{}  ", link.mac) };
        out.push_str(&format!(
            "        {kind} {mac}{}txqueuelen 1000  {tail}\n        RX packets 0  bytes 0 (0.0 B)\n        RX errors 0  dropped 0  overruns 0  frame 0\n        TX packets 0  bytes 0 (0.0 B)\n        TX errors 0  dropped 0 overruns 0  carrier 0  collisions 0\n\n",
            if link.is_loopback() { " " } else { "" },
        ));
        process.stdout.put(out);
        process.notice("Kubarium does not count the packets of an interface, so ifconfig shows 0 for RX and TX.");
    }
    0
}

/// `netstat -r`
pub async fn routes(process: &Process, found: &Rc<Environment>, is_numeric: bool) -> i32 {
    let network = Network::of(process, found).await;
    table(process, &network, &process.network(), is_numeric, false);
    0
}

/// The routes in the columns of `route` or `netstat`.
fn table(process: &Process, network: &Network, space: &str, is_numeric: bool, is_route: bool) {
    let last = if is_route { "Flags Metric Ref    Use Iface" } else { "Flags   MSS Window  irtt Iface" };
    process.stdout.put(format!("Kernel IP routing table\nDestination     Gateway         Genmask         {last}\n"));
    for route in network.routes_of(space) {
        let range = cidr::parse_v4_or_host(route.split(' ').next().unwrap_or_default()).unwrap_or_default();
        let to = if range.prefix_len() == 0 && !is_numeric { "default".to_owned() } else { range.addr().to_string() };
        let (mask, via) = (range.netmask().to_string(), after(&route, "via").unwrap_or("0.0.0.0"));
        let flags = if after(&route, "via").is_some() { "UG" } else { "U" };
        let device = after(&route, "dev").unwrap_or_default();
        let flags = match is_route {
            true => format!("{flags:<5} 0      0        0"),
            false => format!("{flags:<5}     0 0          0"),
        };
        process.stdout.put(format!("{to:<15} {via:<15} {mask:<15} {flags} {device}\n"));
    }
}
