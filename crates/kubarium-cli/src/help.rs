//! Version and usage texts.

/// `--version`.
pub const VERSION: &str = concat!("kubarium ", env!("CARGO_PKG_VERSION"), " (", env!("KUBARIUM_COMMIT"), ")\n");

/// `--help`.
pub const USAGE: &str = "\
A simulated Kubernetes cluster that runs on your machine.

usage: kubarium [CLUSTER] [FILES] [--seed N]
       kubarium run [CLUSTER] [FILES] [--seed N] [--json] FILE
       kubarium check [CLUSTER] [FILES] [--update] PAGE...
       kubarium replay [OPTION...] FILE
       kubarium serve [FOLDER] [--port N] [--site DIR]
       kubarium up [CLUSTER] [OPTION...] [-- COMMAND...]

  kubarium     opens a console with kubectl, etcdctl and a shell. Tab completes, Ctrl-C stops a program, `exit` ends
               the console and the cluster. When its input is a file or a pipe, it runs that as a script.
               It explains mistakes with tips, unless you set KUBARIUM_TIPS=off.
  run FILE     runs a script, prints its output, and ends with the code of its last command; `-` reads standard input.
               With --json it prints an object for each command, with cmd, stdout, stderr and code, and with tips
               after a mistake.
  check PAGE   runs the commands of a Markdown page, a lab in steps or a Killercoda folder, and compares their output.
               `kubarium check --help` lists its options.
  replay FILE  replays a session from the site, and continues it in the console. `kubarium replay --help` says more.
  serve        serves the Kubarium site at http://127.0.0.1:8080, for this machine only. With a FOLDER of Markdown,
               it opens on those notes, and shows each change that you save. --port chooses another port, --site the
               folder of a site that you built yourself.
  up           serves a cluster to your own kubectl, Helm, k9s and etcdctl. `kubarium up --help` lists its options.

CLUSTER is one of:
  --members N           an etcd cluster of 1, 3, 5 or 7 members; 3 is the default
  --bare-machine        a machine without etcd, where you install and start it
  --control-plane-only  a control plane node whose kubelet runs etcd as a static pod
  --kubernetes          a Kubernetes cluster; --workers N sets its workers (1 to 100, default 2),
                        --control-planes 3 makes it highly available
  --bare-nodes          nodes without a cluster, which you set up with kubeadm; takes the same two options
  --machines A,B,C      1 to 8 plain Debian machines, where you download and start every component; you are on the first
  --etcd RELEASE        with any of these, the release of etcd: 3.3 to 3.7, or current for that of kubeadm, which is the
                        default, and the only one for nodes

FILES are any of:
  --copy PATH           copies a file or a folder into the home directory; repeat it for several
  --copy-out PATH=DIR   at the end, copies a file or a folder of the cluster's machine into DIR
  --online              lets commands fetch addresses that are not built in, with your curl: only raw files and Pages
                        of GitHub, and k8s.io/examples. With --online=always, they also replace the built-in files

  --seed N              where random numbers come from (default 1): the same seed begins with the same cluster
  --memory MIB          the program ends if the cluster needs more memory than this (default 768)
  -h, --help            this text
  -V, --version         the version

To install Kubarium from an archive, unpack it anywhere and put its folder `bin` on your PATH. Keep the folder `share`
beside it: `serve` finds the site there.

Commands for authors; `labs`, `incidents` and `drills` also take a single file in place of DIR:
  labs DIR [NAME...]               prove the labs and exam tasks of a content folder; `exam/` names all tasks
       [--sample N] [--from SEED]  prove the labs with only N tasks, N other solutions and N incidents, which the seed
                                   chooses, as it does the values; --seed is the same as --from
       [--disks]                   instead, solve each, start its machines from their disks alone, and check again
  incidents DIR [NAME...]          prove incidents with these faults; `faults/` names all, `hard-7` one incident
       [--seeds N] [--from SEED]   prove the incidents of N seeds, with the levels and shapes in turn
       [--verbose]                 also print their chains of causes
       [--blind]                   instead, count the faults that commands such as `rollout undo` repair
  drills DIR [NAME...]             prove the drills of these tools, decks or ids
       [--seeds N] [--from SEED]   prove them with the values of N seeds
       [--sample N] [--verbose]    prove only N of them for each seed; also print what each answer does
       [--examples]                instead, print each model answer with its output as JSON, for a cheat sheet
  runs DIR [NAME...]               prove the run blocks and steps of a content folder, or of the file of a note
       [--steps] [--verbose]       prove only the steps; also print their output
       [--attack]                  instead, try variants of each step's solution, and other orders of a scene's controls
  answer FILE STEP COMMANDS        judge an answer to a step of a note, and print the reply; `-` reads standard input
       [--verbose]                 also print its output
  damage DIR [NAME...]             after the solution of each lab and step, damage one thing at a time that it has made,
                                   and list the checks that still pass; also takes the file of a lab or a note
  conformance DIR [--answers OUT]  replay a folder of recorded cases and compare
  bench [NAME]                     time the simulation
