//! A world starts from its disks alone, with the same work (`docs/internals/disks.md`).

use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use machine_api::Maker;
use program::{Package, Tool, package};
use protocol::disks::{Archive, Capture, Disks, DisksError, Hash, Table, hash};
use protocol::files::Bytes;
use protocol::{Fault, FromWorld, Input, Nodes, PromptState, Revision, Session, Setup, TerminalId, ToWorld};
use sim::Drift;
use std::collections::BTreeSet;

const CLUSTER: Setup = Setup::Serving(Nodes::FEW);
const FRAME: u64 = SECOND / 4;

/// A driver with the session that a page would store.
struct Tab {
    driver: Driver,
    session: Session,
    is_retold: bool,
}

impl Tab {
    fn new(setup: Setup) -> Self {
        Self::open(Session::fresh(7, setup))
    }

    fn open(session: Session) -> Self {
        Self::open_in(session, &machine::maker(), Drift::default())
    }

    fn open_in(session: Session, machines: &Maker, drift: Drift) -> Self {
        let mut out = Vec::new();
        let mut driver =
            Driver::open_drifting(session.clone(), machines, Some(KubernetesSupport::kubeadm()), drift, &mut out);
        assert_eq!(out, []);

        while !driver.is_ready() {
            driver.pump(0, &mut || true, &mut out);
        }
        Self { driver, session, is_retold: out.iter().any(|message| matches!(message, FromWorld::Retold { .. })) }
    }

    /// Gives an input, and returns the output up to the next prompt.
    fn give(&mut self, input: Input) -> String {
        let mut out = Vec::new();
        self.driver.handle(ToWorld::Input(input), &mut out);
        let ends = (0..2_400).any(|_| {
            self.driver.pump(FRAME, &mut || true, &mut out);
            self.driver.world().prompts()[0].state != PromptState::Running
        });

        let mut text = String::new();
        for message in out {
            match message {
                FromWorld::Logged(logged) => self.session.log.push(logged),
                FromWorld::Frame(frame) => {
                    let chunks = frame.console.into_iter();
                    text.extend(chunks.filter(|it| it.stream.is_output()).map(|it| it.text));
                }
                _ => {}
            }
        }
        assert!(ends, "{text}");
        self.session.now = self.driver.world().now();
        text
    }

    fn run(&mut self, script: &str) -> String {
        self.give(Input::Submit { terminal: TerminalId(0), text: format!("{{ {script}\n}}") })
    }

    fn succeed(&mut self, script: &str) -> String {
        let output = self.run(&format!("(set -e\n{script}\n); echo status $?"));
        output.strip_suffix("status 0\n").unwrap_or_else(|| panic!("{script}\n{output}")).to_owned()
    }

    fn press(&mut self, component: &str, fault: Fault) {
        self.give(Input::Fault { component: component.into(), fault });
    }

    fn archive(&self) -> Archive {
        self.driver.world().archive().expect("the disks are small")
    }

    fn session_from_disks(&self) -> Session {
        Session::from_disks(&self.session, &self.archive())
    }

    /// Cuts the power, and expects the same output from a script before and after.
    fn keeps(mut self, script: &str) -> Self {
        let before = self.succeed(script);
        let mut restarted = Self::open(self.session_from_disks());
        assert_eq!(restarted.succeed(script), before);
        restarted
    }

    /// The bytes that a store with these blobs has to write.
    fn save(&self, stored: &mut BTreeSet<Hash>) -> usize {
        let capture = self.driver.world().capture_disks(stored).expect("the code is linked");
        let Capture { disks, blobs } = capture.expect("the disks fit");
        assert!(disks.hashes().iter().all(|hash| stored.contains(hash) != blobs.contains_key(hash)));

        *stored = disks.hashes();
        disks.to_bytes().len() + blobs.values().map(|blob| blob.0.len()).sum::<usize>()
    }
}

const ETCD_WORK: &str = "mkdir -p a/empty; echo essay > a/b; chmod 640 a/b; chown nobody a/b; ln -s a/b link
    rm /usr/bin/rev /etc/sudoers; date -s 2030-06-01
    etcdctl put k 1; etcdctl put k 2; etcdctl put gone 1; etcdctl del gone
    etcdctl put leased 1 --lease $(etcdctl lease grant 600 | cut -d' ' -f2)
    etcdctl user add root:secret; etcdctl role add reader; etcdctl snapshot save backup.db; ls -lR /var/lib/etcd
    etcdctl put late 1";
