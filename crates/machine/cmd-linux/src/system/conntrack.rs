//! `conntrack`: shows the kernel's connection table (conntrack-tools).

use machine_api::node::Connection;
use program::Services;
use shell::options::Spec;
use shell::{Process, read_options};

const OPTIONS: Spec = Spec::new(
    "-L --dump, -C --count, -p --proto PROTOCOL, -s --src --orig-src ADDRESS, -d --dst --orig-dst ADDRESS, \
     -r --reply-src ADDRESS, --dport --orig-port-dst PORT, --sport --orig-port-src PORT, --state STATE",
)
.unsupported("-D --delete, -F --flush, -E --event, -S --stats, -o --output FORMAT, -n --src-nat, -g --dst-nat");
const NAME: &str = "conntrack v1.4.8 (conntrack-tools)";

pub async fn run(process: Process, node: Services) -> i32 {
    let options = read_options!(process, OPTIONS, 2);
    if process.user().uid != 0 {
        process.eprint(format!(
            "{NAME}: Operation failed: sorry, you must be root or get CAP_NET_ADMIN capability to do this\n"
        ));
        return 1;
    }
    let all = node.connections().await;
    if options.has("--count") {
        process.print(format!("{}\n", all.len())).await;
        return 0;
    }
    if !options.has("--dump") {
        process.eprint(format!("{NAME}: only -L and -C are supported here\n"));
        return 2;
    }
    let mut shown = 0;
    for Connection { is_udp, is_established, left, original: [client, asked], translated: [seen, server] } in all {
        let (protocol, state) = match (is_udp, is_established) {
            (true, _) => ("udp      17", ""),
            (_, true) => ("tcp      6", "ESTABLISHED "),
            _ => ("tcp      6", "TIME_WAIT "),
        };
        let (sport, dport) = (client.1.to_string(), asked.1.to_string());
        let fields = [
            ("--proto", &protocol[..3]),
            ("--state", state.trim()),
            ("--src", &client.0),
            ("--dst", &asked.0),
            ("--reply-src", &server.0),
            ("--sport", &sport),
            ("--dport", &dport),
        ];
        if fields.iter().all(|(name, own)| options.value(*name).is_none_or(|wanted| wanted == *own)) {
            let way = |from: &(String, u16), to: &(String, u16)| {
                format!("src={} dst={} sport={} dport={}", from.0, to.0, from.1, to.1)
            };
            let (there, back) = (way(&client, &asked), way(&server, &seen));
            let assured = if is_udp { "" } else { "[ASSURED] " };
            process.print(format!("{protocol} {left} {state}{there} {back} {assured}mark=0 use=1\n")).await;
            shown += 1;
        }
    }
    process.eprint(format!("{NAME}: {shown} flow entries have been shown.\n"));
    0
}