";

/// `check --help`.
pub const CHECK: &str = "\
Runs the sh, bash, shell and console blocks of Markdown pages in order, and compares the output that the pages show.
Each page gets a new simulated cluster. Nothing runs on this machine. Outdated commands get a note with today's form,
wherever a page has them.

usage: kubarium check [CLUSTER] [FILES] [OPTION...] PAGE...

PAGE is a Markdown file, a lab in steps, or the folder of a Killercoda or Katacoda scenario. Labs and scenarios choose
their own cluster. CLUSTER and FILES are as in `kubarium --help`; the default is Kubernetes with a default StorageClass
and a load balancer.

  --update       rewrites the outputs that differ
  --setup FILE   runs this script in the cluster before each page
  --timeout N    the seconds of cluster time after which a block counts as endless (default 300)
  --strict       also fails if a page has nothing to run, or commands in a block without a language
  --verbose      also prints each command with its output

The exit code is 0 if all pages pass, 1 if one fails or none runs a command, and 2 for a mistake in the options.
";

/// `replay --help`.
pub const REPLAY: &str = "\
Replays a session from the site, and prints its commands with their output. If the simulator panics, it prints the
message, the place in the code and the last input. In a terminal, it then opens the console of that cluster.

usage: kubarium replay [OPTION...] FILE

FILE is the file from Share, a file with a link or the text of a report, or an export from Your clusters. You can also
give the link itself, in quotes, or `-` for standard input. Nothing in a session runs on this machine.

  --before N     stops before the input with this number, such as the one that panics
  --cluster N    chooses a cluster of an export; without it, you get their list
  --memory MIB   the program ends if the cluster needs more memory than this (default 768)

The exit code is 101 after a panic, and 2 for a wrong option or file. Otherwise it is 0, or that of the console.
";

/// `up --help`.
pub const UP: &str = "\
Serves a simulated cluster to your own tools, for this machine only. Your own images never run in it.

usage: kubarium up [CLUSTER] [OPTION...]
       kubarium up [CLUSTER] [OPTION...] -- COMMAND...

Without a command, it prints the variables that your tools need, and runs until Ctrl-C. With a command, it runs that
with the variables, ends the cluster, and returns the command's exit code.

CLUSTER is as in `kubarium --help`, but the default is --kubernetes, and bare machines and nodes are not served.

  --kubeconfig FILE   writes the kubeconfig there once the cluster is ready, and removes it at the end
  --port N            the port of the API server, or else of the first etcd member (default: a free one)
  --speed N           lets the cluster's time pass N times as fast (1 to 1000)
  --webhook-port N    lets the API server call webhooks at https://127.0.0.1:N; repeat it for several
  --save FILE         at the end, saves the session as a file that the site opens; it can then have 64 MiB
  --site DIR          the folder of a site that you built yourself, for the window

Commands for a running cluster, which they find through the variable KUBARIUM_CLUSTER:
  kubarium fault FAULT PROCESS   as the buttons of the diagram: `kubarium fault stop kubelet worker1`. The process
                                 `leader` is the leader of etcd. Prints the name of the process
  kubarium skip DURATION         lets time pass at once: `kubarium skip 5m`
  kubarium save FILE             saves the session so far; without --save, only its first 16 MiB are recorded

FAULT is kill, stop, restart, pause, resume, cut-off, cut-incoming, cut-outgoing, reconnect, slow-disk, normal-disk,
stop-clock or start-clock.
";
