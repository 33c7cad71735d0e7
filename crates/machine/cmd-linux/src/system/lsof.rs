//! `lsof`: the sockets of the machine's processes.

use machine_api::node::Socket;
use program::Environment;
use shell::Process;
use shell::options::{self, Spec};

const OPTIONS: Spec =
    Spec::new("-i [ADDRESS], -s [STATE], -p PIDS, -c NAME, -t").inert("-n, -P, -w, -a").unsupported("-u USER");

pub async fn run(process: Process, environment: std::rc::Rc<Environment>) -> i32 {
    let options = match options::read(&process, &OPTIONS, 1) {
        Ok(options) if options.has('i') && options.operands.is_empty() => options,
        Ok(_) => {
            process.eprint("lsof: only sockets can be listed here; use lsof -i\n");
            return 1;
        }
        Err(code) => return code,
    };
    // `TCP@127.0.0.1:2379`, of which each part is optional.
    let place = options.value('i').unwrap_or_default();
    let (place, port) = place.split_once(':').map_or((place, None), |(place, port)| (place, Some(port)));
    let (protocol, host) = place.split_once('@').map_or((place, None), |(protocol, host)| (protocol, Some(host)));
    let state = |socket: &Socket| if socket.peer.is_some() { "ESTABLISHED" } else { "LISTEN" };
    let is_wanted = |socket: &Socket| {
        let mut ends = std::iter::once((socket.address.clone(), socket.port)).chain(socket.peer.clone());
        !protocol.to_lowercase().contains("udp")
            && ends
                .any(|end| host.is_none_or(|host| host == end.0) && port.is_none_or(|port| port.parse() == Ok(end.1)))
            && options
                .value('s')
                .and_then(|wanted| wanted.split_once(':'))
                .is_none_or(|(_, wanted)| wanted == state(socket))
            && options.value('p').is_none_or(|pids| pids.split(',').any(|pid| pid.parse() == Ok(socket.pid)))
            && options.value('c').is_none_or(|name| socket.program.starts_with(name))
    };
    let mut sockets = super::sockets::of_namespace("", &environment).await;
    sockets.retain(is_wanted);
    sockets.sort_by_key(|socket| socket.pid);
    if options.has('t') {
        sockets.dedup_by_key(|socket| socket.pid);
        process.print(sockets.iter().map(|socket| format!("{}\n", socket.pid)).collect::<String>()).await;
    } else if !sockets.is_empty() {
        let mut table = "COMMAND     PID USER   FD   TYPE DEVICE SIZE/OFF NODE NAME\n".to_owned();
        for (file, socket) in (3..).zip(&sockets) {
            let Socket { address, port, program, pid, peer } = socket;
            let peer = peer.as_ref().map_or(String::new(), |(host, port)| format!("->{host}:{port}"));
            let (family, inode) =
                (if address.starts_with(['*', '[']) { "IPv6" } else { "IPv4" }, 20_000 + u32::from(*port));
            table.push_str(&format!(
                "{program:<9.9} {pid:>5} root {file:>3}u  {family:>5} {inode:>6}      0t0  TCP {address}:{port}{peer} ({})\n",
                state(socket)
            ));
        }
        process.print(table).await;
    }
    i32::from(sockets.is_empty())
}
