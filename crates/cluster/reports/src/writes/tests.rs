//! Compares the record with etcd's history and with all messages, after random commands and faults.

use calendar::micros::SECOND;
use kube_api::{Request, Verb};
use kube_runtime::Msg;
use protocol::writes::Author;
use protocol::{Fault, Input, Nodes, Story, TerminalId};
use sim::{EventId, Kind, NodeId, Random};
use std::sync::Arc;
use world::records::writes::{Trigger, Write};
use world::{Kubernetes, World};

const ACTIONS: usize = 14;
/// `#` stands for a number from 0 to 4. A command may fail.
const COMMANDS: [&str; 12] = [
    "kubectl scale deployment web --replicas=#",
    "kubectl scale deployment web --replicas=1#",
    "kubectl delete --wait=false $(kubectl get pods -l app=web -o name | head -1)",
    "kubectl rollout restart deployment web",
    "kubectl set image deployment web nginx=nginx:no-such-tag",
    "kubectl rollout undo deployment web",
    "kubectl expose deployment web --name=door-# --port=80",
    "kubectl run crash-# --image=busybox -- sh -c 'sleep #; exit 1'",
    "kubectl create job once-# --image=busybox -- sleep #",
    "kubectl create namespace room-#",
    "kubectl delete namespace room-# --wait=false",
    "kubectl label node worker2 rack=# --overwrite",
];

/// What the components have sent and received.
#[derive(Default)]
struct Traffic {
    cursor: EventId,
    /// The requests of components that an API server has accepted.
    accepted: Vec<Accepted>,
    open: Vec<(NodeId, u64, u64, Arc<Request>)>,
    /// Who has received an object with which revision, and when.
    received: Vec<(NodeId, i64, u64)>,
}

struct Accepted {
    sender: NodeId,
    request: Arc<Request>,
    /// The name and the revision in the response.
    name: String,
    revision: i64,
    sent_at: u64,
    answered_at: u64,
}

impl Traffic {
    fn read(&mut self, world: &World) {
        let trace = world.cluster().sim.trace();
        let message = |id| match &trace.get(id)?.kind {
            Kind::Sent { msg, .. } => Some(&**msg),
            _ => None,
        };

        for record in trace.since(std::mem::replace(&mut self.cursor, trace.last())) {
            let at = record.at.as_micros();
            match (&record.kind, message(record.id)) {
                (_, Some(Msg::Call { id, request }))
                    if !matches!(request.verb, Verb::Get | Verb::List | Verb::Watch) =>
                {
                    self.open.push((record.node, *id, at, Arc::clone(request)));
                }
                (Kind::Sent { to, .. }, Some(Msg::Answer { id, result })) => {
                    let Some(index) = self.open.iter().position(|open| (open.0, open.1) == (*to, *id)) else {
                        continue;
                    };
                    let (sender, _, sent_at, request) = self.open.remove(index);
                    let Ok(object) = result else { continue };
                    let name = if request.name.is_empty() { object.name() } else { &request.name }.to_owned();
                    let revision = object.revision();
                    self.accepted.push(Accepted { sender, request, name, revision, sent_at, answered_at: at });
                }
                (Kind::Delivered { sent, .. }, _) => {
                    if let Some(Msg::Event { object, .. } | Msg::Answer { result: Ok(object), .. }) = message(*sent) {
                        self.received.push((record.node, object.revision(), at));
                    }
                }
                _ => {}
            }
        }
    }

