//! `--copy`, `--copy-out` and `--online`. The only server is one of the test, on loopback.

#![forbid(unsafe_code)]

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};

/// Runs a script in a folder, and returns the exit code, the output and the errors.
fn run(folder: &Path, options: &str, script: &str, mirror: &str) -> (Option<i32>, String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kubarium"));
    command.args(["run", "--bare-machine", "-"]).args(options.split_whitespace()).current_dir(folder);
    command.env("KUBARIUM_MIRROR", mirror).env("no_proxy", "*");
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // The program does not read its input if it refuses its options.
    let _ = child.stdin.take().unwrap().write_all(script.as_bytes());
    let output = child.wait_with_output().unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    (output.status.code(), text(output.stdout), text(output.stderr))
}

fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// Starts a server, and returns its address and the request lines that it gets.
fn serve() -> (String, Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, (tell, requests)) = (format!("http://{}", listener.local_addr().unwrap()), channel());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let head: Vec<_> =
                BufReader::new(&stream).lines().map_while(Result::ok).take_while(|it| !it.is_empty()).collect();
            let (status, length) = match &head[0] {
                line if line.contains("/missing") => ("404 Not Found", 10),
                line if line.contains("/moved") => ("302 Found\r\nLocation: /elsewhere", 10),
                line if line.contains("/cut") => ("200 OK", 99),
                _ => ("200 OK", 10),
            };
            assert!(!head.concat().to_lowercase().contains("secret"), "{head:?}");
            tell.send(head[0].clone()).unwrap();
            write!(stream, "HTTP/1.1 {status}\r\nContent-Length: {length}\r\n\r\npublished\n").unwrap();
        }
    });
    (address, requests)
}

#[test]
fn files_are_copied_in_and_out() {
    let here = folder("copy");
    for (path, content) in [("app/a/one.txt", "one\n"), ("app/.git/config", "x"), ("two.txt", "two\n")] {
        std::fs::create_dir_all(here.join(path).parent().unwrap()).unwrap();
        std::fs::write(here.join(path), content).unwrap();
    }
    let script = "ls -A app\ncat app/a/one.txt two.txt > app/both\nln -s / app/loop\nchmod +x app/both\nexit 3\n";
    let ended =
        run(&here, "--copy app/ --copy two.txt --copy-out ~/app=out --copy-out /root/two.txt=out/x", script, "");
    assert_eq!(ended, (Some(3), "a\n".into(), String::new()));
    let read = |path| std::fs::read_to_string(here.join(path)).unwrap();
    assert_eq!(["out/app/both", "out/app/a/one.txt", "out/x/two.txt"].map(read), ["one\ntwo\n", "one\n", "two\n"]);
    assert!(!here.join("out/app/loop").exists());
    #[cfg(unix)]
    for (path, expected) in [("out/app/both", 0o100), ("out/x/two.txt", 0)] {
        let permissions = std::fs::metadata(here.join(path)).unwrap().permissions();
        assert_eq!(std::os::unix::fs::PermissionsExt::mode(&permissions) & 0o100, expected, "{path}");
    }
}

#[test]
fn copying_out_deletes_nothing() {
    let here = folder("kept");
    let own_files = ["app/mine", "folder/mine", "file"];
    for path in own_files {
        std::fs::create_dir_all(here.join(path).parent().unwrap()).unwrap();
        std::fs::write(here.join(path), "mine").unwrap();
    }

    // A file never takes the place of a folder, or the other way around.
    for (name, expected) in [("app", 0), ("folder", 2), ("file", 2)] {
        let (code, _, errors) = run(&here, &format!("--copy-out {name}=."), "mkdir app file; touch app/new folder", "");
        assert_eq!(code, Some(expected), "{name}: {errors}");
    }

    assert!(here.join("app/new").exists());
    assert_eq!(own_files.map(|path| std::fs::read_to_string(here.join(path)).unwrap()), ["mine"; 3]);
}

#[test]
fn a_copy_that_fails_names_its_cause() {
    let here = folder("refused");
    std::fs::File::create(here.join("large")).unwrap().set_len((64 << 20) + 1).unwrap();
    for (options, expected) in [
        ("--copy none", "--copy: none: No such file"),
        ("--copy large", "larger than 64 MiB"),
        ("--copy-out none", "takes PATH=DIR"),
        ("--copy-out none=out", "has no /root/none"),
        ("--online=yes", "no value or `always`"),
    ] {
        let (code, _, errors) = run(&here, options, "true", "");
        assert!(code == Some(2) && errors.contains(expected), "{options}: {errors}");
    }
}

#[test]
fn only_online_fetches_and_only_from_the_allowed_hosts() {
    if Command::new("curl").arg("--version").output().is_err() {
        return eprintln!("skipped: there is no curl");
    }
    let (here, (mirror, requests)) = (folder("online"), serve());
    let script = "for i in 1 2; do curl -s -u me:secret 'https://o.github.io/a?token=secret'; done\n\
                  curl -s https://example.com/a\ncurl -sL k8s.io/examples/pods/simple-pod.yaml | head -1\n";
    assert_eq!(run(&here, "", script, &mirror).1, "apiVersion: v1\n");
    assert_eq!(requests.try_iter().count(), 0);
    assert_eq!(run(&here, "--online", script, &mirror).1, "published\npublished\napiVersion: v1\n");
    assert_eq!(requests.try_iter().collect::<Vec<_>>(), ["GET /o.github.io/a HTTP/1.1"]);
    assert_eq!(run(&here, "--online=always", script, &mirror).1, "published\n".repeat(3));
    for (path, expected) in [("missing", "the status 404"), ("moved", "redirects"), ("cut", "curl: (18)")] {
        let (_, out, errors) = run(&here, "--online", &format!("curl -s https://o.github.io/{path}"), &mirror);
        assert!(out.is_empty() && errors.contains(expected), "{path}: {out}{errors}");
    }
}
