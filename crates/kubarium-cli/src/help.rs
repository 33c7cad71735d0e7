//! Version and usage texts.

/// `--version`.
pub const VERSION: &str = concat!("kubarium ", env!("CARGO_PKG_VERSION"), "\n");

/// `--help`.
pub const USAGE: &str = "\
A simulated Kubernetes cluster that runs on your machine.

usage: kubarium [CLUSTER] [FILES] [--seed N]
       kubarium run [CLUSTER] [FILES] [--seed N] [--json] FILE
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

FILES are any of:
  --copy PATH           copies a file or a folder into the home directory; repeat it for several
  --copy-out PATH=DIR   at the end, copies a file or a folder of the cluster's machine into DIR
  --online              lets commands fetch addresses that are not built in, with your curl: only raw files and Pages
                        of GitHub, and k8s.io/examples. With --online=always, they also replace the built-in files

  --seed N              where random numbers come from (default 1): the same seed begins with the same cluster
  -h, --help            this text
  -V, --version         the version

To install Kubarium from an archive, unpack it anywhere and put its folder `bin` on your PATH. Keep the folder `share`
beside it: `serve` finds the site there.

Commands for authors:
  labs DIR [NAME...]               prove the labs of a content folder
  runs DIR [NAME...]               prove the run blocks of a content folder
  conformance DIR [--answers OUT]  replay a folder of recorded cases and compare
  bench [NAME]                     time the simulation
";
