//! Input that grows by itself: output that becomes input, objects that refer to each other, and values that double.
//!
//! Damaged scripts rarely do that, so the bytes of an input only choose the parts of a script. It has to end without
//! Ctrl-C, and the cluster has to answer afterwards.

use calendar::micros::SECOND;
use world::World;

use super::worlds::kubernetes;
use super::{Target, Withstands};

/// Output into an input file.
pub const FEEDBACK: Target = Target { name: "feedback", samples, prepare: || scripts(feedback), quick: 12 };
/// Rings of objects and files.
pub const CYCLES: Target = Target { name: "cycles", samples, prepare: || scripts(cycle), quick: 8 };
/// Values that double or nest in each round.
pub const DOUBLING: Target = Target { name: "doubling", samples, prepare: || scripts(doubling), quick: 10 };

/// The time for a script, including that of its `timeout`.
const PATIENCE: u64 = 60 * SECOND;

fn samples() -> Vec<Vec<u8>> {
    (0..=u8::MAX).map(|byte| vec![byte; 4]).collect()
}

/// The choices that an input makes.
struct Choices(sim::Random);

impl Choices {
    fn below(&mut self, bound: usize) -> usize {
        usize::try_from(self.0.below(bound as u64)).unwrap_or(0)
    }

    fn of<'a>(&mut self, all: &[&'a str]) -> &'a str {
        all[self.below(all.len())]
    }
}

fn feedback(choices: &mut Choices) -> String {
    let tool = choices.of(&[
        "cat",
        "grep -h a",
        "sed p",
        "awk 1",
        "cut -c1-",
        "nl",
        "tac",
        "sort",
        "base64",
        "tail -f",
        "fold -w1",
    ]);
    let shape = choices.of(&[
        "TOOL f >> f",
        "TOOL < f >> f",
        "TOOL f | tee -a f",
        "TOOL * > g; TOOL * >> g",
        "TOOL f | cat >> f",
    ]);
    format!("mkdir d; cd d; echo a > f; timeout 0.05 sh -c '{}' > /dev/null", shape.replace("TOOL", tool))
}

fn cycle(choices: &mut Choices) -> String {
    let (link, look) = [
        (
            "kubectl create service externalname n$i --external-name n$j.default.svc.cluster.local",
            "kubectl run -i --restart=Never ask --image=busybox -- nslookup n0.default.svc.cluster.local < /dev/null",
        ),
        (
            r#"kubectl create cm n$i; kubectl create cm n$j; uid=$(kubectl get cm n$j -o jsonpath={.metadata.uid})
            kubectl patch cm n$i -p "{metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: n$j, uid: $uid}]}}""#,
            "kubectl delete cm n0 --cascade=foreground --timeout=5s",
        ),
        (
            r#"kubectl create clusterrole n$i --aggregation-rule=ring=n$j; kubectl label clusterrole n$i ring=n$i"#,
            "sleep 2; kubectl get clusterrole n0",
        ),
        ("ln -s n$j n$i", "cat n0; ls -LR .; cp -rL n0 copy; grep -R a ."),
        ("echo \". ./n$j\" > n$i", "sh n0"),
        ("declare -n n$i=n$j", "echo $n0; n0=1"),
    ][choices.below(6)];
    let size = 1 + choices.below(4);
    format!("for i in $(seq 0 {}); do j=$(( (i + 1) % {size} )); {link}; done; {look}", size - 1)
}

fn doubling(choices: &mut Choices) -> String {
    let script = choices.of(&[
        "v=x; for i in $(seq ROUNDS); do v=$v$v; done",
        "a=(x); for i in $(seq ROUNDS); do a[0]+=${a[0]}; done",
        "declare -A m=([k]=x); for i in $(seq ROUNDS); do m[k]=${m[k]}${m[k]}; done",
        "export v=x; for i in $(seq ROUNDS); do v=$(printenv v v) || break; done",
        "jq -n 'reduce range(ROUNDS00) as $i (1; [.]) | tojson'",
        "jq -n 'reduce range(ROUNDS00) as $i (null; setpath([\"a\"]; .)) | . == .'",
        r#"kubectl create cm c; kubectl patch cm c --type=json -p "[{op: add, path: /x, value: [x]}$(
            printf ', {op: copy, from: /x, path: /x/-}%.0s' $(seq ROUNDS))]""#,
        r#"kubectl run e --image=busybox --env=V0=x $(for i in $(seq ROUNDS); do
            echo "--env=V$i=\$(V$((i - 1)))\$(V$((i - 1)))"; done) -- sleep 9; sleep 5"#,
    ]);
    script.replace("ROUNDS", &(40 + choices.below(40)).to_string())
}

fn scripts(script: fn(&mut Choices) -> String) -> Withstands {
    let world = kubernetes();
    Box::new(move |input| {
        let seed = input.iter().fold(0_u64, |seed, byte| seed.wrapping_mul(257).wrapping_add((*byte).into()));
        let (mut world, script) = (world.fork(), script(&mut Choices(sim::Random::new(seed))));
        code(&mut world, &script).ok_or_else(|| format!("it does not end: {script}"))?;
        match code(&mut world, "kubectl create namespace afterwards") {
            Some(0) => Ok(()),
            _ => Err(format!("the cluster does not work after: {script}")),
        }
    })
}

/// The exit code of a script, if it ends in time.
fn code(world: &mut World, script: &str) -> Option<i32> {
    let session = world.log_in();
    let job = world.exec(script, session);
    let limit = world.now() + PATIENCE;
    world.run_while(limit, &mut || job.code().is_none());
    job.code()
}