const ETCD_RESULTS: &str = "ls -lR a; cat link; test ! -e /usr/bin/rev; test ! -e /etc/sudoers; date +%Y
    etcdctl get '' --prefix; etcdctl get k --rev 2; etcdctl lease list; etcdctl user list; etcdctl role list
    etcdctl member list; etcdutl snapshot status backup.db";

#[test]
fn files_keys_and_faults_survive_two_power_cuts() {
    let mut tab = Tab::new(Setup::Etcd { members: 5 });
    tab.run("sleep 1");
    tab.press("etcd-4", Fault::Kill);
    tab.press("etcd-3", Fault::CutOff);
    tab.press("etcd-3", Fault::Pause);
    tab.give(Input::Link { one: "etcd-1".into(), other: "etcd-3".into(), is_cut: true });
    tab.succeed(ETCD_WORK);
    let before = tab.archive().disks;

    let mut tab = tab.keeps(ETCD_RESULTS).keeps(ETCD_RESULTS);
    let after = tab.archive().disks;
    assert_eq!((after.faults.len(), after.cuts.len()), (2, 2));
    assert_eq!((after.faults, after.cuts, after.work), (before.faults, before.cuts, before.work));

    // The member that was down catches up, although the others have dropped their logs.
    assert_eq!(tab.driver.world().members()[4].power, protocol::Power::Stopped);
    tab.press("etcd-4", Fault::Restart);
    assert_eq!(tab.succeed("sleep 3; etcdctl --endpoints 127.0.0.1:52379 get late --consistency s"), "late\n1\n");
}

#[test]
fn a_unit_and_a_static_pod_start_their_members_again() {
    let mut tab = Tab::new(Setup::Etcd { members: 1 });
    tab.succeed(
        "printf '[Service]\\nExecStart=/usr/bin/etcd --name own --data-dir /srv/own --listen-peer-urls http://127.0.0.1:3380 \
         --listen-client-urls http://127.0.0.1:3379 --advertise-client-urls http://127.0.0.1:3379\\n' \
         > /etc/systemd/system/own.service
        systemctl daemon-reload; systemctl start own; sleep 3; etcdctl --endpoints 127.0.0.1:3379 put k v",
    );
    let mut tab = tab.keeps("systemctl is-active own; etcdctl --endpoints 127.0.0.1:3379 get k");

    // A member from a shell stays down, but its button finds its data.
    tab.run("systemctl stop own; $(sed -n s/ExecStart=//p /etc/systemd/system/own.service) &> log & sleep 3");
    tab.succeed("etcdctl --endpoints 127.0.0.1:3379 put k newer");
    let mut tab = Tab::open(tab.session_from_disks());
    assert_eq!(tab.driver.world().members()[1].power, protocol::Power::Stopped);
    tab.press("own", Fault::Restart);
    assert_eq!(tab.succeed("sleep 3; etcdctl --endpoints 127.0.0.1:3379 get k"), "k\nnewer\n");

    let client = "cd /etc/kubernetes/pki/etcd; etcdctl --cacert ca.crt --cert server.crt --key server.key";
    let mut tab = Tab::new(Setup::ControlPlane);
    tab.succeed(&format!("sleep 10; {client} put k v"));
    tab.keeps(&format!("{client} get k"));
}

const KUBERNETES_WORK: &str = r#"echo essay > essay; kubectl create secret generic key --from-literal a=b
    kubectl -n kube-public delete configmap cluster-info
    ssh worker1 'echo note > /srv/note; rm /etc/fstab'
    mkdir app; echo built > app/index.html; printf 'FROM nginx\nCOPY index.html /\n' > app/Dockerfile; podman build -t app app
    kubectl create job once --image busybox -- true
    kubectl run db --image nginx --override-type strategic --overrides '{"spec":{"volumes":[{"name":"v","emptyDir":{}}],
      "containers":[{"name":"db","volumeMounts":[{"name":"v","mountPath":"/data"}]}]}}'
    kubectl wait --for condition=Ready pod/db; kubectl wait --for condition=Complete job/once
    kubectl exec db -- sh -c 'echo rows > /data/table'"#;
const KUBERNETES_RESULTS: &str = "cat essay; kubectl get secret key -o jsonpath='{.data.a}'; echo
    ssh worker1 'cat /srv/note; test ! -e /etc/fstab'; podman run --rm app cat /index.html; kubectl exec db -- cat /data/table
    kubectl exec db -- curl -so /dev/null -w '%{http_code}' website; echo; kubectl -n kube-public get configmap -o name";
