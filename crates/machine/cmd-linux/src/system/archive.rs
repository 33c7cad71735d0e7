//! `dpkg -i` and `dpkg -r`: installs and removes downloaded packages (`deb(5)`).

use shell::Process;

use super::packages::{FAILED, Package, packages, save};
use super::{text, write};
use program::installed;
use shell::options::Options;

/// The files of a package in addition to the program with its name: paths and contents.
const FILES: &[(&str, &str, &str)] = &[(
    "cri-dockerd",
    "/lib/systemd/system/cri-docker.service",
    "[Unit]\nDescription=CRI Interface for Docker Application Container Engine\nDocumentation=https://docs.mirantis.com\n\
     After=network-online.target docker.service\nWants=network-online.target\n\n[Service]\nType=notify\n\
     ExecStart=/usr/bin/cri-dockerd --container-runtime-endpoint fd://\nRestart=always\nRestartSec=2\n\n\
     [Install]\nWantedBy=multi-user.target\n",
)];

/// Runs `dpkg` if it changes packages; `None` for other command lines.
pub fn change(process: &Process, options: &Options, words: &[&str]) -> Option<i32> {
    let installs = options.has("-i --install");
    if !installs && !options.has("-r --remove -P --purge") {
        return None;
    }
    if words.is_empty() {
        process.eprint("dpkg: error: --install needs at least one package archive file argument\n");
        return Some(2);
    }
    if process.user().uid != 0 {
        process.eprint("dpkg: error: requested operation requires superuser privilege\n");
        return Some(2);
    }
    let done = words.iter().map(|word| if installs { install(process, word) } else { remove(process, word) });
    Some(done.max().unwrap_or(0))
}

fn install(process: &Process, word: &str) -> i32 {
    let path = process.path(word);
    let refuse = |why: &str| {
        process.eprint(format!(
            "dpkg: error processing archive {word} (--install):\n {why}\nErrors were encountered while processing:\n {word}\n"
        ));
        1
    };
    if !process.fs().exists(&path) {
        return refuse("cannot access archive: No such file or directory");
    }
    let content = text(process, &path);
    let field =
        |name: &str| content.lines().find_map(|line| line.strip_prefix(name)).map(|value| value.trim().to_owned());
    let (true, Some(name), Some(version)) = (content.starts_with("!<arch>"), field("Package:"), field("Version:"))
    else {
        return refuse("not a Debian format archive");
    };
    let mut all = packages(process);
    let old = all.iter().find(|package| package.name == name).map(|package| package.version.clone());
    if old.is_none() {
        process.stdout.put(format!("Selecting previously unselected package {name}.\n"));
    }
    let over = old.map_or(String::new(), |old| format!(" over ({old})"));
    process.stdout.put(format!(
        "(Reading database ... 56358 files and directories currently installed.)\nPreparing to unpack {word} ...\n\
         Unpacking {name} ({version}){over} ...\nSetting up {name} ({version}) ...\n"
    ));
    all.retain(|package| package.name != name);
    all.push(Package { name: name.clone(), version: version.clone(), held: false });
    all.sort_by(|one, other| one.name.cmp(&other.name));
    let program = process.fs().write_executable(&format!("/usr/bin/{name}"), &installed::program(&name, &version));
    let files = FILES.iter().filter(|(of, ..)| *of == name).all(|(_, path, content)| write(process, path, content));
    if program.is_ok() && files && save(process, &all) { 0 } else { FAILED }
}

fn remove(process: &Process, name: &str) -> i32 {
    let mut all = packages(process);
    let Some(at) = all.iter().position(|package| package.name == name) else {
        process.eprint(format!("dpkg: warning: ignoring request to remove {name} which isn't installed\n"));
        return 0;
    };
    let gone = all.remove(at);
    process.stdout.put(format!("Removing {name} ({}) ...\n", gone.version));
    let own = FILES.iter().filter(|(of, ..)| *of == name).map(|(_, path, _)| (*path).to_owned());
    for path in own.chain([format!("/usr/bin/{name}")]) {
        let _ = process.fs().remove_file(&path);
    }
    if save(process, &all) { 0 } else { FAILED }
}
