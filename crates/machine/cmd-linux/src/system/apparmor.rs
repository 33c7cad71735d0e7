//! `apparmor_parser` and `aa-status`: the AppArmor profiles of a node. The kubelet reads them from the folder in which the
//! kernel lists them.

use container_api::{APPARMOR_PROFILES, apparmor_profile};
use shell::Process;

use super::write;
use shell::options::Spec;
use shell::read_options;

const OPTIONS: Spec = Spec::new("-R --remove, -r --replace")
    .inert("-a --add, -q --quiet, -W --write-cache, -T --skip-read-cache, -K --skip-cache")
    .unsupported(
        "-I --Include PATH, -b --base PATH, -n --namespace-string NAME, -C --Complain, -v --verbose, \
         -Q --skip-kernel-load, -N --names",
    );

const LIST: &str = "/sys/kernel/security/apparmor/profiles";
/// The profile with which containerd runs containers.
const OF_CONTAINERS: &str = "cri-containerd.apparmor.d";
const INPUT_MAX: usize = 1 << 20;

/// The profiles in a text, by name and with their rules. `None` if a brace is missing.
fn profiles(text: &str) -> Option<Vec<(String, String)>> {
    let is_rule = |line: &&str| !line.trim_start().starts_with('#');
    let text = text.lines().filter(is_rule).collect::<Vec<_>>().join("\n");
    let (mut found, mut rest) = (Vec::new(), text.as_str());
    while let Some((head, body)) = rest.split_once('{') {
        let words: Vec<&str> = head.lines().last()?.split_whitespace().filter(|word| *word != "profile").collect();
        let mut depth = 1;
        let end = body.char_indices().find(|(_, c)| {
            depth += i32::from(*c == '{') - i32::from(*c == '}');
            depth == 0
        })?;
        found.push((words.first()?.trim_matches('"').to_owned(), body[..end.0].trim().to_owned()));
        rest = &body[end.0 + 1..];
    }
    rest.trim().is_empty().then_some(found)
}

fn loaded(process: &Process) -> Vec<String> {
    let listed = process.fs().list(APPARMOR_PROFILES).unwrap_or_default().into_iter().map(|(name, _)| name);
    std::iter::once(OF_CONTAINERS.to_owned()).chain(listed).collect()
}

/// `apparmor_parser`
pub async fn parser(process: &Process) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let mut code = 0;
    let fail = |why: String| {
        process.eprint(why);
        1
    };
    let named = options.operands.iter().map(|name| (name.as_str(), Some(process.path(name))));
    let inputs: Vec<_> = if options.operands.is_empty() { vec![("stdin", None)] } else { named.collect() };
    for (name, path) in inputs {
        let text = match path {
            None => process.stdin.read_to_end(INPUT_MAX).await.unwrap_or_default(),
            Some(path) => match process.fs().read(&path) {
                Ok(text) => text.to_vec(),
                Err(why) => {
                    code = fail(format!("File {name} not found, skipping...\n{name}: {why}\n"));
                    continue;
                }
            },
        };
        let text = String::from_utf8_lossy(&text).into_owned();
        let Some(profiles) = profiles(&text) else {
            let lines = text.lines().count();
            code = fail(format!(
                "AppArmor parser error for {name} at line {lines}: syntax error, unexpected end of file\n"
            ));
            continue;
        };
        for (profile, rules) in profiles {
            let place = apparmor_profile(&profile);
            let exists = process.fs().exists(&place);
            if options.has("-R --remove") {
                if process.fs().remove_file(&place).is_err() {
                    code = fail(format!("apparmor_parser: Unable to remove \"{profile}\".  Profile doesn't exist\n"));
                }
            } else if exists && !options.has("-r --replace") {
                code = fail(format!("apparmor_parser: Unable to add \"{profile}\".  Profile already exists\n"));
            } else if !write(process, &place, &format!("{rules}\n")) {
                return 1;
            }
        }
    }
    let list: String = loaded(process).iter().map(|name| format!("{name} (enforce)\n")).collect();
    write(process, LIST, &list);
    code
}

/// `aa-status`
pub fn status(process: &Process) -> i32 {
    shell::options::lenient(process, &Spec::new(""));
    let loaded = loaded(process);
    let (count, names) = (loaded.len(), loaded.iter().map(|name| format!("   {name}\n")).collect::<String>());
    process.stdout.put(format!(
        "apparmor module is loaded.\n{count} profiles are loaded.\n{count} profiles are in enforce mode.\n{names}\
         0 profiles are in complain mode.\n0 profiles are in kill mode.\n0 profiles are in unconfined mode.\n"
    ));
    0
}

#[cfg(test)]
mod tests {
    use super::profiles;

    #[test]
    fn profiles_have_a_name_and_rules() {
        let text = "#include <tunables/global>\n\nprofile no-writes flags=(attach_disconnected) {\n  # All.\n  file,\n  deny /{a,b}/** w,\n}\n/usr/bin/x {\n}\n";
        let found = profiles(text).expect("all braces are closed");
        let expected = [("no-writes", "file,\n  deny /{a,b}/** w,"), ("/usr/bin/x", "")];
        assert_eq!(found, expected.map(|(name, rules)| (name.to_owned(), rules.to_owned())));
        assert_eq!([profiles("profile a {"), profiles("file,")], [None, None]);
    }
}