const PODS: &str = "kubectl get pods -o custom-columns=:metadata.name,:metadata.uid,:spec.nodeName,:status.phase";

#[test]
fn objects_volumes_and_images_survive_and_the_cluster_works() {
    let mut tab = Tab::new(CLUSTER);
    tab.succeed(KUBERNETES_WORK);

    let mut tab = tab.keeps(&format!("{KUBERNETES_RESULTS}\n{PODS}"));
    tab.succeed("kubectl scale deployment web --replicas 6; kubectl rollout status deployment web --timeout 20s");

    // The new log replays exactly, although the original has also taken its disks in between.
    tab.archive();
    tab.run("sleep 1");
    let replayed = Tab::open(tab.session.clone());
    assert!(!replayed.is_retold);
    assert_eq!(replayed.driver.world().trace_hash(), tab.driver.world().trace_hash());
    assert!(replayed.archive() == tab.archive());
}

#[test]
fn a_member_in_a_pod_keeps_its_keys_in_a_fork_and_after_a_power_cut() {
    let mut tab = Tab::new(CLUSTER);
    tab.succeed(
        r#"kubectl run kv --image=quay.io/coreos/etcd:v3.6.0 --override-type=strategic --overrides='{"spec": {
            "volumes": [{"name": "data", "emptyDir": {}}],
            "containers": [{"name": "kv", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}}' \
            --env ETCD_DATA_DIR=/data
        sleep 12; kubectl exec kv -- etcdctl put tide low"#,
    );
    let read = "kubectl exec kv -- etcdctl get tide";

    let mut fork = tab.driver.world().fork();
    assert_eq!(crate::sweep::run(&mut fork, read).0, "tide\nlow\n");
    tab.keeps(read);
}

#[test]
fn stopped_components_and_nodes_stay_down_until_you_start_them() {
    let mut tab = Tab::new(Setup::AtWork(Nodes::HIGHLY_AVAILABLE));
    tab.press(&protocol::Part::Node("worker1".into()).to_string(), Fault::Stop);
    tab.press("kube-scheduler controlplane2", Fault::Stop);
    tab.succeed("ssh worker2 systemctl stop kubelet; sleep 70; systemctl stop kubelet");

    let mut tab = tab.keeps(
        "kubectl get nodes worker1 worker2 | grep -c NotReady; systemctl is-active kubelet || true
        kubectl -n kube-system get pods -l component=kube-scheduler -o name",
    );
    tab.press(&protocol::Part::Node("worker1".into()).to_string(), Fault::Restart);
    tab.succeed(
        "systemctl start kubelet; ssh worker2 systemctl start kubelet
        kubectl wait --for condition=Ready nodes --all --timeout 90s",
    );
}

#[test]
fn a_cluster_that_you_have_set_up_with_kubeadm_comes_back() {
    let mut tab = Tab::new(Setup::BareNodes(Nodes::FEW));
    tab.succeed(
        "kubeadm init --pod-network-cidr 10.244.0.0/16; mkdir -p .kube; cp /etc/kubernetes/admin.conf .kube/config
        ssh worker1 $(kubeadm token create --print-join-command); kubectl apply -f kube-flannel.yml
        kubectl run web --image nginx --port 80 --expose; kubectl wait --for condition=Ready pod/web --timeout 120s",
    );
    tab.keeps("sleep 60; kubectl get nodes | awk '{print $1, $2}'; kubectl exec web -- curl -s web");
}

/// Machines of a build in which `curl` prints something else.
fn machines_with_another_curl() -> Maker {
    const CURL: &[Tool] = &[Tool::new(&["curl"], |process, _| {
        Box::pin(async move {
            process.print("corrected\n").await;
            0
        })
    })];
    const PACKAGE: Package = package!(CURL);

    let packages = [machine::Code::LINKED.packages, &[PACKAGE]].concat().leak();
    machine::maker_with(machine::Code { packages, ..machine::Code::LINKED })
}

