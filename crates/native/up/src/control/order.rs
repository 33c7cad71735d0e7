//! Orders for a running cluster, from another process.

use crate::cluster::Cluster;
use crate::simulation::Simulation;
use calendar::micros::SECOND;
use protocol::{Fault, Input, ToWorld};
use serde::{Deserialize, Serialize};
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpStream};

/// The environment variable with the address and the token of a running cluster.
pub const VARIABLE: &str = "KUBARIUM_CLUSTER";
pub(super) const PATH: &str = "/up/order";
/// How much world time is skipped at once, in microseconds. Clients are served in between.
const STRIDE: u64 = SECOND;

/// The faults and their ends, by their names on the command line.
pub const FAULTS: [(&str, Fault); 13] = [
    ("kill", Fault::Kill),
    ("stop", Fault::Stop),
    ("restart", Fault::Restart),
    ("pause", Fault::Pause),
    ("resume", Fault::Resume),
    ("cut-off", Fault::CutOff),
    ("cut-incoming", Fault::CutIncoming),
    ("cut-outgoing", Fault::CutOutgoing),
    ("reconnect", Fault::Reconnect),
    ("slow-disk", Fault::SlowDisk),
    ("normal-disk", Fault::NormalDisk),
    ("stop-clock", Fault::StopClock),
    ("start-clock", Fault::StartClock),
];

/// An order.
#[derive(Debug, Serialize, Deserialize)]
pub enum Order {
    /// Presses a button of a process. `leader` stands for the leader of etcd.
    Fault { process: String, fault: Fault },
    /// Lets this many microseconds pass as fast as possible.
    Skip(u64),
    /// Returns the session, as the text of a file that the site opens.
    Save,
    /// Returns a line that says where the recording has ended, or nothing if it goes on.
    DescribeCut,
}

impl Order {
    pub(crate) async fn carry_out(self, cluster: &Cluster) -> Result<String, String> {
        match self {
            Self::Fault { process, fault } => cluster.ask(move |simulation| press(simulation, &process, fault)).await?,
            Self::Skip(mut left) => {
                while left > 0 {
                    let stride = left.min(STRIDE);
                    cluster.ask(move |simulation| simulation.skip(stride)).await?;
                    left -= stride;
                }
                Ok(String::new())
            }
            Self::Save => cluster.ask(Simulation::session_file).await?,
            Self::DescribeCut => {
                cluster.ask(|simulation| simulation.recording.describe_cut().unwrap_or_default()).await
            }
        }
    }
}

/// Returns the name of the process as a line.
fn press(simulation: &mut Simulation, process: &str, fault: Fault) -> Result<String, String> {
    let world = simulation.driver.world();
    let component = if process == "leader" {
        let leads = |member: &protocol::MemberView| {
            member.role == protocol::Role::Leader && member.power != protocol::Power::Stopped
        };
        world
            .members()
            .into_iter()
            .filter(leads)
            .max_by_key(|member| member.term)
            .ok_or("etcd has no leader right now")?
            .name
    } else if world.has_process(process) {
        process.to_owned()
    } else {
        return Err(format!(
            "the cluster has no process {process:?}; it has:\n  {}",
            world.process_names().join("\n  ")
        ));
    };
    simulation.tell(ToWorld::Input(Input::Fault { component: component.clone(), fault }));
    simulation.skip(0);
    Ok(format!("{component}\n"))
}

/// Gives an order to the cluster at `address`, the value of [`VARIABLE`], and returns its answer.
///
/// # Errors
/// If the cluster has ended or refuses the order.
pub fn give(address: &str, order: &Order) -> Result<String, String> {
    let parts = address.strip_prefix("http://127.0.0.1:").and_then(|rest| rest.split_once("/?token="));
    let parts = parts.filter(|(_, token)| token.bytes().all(|byte| byte.is_ascii_hexdigit()));
    let parts = parts.and_then(|(port, token)| Some((port.parse::<u16>().ok()?, token)));
    let (port, token) = parts.ok_or_else(|| format!("{VARIABLE} is not an address that kubarium up has printed"))?;
    let body = protocol::encode(order)?;
    let head = format!(
        "POST {PATH} HTTP/1.0\r\nHost: 127.0.0.1:{port}\r\nAuthorization: Bearer {token}\r\nContent-Length: {}\r\n\r\n",
        body.len()
    );
    let mut response = String::new();
    let exchange = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).and_then(|mut stream| {
        stream.write_all(&[head.as_bytes(), &body].concat())?;
        stream.read_to_string(&mut response)
    });
    exchange
        .map_err(|error| format!("the cluster in {VARIABLE} does not answer, so it has probably ended: {error}"))?;
    let (head, text) = response.split_once("\r\n\r\n").ok_or("the cluster has ended")?;
    if head.split(' ').nth(1) == Some("200") { Ok(text.to_owned()) } else { Err(text.to_owned()) }
}
