//! `nsenter`: runs a program in the namespaces of a container's process (util-linux).

use program::Services;
use shell::options::Spec;
use shell::{Process, read_options};

const OPTIONS: Spec = Spec::new("-t --target PID, -a --all, -m --mount, -n --net")
    .inert("-i --ipc, -C --cgroup, -F --no-fork")
    .unsupported("-u --uts, -p --pid, -U --user, -r --root, -w --wd, -S --setuid UID, -G --setgid GID")
    .until_operand();

pub async fn run(process: Process, node: Services) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let (code, why) = match enter(&process, &node, &options).await {
        Ok(code) => return code,
        Err(failure) => failure,
    };
    process.eprint(format!("nsenter: {why}\n"));
    code
}

async fn enter(process: &Process, node: &Services, options: &shell::options::Options) -> Result<i32, (i32, String)> {
    let target = options.value("--target").ok_or((1, "no target PID specified".to_owned()))?;
    let refused = |why: &str| (1, format!("cannot open /proc/{target}/ns/net: {why}"));
    let is_it = |pid: u32| target.parse() == Ok(pid);
    if !node.processes().await.unwrap_or_default().iter().any(|one| is_it(one.pid)) {
        return Err(refused("No such file or directory"));
    }
    if process.user().uid != 0 {
        return Err(refused("Permission denied"));
    }
    // The services of the node share its namespaces.
    let task = node.tasks().await.unwrap_or_default().into_iter().find(|task| is_it(task.pid));
    let mut words = if options.operands.is_empty() { vec!["sh".to_owned()] } else { options.operands.clone() };
    let program = words[0].clone();
    // With the container's files, the programs are those of its image.
    let in_container = task.as_ref().filter(|_| options.has("--all --mount"));
    let missing = || (127, format!("failed to execute {program}: No such file or directory"));
    if let Some(task) = in_container {
        if task.is_pause() {
            return Err(missing());
        }
        let streams =
            if process.stdin_is_terminal() && process.stdout_is_terminal() { &["-i", "-t"][..] } else { &["-i"] };
        let before = ["crictl", "exec"].iter().chain(streams).map(|word| (*word).to_owned()).chain([task.id.clone()]);
        words.splice(0..0, before);
    }
    let (stdin, stdout, stderr) = (process.stdin.clone(), process.stdout.clone(), process.stderr.clone());
    let child = process.spawn(words, process.env.clone(), stdin, stdout, stderr);
    let child = child.map_err(|_| missing())?;
    if let Some(task) =
        task.as_ref().filter(|task| in_container.is_none() && options.has("--net") && !task.is_on_host_network)
    {
        child.enter_network(&task.pod.network_namespace());
    }
    Ok(child.wait().await.code)
}