    /// Returns whether the write has had a cause to check.
    fn check(&self, world: &World, write: &Write) -> bool {
        let (key, author) = (write.key.to_lossy(), write.author(world.cluster(), 0));
        let context = format!("revision {} of {key} by {author:?}", write.revision);
        let Some(origin) = &write.origin else {
            assert_eq!(author, Author::Lease, "{context}");
            return false;
        };
        if author == Author::You {
            let command = world.commands().into_iter().find(|command| command.id == origin.command);
            assert!(command.is_some_and(|it| it.started_at < write.at && it.text.starts_with("kubectl")), "{context}");
        }
        if author == Author::You || origin.server == Some(origin.sender) {
            return false;
        }

        let has_caused = |call: &&Accepted| {
            let is_its_result =
                call.revision == write.revision || call.request.verb == Verb::Delete || call.revision == 0;
            call.sender == origin.sender
                && key.ends_with(&format!("/{}", call.name))
                && (call.sent_at..=call.answered_at).contains(&write.at)
                && is_its_result
        };
        let call = self.accepted.iter().rfind(has_caused).unwrap_or_else(|| panic!("nobody has asked for {context}"));
        // These controllers have an account of their own, with their name.
        for name in ["deployment-controller", "replicaset-controller", "endpointslice-controller", "job-controller"] {
            let is_named = matches!(&author, Author::Controller { name: own, .. } if own == name);
            assert!(
                call.request.resource == "events" || is_named == call.request.user.name.ends_with(name),
                "{context}"
            );
        }

        let Trigger::Write { revision, .. } = origin.trigger else { return false };
        let has_reached = |(process, received, at): &(NodeId, i64, u64)| {
            (*process, *received) == (origin.sender, revision) && *at <= call.sent_at
        };
        assert!(self.received.iter().any(has_reached), "revision {revision} had not reached the author of {context}");
        true
    }
}

/// The record has each version that etcd has stored since a revision, and no other.
fn check_history(world: &World, first: i64) {
    let store = world::cluster::registry::store(world.cluster()).expect("etcd runs");
    let stored = store.records_since(first).map(|record| {
        let before = store.change_of(record).prev.map(|before| &before.kv.value);
        (record.kv.mod_revision, &record.kv.key, before, (!record.tombstone).then_some(&record.kv.value))
    });
    let writes = world.write_log().of_kubernetes().expect("Kubernetes has written").since(first);
    let recorded = writes.map(|write| (write.revision, &write.key, write.before.as_ref(), write.after.as_ref()));
    assert!(stored.eq(recorded), "the record differs from the history since revision {first}");
}

/// Everything that Follow says and draws of a command, once its story has ended.
fn told(world: &World, command: u64) -> Option<String> {
    let command = world.commands().into_iter().find(|it| it.id == command)?;
    let Story { steps, before, .. } = crate::stories::kubernetes::of(world, &command).filter(|story| story.is_final)?;
    let has_written = steps.iter().any(|step| step.write.is_some());
    let pods: Vec<_> = before.pods.iter().map(|pod| (&pod.name, &pod.status)).collect();
    let steps: Vec<_> = steps.iter().map(|step| (&step.caption, &step.change, &step.event)).collect();
    has_written.then(|| format!("{pods:?} {steps:#?}"))
}

