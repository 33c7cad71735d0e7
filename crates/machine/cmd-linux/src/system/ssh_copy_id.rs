//! `ssh-copy-id`: adds your public key to `authorized_keys` on another machine (OpenSSH: `contrib/ssh-copy-id`).

use shell::options::Spec;
use shell::{Process, Reader, read_options};

use super::text;

const OPTIONS: Spec = Spec::new("-i FILE").inert("-o OPTION").unsupported("-f, -n, -s, -p PORT, -F FILE, -t PATH");
/// The exit code of the remote script if the key is there already.
const KNOWN: i32 = 3;

pub async fn run(process: &Process) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let [destination] = &options.operands[..] else {
        process
            .eprint("Usage: /usr/bin/ssh-copy-id [-i [identity_file]] [[-o <ssh -o options>] ...] [user@]hostname\n");
        return 1;
    };
    let say = |words: &str| process.eprint(format!("/usr/bin/ssh-copy-id: {words}\n"));
    let home = process.var("HOME").unwrap_or_default();
    let paths = match options.value("-i") {
        Some(file) => vec![process.path(&format!("{}.pub", file.trim_end_matches(".pub")))],
        None => ["ed25519", "ecdsa", "rsa"].map(|kind| format!("{home}/.ssh/id_{kind}.pub")).into(),
    };
    let Some(path) = paths.iter().find(|path| process.fs().exists(path)) else {
        say("ERROR: No identities found");
        return 1;
    };
    say(&format!("INFO: Source of key(s) to be installed: \"{path}\""));
    let key = text(process, path).trim().replace('\'', r"'\''");
    let script = format!(
        "key='{key}'; umask 077; mkdir -p .ssh; grep -qsxF -- \"$key\" .ssh/authorized_keys && exit {KNOWN}; \
         echo \"$key\" >> .ssh/authorized_keys"
    );
    let words = vec!["ssh".to_owned(), destination.clone(), script];
    let Ok(ssh) =
        process.spawn(words, process.env.clone(), Reader::null(), process.stdout.clone(), process.stderr.clone())
    else {
        say("ERROR: ssh: not found");
        return 1;
    };
    match ssh.wait().await.code {
        0 => process.print("\nNumber of key(s) added: 1\n\n").await,
        KNOWN => say("WARNING: All keys were skipped because they already exist on the remote system."),
        _ => return 1,
    }
    0
}
