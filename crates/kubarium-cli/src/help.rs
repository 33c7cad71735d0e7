//! Version and usage texts.

/// `--version`.
pub const VERSION: &str = concat!("kubarium ", env!("CARGO_PKG_VERSION"), "\n");

/// `--help`.
pub const USAGE: &str = "\
A simulated Kubernetes cluster that runs on your machine.

usage: kubarium [CLUSTER] [--seed N]
       kubarium run [CLUSTER] [--seed N] [--json] FILE
       kubarium serve [--port N] [--site DIR]

  kubarium     opens a console with kubectl, etcdctl and a shell. Tab completes, Ctrl-C stops a program, `exit` ends
               the console and the cluster. When its input is a file or a pipe, it runs that as a script.
  run FILE     runs a script and prints its output; `-` reads standard input. With --json it prints an object for each
               command, with cmd, stdout, stderr and code.
  serve        serves the Kubarium site at http://127.0.0.1:8080, for this machine only. --port chooses another port,
               --site the folder of a site that you built yourself.

CLUSTER is one of:
  --members N           an etcd cluster of 1, 3, 5 or 7 members; 3 is the default
  --bare-machine        a machine without etcd, where you install and start it
  --control-plane-only  a control plane node whose kubelet runs etcd as a static pod
  --kubernetes          a Kubernetes cluster; --workers N sets its workers (1 to 100, default 2),
                        --control-planes 3 makes it highly available
  --bare-nodes          nodes without a cluster, which you set up with kubeadm; takes the same two options

  --seed N              where random numbers come from (default 1): the same seed begins with the same cluster
  -h, --help            this text
  -V, --version         the version

To install Kubarium from an archive, unpack it anywhere and put its folder `bin` on your PATH. Keep the folder `share`
beside it: `serve` finds the site there.

Commands for authors:
  labs DIR [NAME...]               prove the labs and exam tasks of a content folder; `exam/` names all tasks
       [--sample N] [--seed N]     prove only N tasks and N other solutions of labs, which the seed chooses
  incidents DIR [NAME...]          prove incidents with these faults; `faults/` names all, `hard-7` one incident
       [--seeds N] [--from SEED]   prove the incidents of N seeds, with the levels in turn
       [--verbose]                 also print their chains of causes
  runs DIR [NAME...]               prove the run blocks of a content folder
  conformance DIR [--answers OUT]  replay a folder of recorded cases and compare
  bench [NAME]                     time the simulation
";