#[test]
fn a_build_with_another_tool_and_other_scheduling_finds_the_same_work() {
    let placement = "kubectl get pods -l run -o custom-columns=:metadata.name,:spec.nodeName";
    let results = format!("cat answer; kubectl get configmap answer -o yaml; {PODS}");
    let mut tab = Tab::new(Setup::AtWork(Nodes::new(1, 4)));
    tab.succeed(
        "curl --version > answer; kubectl create configmap answer --from-file answer
        for n in 1 2 3 4 5 6; do kubectl run p$n --image nginx; done; sleep 15",
    );
    let work = tab.archive().disks.work;

    // With other random numbers, the scheduler chooses differently among equal nodes.
    let open = |session| Tab::open_in(session, &machines_with_another_curl(), Drift { chance: 5, pace: 1 });
    let mut replayed = open(tab.session.clone());
    let replayed_work = replayed.archive().disks.work;
    assert_ne!(replayed_work.files, work.files);
    assert_ne!(replayed_work.keys, work.keys);
    assert_eq!(replayed.succeed("cat answer"), "corrected\n");
    assert_ne!(replayed.succeed(placement), tab.succeed(placement));

    let mut restarted = open(tab.session_from_disks());
    assert_eq!(restarted.succeed(&results), tab.succeed(&results));
    assert_eq!(restarted.succeed("curl"), "corrected\n");
}

#[test]
fn a_command_writes_little_beside_large_files_and_idling_is_no_work() {
    let mut tab = Tab::new(CLUSTER);
    let mut stored = BTreeSet::new();
    let megabytes = if sample::is_all() { 10 } else { 1 };
    tab.succeed(&format!(
        "for n in $(seq {megabytes}00); do printf %20000d $n; done > large; mkdir many; text=$(seq 2222)
        for n in $(seq {megabytes}00); do echo \"$text\" > many/$n; done"
    ));
    assert!(tab.save(&mut stored) > 3_000_000 * megabytes);

    for command in ["ls", "echo a > many/500a", "echo a > note", "kubectl run one --image nginx; sleep 5"] {
        tab.succeed(command);
        let written = tab.save(&mut stored);
        println!("{command}: {written} bytes");
        assert!(written < 100_000, "{command}: {written}");
    }

    let work = |tab: &Tab| tab.driver.world().capture_disks(&stored).unwrap().unwrap().disks.work;
    let before = work(&tab);
    tab.succeed("sleep 330");
    assert_eq!(work(&tab), before);

    tab.succeed("fallocate -l 50M zeros");
    assert_eq!(tab.driver.world().archive().err(), Some(DisksError::TooLarge));
}

fn refusal(archive: Vec<u8>, session: &Session) -> Option<String> {
    let mut session = session.clone();
    session.log[0].input = Input::Disks(Bytes(archive.into()));

    let mut out = Vec::new();
    Driver::open(session, &machine::maker(), None, &mut out).pump(0, &mut || true, &mut out);
    out.into_iter().find_map(|message| match message {
        FromWorld::SessionRefused { reason } => Some(reason),
        _ => None,
    })
}

#[test]
fn damaged_disks_are_refused() {
    let mut tab = Tab::new(Setup::Etcd { members: 1 });
    tab.succeed("echo essay > essay; etcdctl put k v");
    let session = tab.session_from_disks();
    let bytes = tab.archive().to_bytes();

    for at in (0..bytes.len()).step_by(7) {
        let mut changed = bytes.clone();
        changed[at] ^= 0x41;
        assert!(Archive::read(&changed).is_err() && Archive::read(&bytes[..at]).is_err(), "{at}");
    }
    assert_eq!(Disks::read(&[&[9][..], &hash(&[9])].concat()), Err(DisksError::NewerVersion(9)));

    // With matching hashes, the content itself has to be checked.
    let Capture { disks, blobs } = tab.driver.world().capture_disks(&BTreeSet::new()).unwrap().unwrap();
    let changes: [fn(&mut Disks); 5] = [
        |disks| disks.members[0].settings.truncate(9),
        |disks| disks.members[0].state = Table::default(),
        |disks| disks.members[0].keys.0.extend_from_within(..),
        |disks| disks.file_systems[0].files.0.extend_from_within(..),
        |disks| disks.file_systems[0].files = disks.members[0].state.clone(),
    ];
    for change in changes {
        let mut disks = disks.clone();
        change(&mut disks);
        let archive = Archive::new(disks, blobs.values().cloned()).unwrap();
        assert_eq!(refusal(archive.to_bytes(), &session), Some(DisksError::Damaged.to_string()));
    }
    assert_eq!(refusal(bytes, &session), None);
}

fn stored_disks(name: &str) -> Archive {
    let packed = std::fs::read(format!("{}/testdata/disks/1/{name}.gz", env!("CARGO_MANIFEST_DIR"))).unwrap();
    Archive::read(&shell::gunzip(&packed).unwrap()).unwrap()
}

fn old_session(setup: Setup) -> Session {
    Session::fresh(7, setup).with_revision(Revision::UNRECORDED)
}

