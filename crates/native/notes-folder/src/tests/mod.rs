mod commands;
mod unpublished;

use super::*;
use static_server::Overlay;
use std::fs;
use tempfile::TempDir;
use tutorial::notes::hosted::{STATUS, Status};

const KEY: &str = "-----BEGIN EC PRIVATE KEY-----\nabc\n-----END EC PRIVATE KEY-----\n";
const TEMPLATE: &str = "<head><title>t</title><meta name=\"description\" content=\"d\"><meta property=\"og:title\" \
    content=\"t\"><meta property=\"og:description\" content=\"d\"><base href=\"./\"></head><a><svg class=\"brand-mark\">\
    </svg>Kubarium</a><main><div><div><div class=\"note-scroll\">old</div></div></div></main>";

/// A folder `cka` with these files, beside a folder `site`.
fn scratch(files: &[(&str, &str)]) -> TempDir {
    let scratch = tempfile::tempdir().unwrap();
    for (path, text) in files.iter().chain(&[("../site/your-notes.html", TEMPLATE)]) {
        let file = scratch.path().join("cka").join(path);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    scratch
}

fn read(scratch: &TempDir) -> Result<Edition, Error> {
    Folder::open(&scratch.path().join("cka"), Role::Published)?.read()
}

#[test]
fn only_markdown_and_the_files_that_it_uses_count() {
    let note = "![a](img/a.png) ![[b.png]] [run](run.sh) [all](.) [more](more/)\n\n\
        ```sh\nkubectl apply -f app/\nhelm install a chart\ncat a.conf\nkubectl get po -o json | jq .\ncd more\n```";
    let used = ["a.conf", "app/b.yaml", "chart/Chart.yaml", "far/b.png", "img/a.png", "more/b.md", "run.sh"];
    let unused = ["app/deep/b.yaml", "img/c.png", "more/c.yaml", "passwords.txt", "pod.yaml"];
    let files: Vec<_> = used.iter().chain(&unused).map(|path| (*path, "x")).chain([("README.md", note)]).collect();

    let edition = read(&scratch(&files)).unwrap();

    let expected: Vec<_> = ["README.md"].iter().chain(&used).map(|path| format!("cka/{path}")).collect();
    assert_eq!(edition.paths(), expected);
    assert_eq!(edition.warnings(), [""; 0]);
}

#[test]
fn private_files_stay_out_with_a_reason_although_a_note_names_them() {
    let private = [
        (".git/config", "x", "hidden"),
        ("admin.conf", "clusters: []\ncontexts: []\n", "a kubeconfig"),
        ("diary.md", "# Dear diary", "ignored by git"),
        ("prod.env", "A=1", "an environment file"),
        ("secret.yaml", "tls.key: LS0tLS1CRUdJTiBSU0EgUFJJVkFURSBLRVktLS0tLQo=", "it has a private key"),
        ("tls.pem", KEY, "it has a private key"),
    ];
    let links: String = private.iter().map(|(path, ..)| format!("[a]({path}) ")).collect();
    let note = format!("{links}\n\n`kubectl apply -f .`");
    let others = [("a.md", note.as_str()), (".gitignore", "diary.md\n!.git")];
    let files: Vec<_> = private.iter().map(|(path, text, _)| (*path, *text)).chain(others).collect();

    let edition = read(&scratch(&files)).unwrap();

    assert_eq!(edition.paths(), ["cka/a.md"]);
    let top = |path: &'static str| path.split('/').next().unwrap();
    let expected =
        private.map(|(path, _, why)| format!("Left out \"cka/{}\" ({why}), although a note uses it.", top(path)));
    let dead_links =
        [".git/config", "diary.md", "prod.env"].map(|path| format!("cka/a.md:1: The link to {path:?} leads nowhere."));
    assert_eq!(edition.warnings(), [&expected[..], &dead_links].concat());
}

#[test]
fn a_gitignore_counts_without_its_repository() {
    let scratch = scratch(&[("a.md", ""), ("own/diary.md", ""), (".gitignore", "own/")]);
    assert_eq!(read(&scratch).unwrap().paths(), ["cka/a.md"]);
}

#[cfg(unix)]
#[test]
fn a_symbolic_link_only_counts_if_its_target_does() {
    let files = [("a.md", "[a](far/b.md)"), ("../else/b.md", ""), (".diary.md", ""), ("tls.pem", KEY)];
    let scratch = scratch(&files);
    let links =
        [("same.md", "a.md"), ("far", "../else"), ("b.md", "../else/b.md"), ("c.md", ".diary.md"), ("d.md", "tls.pem")];
    for (link, target) in links {
        std::os::unix::fs::symlink(target, scratch.path().join("cka").join(link)).unwrap();
    }

    let edition = read(&scratch).unwrap();

    assert_eq!(edition.paths(), ["cka/a.md", "cka/same.md"]);
    assert!(edition.warnings()[0].contains("cka/far\" (a link to"), "{:?}", edition.warnings());
}

#[test]
fn the_limits_of_a_drop_apply() {
    let error = |files| read(&scratch(files)).err().unwrap().to_string();
    let long = "x".repeat(3 << 20);
    let files = [("long.md", long.as_str())];
    assert_eq!(error(&files), "cka/long.md is larger than 2 MiB, so split it");
    assert!(error(&[("a.txt", "")]).contains("has no Markdown files"));
}

#[test]
fn a_published_note_has_its_text_in_a_page_and_stays_text() {
    let readme = "# A <b & c\n\nHello <script>x</script> ![a](a.svg) [next](week/1.md)";
    let scratch = scratch(&[("README.md", readme), ("a.svg", "<svg/>"), ("week/1.md", "# One")]);
    let site = scratch.path().join("site");

    read(&scratch).unwrap().publish(&site).unwrap();

    let page = fs::read_to_string(site.join("read/readme.html")).unwrap();
    for part in [
        "<title>A &lt;b &amp; c</title>",
        "Hello &lt;script&gt;",
        "href=\"read/week-1\"",
        "src=\"data:image/svg",
        "href=\"../\"",
    ] {
        assert!(page.contains(part), "{part} in {page}");
    }
    let front = fs::read_to_string(site.join("index.html")).unwrap();
    assert!(front.contains("Hello") && front.contains("<base href=\"./\">") && !front.contains("Kubarium"), "{front}");
}

#[test]
fn a_served_folder_follows_its_files_and_outlasts_a_mistake() {
    let scratch = scratch(&[("a.md", "first"), ("unused.yaml", "")]);
    let notes = scratch.path().join("cka");
    let served = Served::new(&notes, &scratch.path().join("site"), |_| {}).unwrap();
    let status = || serde_json::from_slice::<Status>(&served.read(STATUS).unwrap()).unwrap();
    let text = |address| served.read(address).map(|bytes| String::from_utf8(bytes).unwrap());
    let first = status();

    fs::write(notes.join("b.md"), "the second").unwrap();
    fs::remove_file(notes.join("a.md")).unwrap();
    assert_ne!(status().revision, first.revision);
    assert!(text("read/b").unwrap().contains("the second"));
    assert_eq!([text("read/a"), text("read/unused-yaml"), text("read/unused.yaml")], [None, None, None]);

    fs::write(notes.join("b.md"), "x".repeat(3 << 20)).unwrap();
    assert!(status().problem.unwrap().contains("larger than 2 MiB"));
    assert!(text(TEXTS).unwrap().contains("the second"));

    fs::write(notes.join("b.md"), "the third").unwrap();
    assert_eq!(status().problem, None);
}

#[test]
fn the_settings_of_mkdocs_order_a_folder_and_stay_at_home() {
    let nav = "nav:\n  - Zebra: z.md\n  - a.md\nextra:\n  token: secret\n";
    let beside = format!("docs_dir: cka\n{nav}");
    for (settings, docs) in [(("mkdocs.yml", nav), "docs/"), (("../mkdocs.yaml", beside.as_str()), "")] {
        let (first, second) = (format!("{docs}z.md"), format!("{docs}a.md"));
        let edition = read(&scratch(&[settings, (&first, ""), (&second, "[gone](b.md)")])).unwrap();

        assert_eq!(edition.library.notes(), [format!("cka/{first}"), format!("cka/{second}")]);
        assert!(!String::from_utf8_lossy(&edition.files[TEXTS]).contains("secret"));
        assert_eq!(edition.warnings(), [format!("cka/{second}:1: The link to \"b.md\" leads nowhere.")]);
    }
}