fn play(seed: u64, nodes: Nodes) {
    let mut world = World::serving(seed, nodes, &machine::maker(), Kubernetes::kubeadm()).expect("it starts");
    world.open_terminal(TerminalId(0));
    let mut random = Random::new(seed);
    let mut pick = |count: usize| random.below(count as u64) as usize;
    let on_first_node = |program| nodes.part(program, Nodes::FIRST).to_string();
    let [scheduler, controllers] =
        [protocol::Program::Scheduler, protocol::Program::ControllerManager].map(on_first_node);
    let processes = [scheduler, controllers, "kubelet worker1".into(), "kube-proxy worker2".into()];

    let mut traffic = Traffic::default();
    traffic.read(&world);
    let (mut stories, mut causes) = (Vec::new(), 0);
    let mut checked = world.stored_revision();

    for _ in 0..ACTIONS {
        let faulty = (pick(3) == 0).then(|| processes[pick(processes.len())].clone());
        let (fault, repair) = [(Fault::Kill, Fault::Restart), (Fault::Pause, Fault::Resume)][pick(2)];
        faulty.iter().for_each(|process| world.apply(&Input::Fault { component: process.clone(), fault }));

        let text = COMMANDS[pick(COMMANDS.len())].replace('#', &pick(5).to_string());
        world.apply(&Input::Submit { terminal: TerminalId(0), text });
        for second in 0..16 {
            let first = world.stored_revision() + 1;
            if second == 6 {
                faulty.iter().for_each(|it| world.apply(&Input::Fault { component: it.clone(), fault: repair }));
            }
            world.run_until(world.now() + SECOND);
            traffic.read(&world);
            check_history(&world, first);

            let command = world.commands().last().expect("it has run").id;
            if stories.last().is_none_or(|(known, _)| *known != command) {
                stories.extend(told(&world, command).map(|story| (command, story)));
            }
        }

        // The latest writes may still wait for their responses.
        let writes = world.write_log().of_kubernetes().expect("Kubernetes has written").since(checked + 1);
        for write in writes.take_while(|write| write.at + SECOND < world.now()) {
            causes += usize::from(traffic.check(&world, write));
            checked = write.revision;
        }
    }
    println!("seed {seed}: {causes} causes and {} stories checked, up to revision {checked}", stories.len());
    assert!(causes > ACTIONS && stories.len() > 2, "too little has happened");

    world.run_until(world.now() + 20 * 60 * SECOND);
    assert!(world::cluster::registry::store(world.cluster()).is_some_and(|store| store.compact_revision() > checked));
    for (command, story) in stories {
        assert_eq!(told(&world, command), Some(story), "command {command}");
    }
}

#[test]
fn the_record_is_true_after_random_commands_and_faults() {
    for seed in sample::seeds(2) {
        play(seed, Nodes::FEW);
    }
}

#[test]
fn the_record_is_true_behind_a_load_balancer() {
    play(sample::seed(), Nodes::HIGHLY_AVAILABLE);
}

/// The first recorded write since a revision that passes a test.
fn first_since<'a>(world: &'a World, revision: i64, test: &dyn Fn(&Write) -> bool) -> &'a Write {
    let mut writes = world.write_log().of_kubernetes().expect("Kubernetes has written").since(revision);
    writes.find(|write| test(write)).expect("the record has such a write")
}

#[test]
fn a_late_write_keeps_its_cause_but_periodic_work_and_a_crash_have_none() {
    let mut world = World::serving(5, Nodes::FEW, &machine::maker(), Kubernetes::kubeadm()).expect("it starts");
    world.open_terminal(TerminalId(0));
    // The trace is gone long before a toleration runs out.
    world.cluster_mut().sim.set_trace_capacity(2_000);
    let start = world.stored_revision();
    let text = r#"kubectl create cronjob tick --image=busybox --schedule='*/3 * * * *' -- true; \
        kubectl run late --image=busybox --overrides='{"spec":{"nodeName":"worker2"}}' -- sleep 100"#;
    world.apply(&Input::Submit { terminal: TerminalId(0), text: text.into() });
    world.run_until(world.now() + 5 * SECOND);
    world.apply(&Input::Fault { component: "node worker1".into(), fault: Fault::Stop });
    world.run_until(world.now() + 400 * SECOND);

    let headline = |write: &Write| format!("{:?}", write.description().difference.headline);
    let eviction = first_since(&world, start, &|write| {
        write.key.starts_with(b"/registry/pods/default/web-") && headline(write) == "MarkedForDeletion"
    });
    let cause = first_since(&world, eviction.cause().expect("an eviction has a cause"), &|_| true);
    assert!(headline(cause).contains("NoExecute"), "{}", headline(cause));
    assert!(world.cluster().sim.trace().get(cause.origin.as_ref().expect("it has an author").path[0]).is_none());

    let trigger = |write: &Write| write.origin.as_ref().map(|origin| (origin.trigger, origin.command));
    let job = first_since(&world, start, &|write| write.key.starts_with(b"/registry/jobs/"));
    assert_eq!(trigger(job), Some((Trigger::Timer, 0)));
    let exit =
        first_since(&world, start, &|write| write.key.ends_with(b"/late") && headline(write).contains("Completed"));
    assert_eq!(trigger(exit), Some((Trigger::Node, 0)));
}
