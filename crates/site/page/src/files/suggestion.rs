//! The command that the console suggests for files that have just arrived.

/// The most files in one command.
const NAMED_MAX: usize = 4;

/// A command for files with these paths below the home directory.
pub fn after(paths: &[&str], has_kubernetes: bool) -> String {
    let mut tops: Vec<&str> = paths.iter().filter_map(|path| path.split('/').next()).collect();
    tops.dedup();
    let has = |top: &str, name: &str| paths.contains(&format!("{top}/{name}").as_str());
    let is_kustomization = |path: &&str| matches!(*path, "kustomization.yaml" | "kustomization.yml");
    match tops.as_slice() {
        [top] if paths == [*top] && top.ends_with(".sh") => format!("bash {}", in_home(top)),
        _ if !has_kubernetes => "ls -l ~".to_owned(),
        [top] if has(top, "Chart.yaml") => format!("helm install {} {}", release(top), in_home(top)),
        [top] if has(top, "kustomization.yaml") || has(top, "kustomization.yml") => {
            format!("kubectl apply -k {}", in_home(top))
        }
        _ if paths.iter().any(is_kustomization) => "kubectl apply -k ~".to_owned(),
        _ if tops == paths && paths.len() <= NAMED_MAX && paths.iter().all(|path| is_manifest(path)) => {
            paths.iter().fold("kubectl apply".to_owned(), |line, path| format!("{line} -f {}", in_home(path)))
        }
        [top] if paths.iter().all(|path| is_manifest(path) || path.ends_with(".md")) && !top.ends_with(".md") => {
            let is_deep = paths.iter().any(|path| path.matches('/').count() > 1);
            format!("kubectl apply {}-f {}", if is_deep { "-R " } else { "" }, in_home(top))
        }
        [top] => format!("ls -l {}", in_home(top)),
        _ => "ls -l ~".to_owned(),
    }
}

/// Whether `kubectl apply` reads a file with this name from a folder.
pub fn is_manifest(path: &str) -> bool {
    [".yaml", ".yml", ".json"].iter().any(|ending| path.ends_with(ending))
}

fn in_home(name: &str) -> String {
    word(&format!("/root/{name}"))
}

/// An absolute path as one word for the shell.
pub fn word(path: &str) -> String {
    let (home, rest) = path.strip_prefix("/root/").map_or(("", path), |rest| ("~/", rest));
    match rest.chars().all(|letter| letter.is_alphanumeric() || "-_./+@".contains(letter)) {
        true => format!("{home}{rest}"),
        false => format!("{home}'{}'", rest.replace('\'', r"'\''")),
    }
}

/// The name of a release for a chart in this folder.
fn release(folder: &str) -> String {
    let words: Vec<&str> =
        folder.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|it| !it.is_empty()).collect();
    if words.is_empty() { "mine".to_owned() } else { words.join("-").to_ascii_lowercase() }
}

#[cfg(test)]
mod tests {
    use super::after;

    #[test]
    fn the_command_suits_the_files() {
        for (paths, expected) in [
            (&["app.yaml"][..], "kubectl apply -f ~/app.yaml"),
            (&["a.yml", "it's; b.json"], r"kubectl apply -f ~/a.yml -f ~/'it'\''s; b.json'"),
            (&["My Shop/Chart.yaml", "My Shop/values.yaml"], "helm install my-shop ~/'My Shop'"),
            (&["base/a.yaml", "base/kustomization.yaml"], "kubectl apply -k ~/base"),
            (&["app/README.md", "app/a.yaml"], "kubectl apply -f ~/app"),
            (&["app/a.yaml", "app/db/b.yaml"], "kubectl apply -R -f ~/app"),
            (&["app/a.yaml", "app/main.go"], "ls -l ~/app"),
            (&["setup.sh"], "bash ~/setup.sh"),
            (&["a.txt", "b.txt"], "ls -l ~"),
        ] {
            assert_eq!(after(paths, true), expected);
        }
        assert_eq!(after(&["app.yaml"], false), "ls -l ~");
    }
}
