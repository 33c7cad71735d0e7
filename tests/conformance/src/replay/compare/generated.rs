//! Compares generated commands, which include typical mistakes.

use super::grammar::Grammar;
use super::{Options, mask};
use crate::replay::console::{Plan, RESTART};
use crate::replay::score::Score;
use crate::replay::target::Target;
use crate::replay::{Result, read, score_all};
use crate::simulated;
use crate::transcript::Etcd;

/// The real side's etcd has no TLS.
const ETCD_CREDENTIALS: &str =
    "P=/etc/kubernetes/pki/etcd; export ETCDCTL_CACERT=$P/ca.crt ETCDCTL_CERT=$P/server.crt ETCDCTL_KEY=$P/server.key";
const SIMULATED_RESTART: &str = "crictl stop $(crictl ps -q --name kube-apiserver); sleep 30";

/// The program whose grammar is used.
#[derive(Clone, Copy, PartialEq)]
pub enum Tool {
    Etcdctl,
    Kubectl,
    /// Both, on the keys of Kubernetes.
    Registry,
}

pub fn compare(tool: Tool, options: &Options) -> Result<Score> {
    let (file, members) = match tool {
        Tool::Etcdctl => ("comparisons/etcdctl.txt", 3),
        Tool::Kubectl => ("comparisons/kubectl.txt", 1),
        Tool::Registry => ("comparisons/registry.txt", 1),
    };
    let text = read(file)?;
    let grammar = Grammar::parse(&text)?;
    let script = Target::Throwaway.script(members, tool != Tool::Etcdctl)?;
    let release = options.sandbox.etcd_release()?;

    let score_seed = |seed: &u64| {
        let lines = grammar.generate(*seed)?;
        let commands = lines.iter().map(|line| line.text.clone()).collect();
        let outputs = options.sandbox.run(&Plan { script: script.clone(), sections: vec![commands] })?;

        let mut world = match tool {
            Tool::Etcdctl => simulated::etcd(Etcd { release: &release, members, tls: false }),
            Tool::Kubectl | Tool::Registry => simulated::control_plane(),
        };
        world.stop_hashing();
        let session = world.log_in();
        if tool == Tool::Registry {
            simulated::run(&mut world, session, ETCD_CREDENTIALS);
        }

        let mut score = Score::default();
        for (line, real) in lines.iter().zip(outputs.concat()) {
            let command = if line.text == RESTART { SIMULATED_RESTART } else { &line.text };
            let ours = simulated::run(&mut world, session, command);
            if line.is_compared {
                score.count(&line.text, &mask::masked(tool, &line.text, &ours), &mask::masked(tool, &line.text, &real));
            }
        }
        Ok(score)
    };

    let seeds: Vec<u64> = options.seeds.clone().collect();
    score_all(&seeds, options.jobs, |seed| format!("seed {seed}"), score_seed)
}