/// Otherwise, every stored cluster would lose its log and start from its disks.
#[test]
fn the_moment_of_a_request_of_kubectl_is_no_work() {
    let mut tab = Tab::new(CLUSTER);
    tab.succeed("kubectl get nodes");
    let before = tab.archive();

    tab.succeed("rm ~/.kube/cache/discovery/*/*.json; kubectl get nodes");
    assert_eq!(tab.archive().disks.work, before.disks.work);
    assert_eq!(before.work(), Ok(before.disks.work));
}

#[test]
fn a_replay_makes_the_work_that_releases_stored() {
    for release in ["e58ecbd3", "2d9fe41e", "3d0603ae"] {
        let sample = format!("{}/testdata/sessions/{release}-leases.json", env!("CARGO_MANIFEST_DIR"));
        let revision = Session::read(&crate::stored::Stored::read(sample.as_ref()).bytes).unwrap().revision();

        for (name, setup, work) in [("etcd", Setup::default(), ETCD_WORK), ("kubernetes", CLUSTER, KUBERNETES_WORK)] {
            let stored = stored_disks(&format!("{release}-{name}"));
            // The page does not replay the clusters of another release.
            if stored.disks.kubernetes_release.as_ref().is_some_and(|it| !it.contains(kube_api::minor_release())) {
                continue;
            }

            let mut tab = Tab::open(Session::fresh(7, setup).with_revision(revision));
            tab.succeed(work);
            assert_eq!(tab.archive().disks.work, stored.work().unwrap(), "{release}-{name}");
        }
    }
}

/// Disks that version 1 of the format has written. `KUBARIUM_DISKS_OUT` names a folder for those of this build.
#[test]
fn disks_of_version_1_start() {
    let etcd_results = "cat link; etcdctl get k --rev 2; etcdctl user list; etcdctl lease list | wc -l";
    let kubernetes_output = "essay\nYg==\nnote\nbuilt\nrows\n200\nconfigmap/kube-root-ca.crt\n";
    let samples = [
        ("etcd", Setup::default(), ETCD_WORK, etcd_results, "essay\nk\n1\nroot\n2\n"),
        ("kubernetes", CLUSTER, KUBERNETES_WORK, KUBERNETES_RESULTS, kubernetes_output),
    ];

    if let Ok(folder) = std::env::var("KUBARIUM_DISKS_OUT") {
        for (name, setup, work, ..) in samples {
            let mut tab = Tab::new(setup);
            tab.succeed(work);
            std::fs::write(format!("{folder}/{name}"), tab.archive().to_bytes()).unwrap();
        }
    }

    for (name, setup, _, results, output) in samples {
        for release in ["", "e58ecbd3-", "2d9fe41e-", "3d0603ae-"] {
            let archive = stored_disks(&format!("{release}{name}"));
            let files = archive.files(&archive.disks.file_systems[0]).unwrap();
            assert!(files.iter().any(|file| file.path.starts_with("/root/") && file.content() == Some(b"essay\n")));

            let mut tab = Tab::open(Session::from_disks(&old_session(setup), &archive));
            assert_eq!(tab.succeed(results), output);
        }
    }
}

#[test]
#[ignore = "a measurement for the docs, on Linux"]
fn measure_a_session_of_20_hours() {
    let processor_time = || {
        let statistics = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap();
        statistics.split(' ').next().unwrap().parse::<u64>().unwrap() / 1_000_000
    };
    let measure = |name: &str, work: &mut dyn FnMut()| {
        let began = processor_time();
        (0..10).for_each(|_| work());
        println!("{name}: {} ms", (processor_time() - began) / 10);
    };

    let began = processor_time();
    let old = Tab::open(Session { now: 20 * 3_600 * SECOND, ..Session::fresh(7, CLUSTER) });
    println!("replay: {} ms", processor_time() - began);

    let session = old.session_from_disks();
    let mut stored = BTreeSet::new();
    println!("disks: {} bytes", old.save(&mut stored));
    measure("capture", &mut || _ = old.save(&mut stored));
    measure("new cluster", &mut || drop(Tab::new(CLUSTER)));
    measure("from disks", &mut || drop(Tab::open(session.clone())));
    println!("{}", Tab::open(session).run("kubectl get nodes,pods -A; date"));
}

#[test]
fn a_bare_node_has_no_data_directory_but_the_digest_of_one_that_does() {
    let mut tab = Tab::new(Setup::BareNodes(Nodes::FEW)).keeps("test ! -e /var/lib/etcd");
    let before = tab.archive().disks.work;

    tab.succeed("mkdir /var/lib/etcd");
    assert_eq!(tab.archive().disks.work, before);
}
