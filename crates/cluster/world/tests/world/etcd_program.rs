//! The program `etcd` as a learner uses it: started by hand, stopped with Ctrl-C, and started again with its data.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::{Session, Setup};
use world::{Job, World, WorldSetup};

/// A machine, and the session used on it.
struct Machine(World);

impl Machine {
    fn of_members(members: u8) -> Self {
        let mut world = World::new(7, &WorldSetup::of_members(members), &machine::maker());
        world.wait_until_settled(10 * SECOND);
        Self(world)
    }

    /// Starts a command line in a new shell, as in another terminal.
    fn begin(&mut self, script: &str) -> Box<dyn Job> {
        let job = self.0.begin(script);
        self.pass(2 * SECOND);
        job
    }

    fn pass(&mut self, time: u64) {
        let until = self.0.now() + time;
        self.0.run_until(until);
    }

    /// Runs a command line to its end: exit code, output and errors.
    fn run(&mut self, script: &str) -> (i32, String, String) {
        let job = self.0.begin(script);
        let limit = self.0.now() + 60 * SECOND;
        while job.code().is_none() && self.0.now() < limit {
            self.pass(SECOND / 10);
        }
        (job.code().unwrap_or(-1), text(&job.stdout()), text(&job.stderr()))
    }

    fn out(&mut self, script: &str) -> String {
        let (code, out, err) = self.run(script);
        assert_eq!(code, 0, "{script}: {out}{err}");
        out
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Asserts that these parts occur in this order.
fn in_order(text: &str, parts: &[&str]) {
    let mut rest = text;
    for part in parts {
        let at = rest.find(part).unwrap_or_else(|| panic!("{part:?} is missing, or not in its place, in:\n{text}"));
        rest = &rest[at + part.len()..];
    }
}

const GET: &str = "curl -sL https://github.com/etcd-io/etcd/releases/download/v3.5.30/etcd-v3.5.30-linux-amd64.tar.gz -o etcd.tar.gz && tar xzf etcd.tar.gz && cd etcd-v3.5.30-linux-amd64";

#[test]
fn the_quick_start_of_etcd_works() {
    let mut machine = Machine::of_members(0);
    let listing = machine.out(&format!("{GET} && ls && ./etcd --version"));
    in_order(&listing, &["etcd\n", "etcdctl\n", "etcdutl\n", "etcd Version: 3.5.30"]);
    let server = machine.begin("cd etcd-v3.5.30-linux-amd64 && ./etcd");
    in_order(
        &text(&server.stderr()),
        &[
            r#""msg":"Running: ","args":["./etcd"]"#,
            r#""msg":"'data-dir' was empty; using default","data-dir":"default.etcd""#,
            r#""msg":"configuring peer listeners""#,
            r#""msg":"starting an etcd server","etcd-version":"3.5.30""#,
            r#""msg":"opened backend db""#,
            r#""msg":"starting local member","local-member-id":"8e9e05c52164694d","cluster-id":"cdf818194e3a8c32""#,
            r#""logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"8e9e05c52164694d became follower at term 1""#,
            r#""msg":"started as single-node; fast-forwarding election ticks""#,
            r#""msg":"now serving peer/client/metrics""#,
            "8e9e05c52164694d became leader at term 2",
            r#""msg":"published local member to cluster through raft""#,
            r#""msg":"ready to serve client requests""#,
            r#""msg":"serving client traffic insecurely; this is strongly discouraged!","traffic":"grpc+http","address":"127.0.0.1:2379""#,
        ],
    );
    assert_eq!(machine.out("etcdctl put greeting hello"), "OK\n");
    assert_eq!(machine.out("etcdctl member list | cut -d, -f1,3"), "8e9e05c52164694d, default\n");
    server.signal("INT");
    machine.pass(SECOND);
    let log = text(&server.stderr());
    in_order(
        &log,
        &[
            r#""msg":"received signal; shutting down","signal":"interrupt""#,
            r#""msg":"closing etcd server""#,
            "skipped leadership transfer for single voting member cluster",
            r#""msg":"closed etcd server""#,
        ],
    );
    assert_eq!(server.code(), Some(130));
    assert_eq!(machine.run("etcdctl --command-timeout=1s get greeting").0, 1);
    let again = machine.begin("cd etcd-v3.5.30-linux-amd64 && ./etcd");
    in_order(
        &text(&again.stderr()),
        &["server has been already initialized", "restarting local member", "became leader at term 3"],
    );
    assert_eq!(machine.out("etcdctl get greeting"), "greeting\nhello\n");
}

#[test]
fn etcd_reports_a_port_in_use() {
    let mut machine = Machine::of_members(3);
    let (code, _, err) = machine.run("etcd");
    assert_eq!(code, 1);
    in_order(
        &err,
        &["failed to start etcd", "listen tcp 127.0.0.1:2380: bind: address already in use", "\"level\":\"fatal\""],
    );
    let other = "etcd --name lone --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 --listen-peer-urls http://127.0.0.1:12380 --initial-advertise-peer-urls http://127.0.0.1:12380";
    let server = machine.begin(other);
    assert_eq!(machine.out("etcdctl --endpoints=127.0.0.1:12379 put a b"), "OK\n", "{}", text(&server.stderr()));
    assert_eq!(machine.out("etcdctl get a"), "", "the members of the world are another cluster");
}

#[test]
fn three_members_started_by_hand_form_a_cluster() {
    let mut machine = Machine::of_members(0);
    machine.out(&format!("{GET} && cp etcd /usr/local/bin/"));
    let cluster = "infra0=http://127.0.0.1:2380,infra1=http://127.0.0.1:22380,infra2=http://127.0.0.1:32380";
    let servers: Vec<Box<dyn Job>> = [("infra0", 2379, 2380), ("infra1", 22379, 22380), ("infra2", 32379, 32380)]
        .map(|(name, client, peer)| {
            machine.begin(&format!(
                "etcd --name {name} --listen-client-urls http://127.0.0.1:{client} --advertise-client-urls http://127.0.0.1:{client} --listen-peer-urls http://127.0.0.1:{peer} --initial-advertise-peer-urls http://127.0.0.1:{peer} --initial-cluster {cluster} --initial-cluster-token t --initial-cluster-state new"
            ))
        })
        .into();
    machine.pass(3 * SECOND);
    assert_eq!(machine.out("etcdctl endpoint health --cluster 2>&1 | grep -c 'is healthy'"), "3\n");
    in_order(&text(&servers[0].stderr()), &["added member", "peer became active", "ready to serve client requests"]);
    assert_eq!(
        machine.out("etcdctl put a 1 && etcdctl --endpoints=127.0.0.1:32379 get a --print-value-only"),
        "OK\n1\n"
    );
}

#[test]
fn kill_ends_a_member_in_the_background() {
    let mut machine = Machine::of_members(0);
    let script = format!(
        "{GET}\n nohup ./etcd >etcd.log 2>&1 & sleep 3; etcdctl put a b; kill $!; sleep 1; etcdctl --command-timeout=1s get a; grep -c 'closed etcd server' etcd.log"
    );
    let (_, out, err) = machine.run(&script);
    assert!(out.ends_with("OK\n1\n"), "{out}{err}");
}

#[test]
fn invalid_flags_are_rejected_with_etcds_messages() {
    let mut machine = Machine::of_members(3);
    let mut check = |line: &str, code: i32, words: &str| {
        let (found, _, err) = machine.run(line);
        assert!(err.contains(words), "{line}: {err}");
        assert_eq!(found, code, "{line}");
    };
    check("etcd --nosuch", 2, "flag provided but not defined: -nosuch\nUsage:");
    check("etcd serve", 1, r#""msg":"failed to verify flags","error":"'serve' is not a valid flag""#);
    check(
        "etcd --election-timeout 200",
        1,
        "--election-timeout[200ms] should be at least as 5 times as --heartbeat-interval[100ms]",
    );
    check("etcd --listen-client-urls http://127.0.0.1:1", 1, "advertise client URLs are not set");
    check("etcd --heartbeat-interval 0", 1, "--heartbeat-interval must be >0 (set to 0ms)");
    check("etcd --log-level nosuch", 2, "panic: unrecognized level: \"nosuch\"");
    check("etcd --logger nosuch", 1, r#""error":"unknown logger option \"nosuch\"""#);
    check("etcd --log-outputs no/x.log", 1, r#"open sink \"no/x.log\": open no/x.log: no such file or directory"#);
    check(
        "echo 'listen-client-urls: foo' > c.yaml; etcd --config-file c.yaml",
        1,
        "unexpected error setting up listen-client-urls: URL scheme must be http, https, unix, or unixs: foo",
    );
    check(
        "etcd --listen-client-urls http://example.com:1 --advertise-client-urls http://example.com:1",
        1,
        "expected IP in URL for binding (http://example.com:1)",
    );
    check(
        "ETCD_NAME=a etcd --name b",
        1,
        "conflicting environment variable is shadowed by corresponding command-line flag",
    );
    check("ETCD_HEARTBEAT_INTERVAL=x etcd", 1, r#"invalid value \"x\" for ETCD_HEARTBEAT_INTERVAL: parse error"#);
    let ports = "--listen-peer-urls http://127.0.0.1:5380 --listen-client-urls http://127.0.0.1:5379 --advertise-client-urls http://127.0.0.1:5379";
    check(
        &format!("etcd --name b --initial-cluster c=http://localhost:2380 {ports}"),
        1,
        r#"couldn't find local name \"b\" in the initial cluster configuration"#,
    );
    check(
        "etcd --listen-peer-urls http://10.1.2.3:2380",
        1,
        "listen tcp 10.1.2.3:2380: bind: cannot assign requested address",
    );
    check(
        "etcd --listen-peer-urls https://127.0.0.1:5380",
        1,
        "cannot listen on TLS for 127.0.0.1:5380: KeyFile and CertFile are not presented",
    );
    check(
        "etcd --listen-peer-urls http://127.0.0.1:5380 --listen-client-urls https://127.0.0.1:5379 --advertise-client-urls https://127.0.0.1:5379",
        1,
        "TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:5379 with HTTPS scheme",
    );
    check(
        "etcd --cert-file nosuch.crt --key-file nosuch.key --listen-peer-urls http://127.0.0.1:5380 --listen-client-urls https://127.0.0.1:5379 --advertise-client-urls https://127.0.0.1:5379",
        1,
        "open nosuch.crt: no such file or directory",
    );
}

#[test]
fn the_log_goes_to_a_file_and_names_rejected_clients() {
    let mut machine = Machine::of_members(3);
    let server = machine.begin(
        "etcd --log-outputs etcd.log --auto-tls --listen-client-urls https://127.0.0.1:12379 --advertise-client-urls https://127.0.0.1:12379 --listen-peer-urls http://127.0.0.1:12380 --initial-advertise-peer-urls http://127.0.0.1:12380 --initial-cluster default=http://127.0.0.1:12380",
    );
    machine.pass(SECOND);
    machine.run("curl http://127.0.0.1:12379/health; curl https://127.0.0.1:12379/health");
    assert_eq!(text(&server.stderr()), "");
    let rejected = r#""msg":"rejected connection on client endpoint","remote-addr":"127.0.0.1:"#;
    in_order(
        &machine.out("cat etcd.log"),
        &[
            "ready to serve client requests",
            rejected,
            r#""server-name":"","error":"tls: first record does not look like a TLS handshake""#,
            rejected,
            r#""error":"remote error: tls: bad certificate""#,
        ],
    );
}

#[test]
fn a_server_on_a_machine_of_the_tutorials_comes_back_with_its_stored_session() {
    let mut page = Page::open(Session::fresh(7, Setup::default()).with_etcd_variables());
    let urls = "--listen-client-urls http://$THIS_IP:2379 --advertise-client-urls http://$THIS_IP:2379";
    for line in ["ssh 10.240.0.17", "THIS_IP=10.240.0.17", &format!("etcd --data-dir=data.etcd {urls}")] {
        page.submit(1, line);
        page.wait(2 * SECOND);
    }
    assert_eq!(page.run("etcdctl --endpoints=10.240.0.17:2379 put color blue"), ["OK"]);

    let mut again = Page::open(page.session.clone());
    assert_eq!(again.run("etcdctl --endpoints=host17:2379 get color; etcdctl get color"), ["color", "blue"]);
}
