//! What an author has marked as not for others: drafts, comments, keys, and the files that git ignores.

use super::{read, scratch};
use crate::git::UserFiles;
use crate::{Folder, Role, Served, TEXTS};
use static_server::Overlay;

/// An Ed25519 key of zeros.
const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA\n\
    -----END PRIVATE KEY-----\n";

#[test]
fn drafts_and_comments_stay_out_of_the_data_with_all_that_only_they_use() {
    let scratch = scratch(&[
        ("a.md", "\u{feff}public [b](b.md)\r\n<!-- secret ![a](a.png) -->\r\n\r\n%% secret `cat a.yaml` %%"),
        ("b.md", "---\r\ndraft: true\r\n---\r\nsecret `cat a.yaml`"),
        ("c.md", "+++\npublish = false\n+++\nsecret"),
        ("week/_drafts/d.md", "secret"),
        ("a.png", ""),
        ("a.yaml", "secret"),
    ]);

    let edition = read(&scratch).unwrap();
    assert_eq!(edition.paths(), ["cka/a.md"]);
    let expected = [
        "Left out the draft \"cka/c.md\".",
        "Left out the draft \"cka/week/_drafts/d.md\".",
        "Left out \"cka/b.md\" (a draft), although a note uses it.",
    ];
    assert_eq!(edition.warnings(), expected);

    let served = Served::new(&scratch.path().join("cka"), &scratch.path().join("site"), |_| {}).unwrap();
    let texts = String::from_utf8(served.read(TEXTS).unwrap()).unwrap();
    assert!(texts.contains("public") && !texts.contains("secret"), "{texts}");
    assert_eq!(served.read("read/b"), None);
}

#[test]
fn a_private_key_in_a_note_stops_a_build_unless_it_is_an_example() {
    let note = format!("# Keys\n<!--\na\n-->\n```\n{KEY}```");
    assert_eq!(
        read(&scratch(&[("a.md", &note)])).err().unwrap().to_string(),
        "there is a private key at cka/a.md:6: remove it, or if it protects nothing, add `example-keys: true` to the \
         note's header"
    );

    for harmless in [format!("---\nexample-keys: true\n---\n{note}"), format!("<!--\n{KEY}-->")] {
        assert_eq!(read(&scratch(&[("a.md", &harmless)])).unwrap().paths(), ["cka/a.md"]);
    }
}

#[test]
fn what_git_ignores_under_any_setting_stays_out() {
    const OWN: &str = "[core]\n\texcludesFile = \"~/my rules\" # mine\n";

    for (diary, settings) in [
        ("Private/diary.md", &[(".git/HEAD", ""), (".gitignore", "private/")][..]),
        ("Perso\u{308}nlich/diary.md", &[(".gitignore", "\u{feff}Pers\u{f6}nlich/\r\n")]),
        ("Diary.md", &[(".gitignore", "D*.md\n!diary.md")]),
        ("own/diary.md", &[("../.gitignore", "/cka/own/")]),
        ("diary.md", &[("../.git/info/exclude", "diary.md")]),
        ("diary.md", &[(".git/config", OWN), ("../home/my rules", "diary.md")]),
        ("diary.md", &[("../home/.config/git/ignore", "diary.md")]),
        ("own/diary.md", &[("own/.git/config", "[Core] excludesfile=rules"), ("own/rules", "/diary.md")]),
        ("diary.md", &[(".git", "gitdir: ../a/b"), ("../a/b/commondir", ".."), ("../a/info/exclude", "diary.md")]),
        (
            "diary.md",
            &[
                ("../home/.gitconfig", "[includeIf \"gitdir:~/\"]\npath = more\n[include]\npath = .gitconfig"),
                ("../home/more", OWN),
                ("../home/my rules", "diary.md"),
            ],
        ),
    ] {
        let scratch = scratch(&[settings, &[("a.md", ""), (diary, "")]].concat());
        let mut folder = Folder::open(&scratch.path().join("cka"), Role::Published).unwrap();
        let home = scratch.path().join("home");
        folder.git = UserFiles { folder: home.join(".config/git"), home, others: Vec::new() };

        assert_eq!(folder.read().unwrap().paths(), ["cka/a.md"], "{settings:?}");
    }
}

#[test]
fn an_exception_and_the_top_of_a_repository_end_a_rule() {
    let files = [("../.gitignore", "*"), (".git/HEAD", ""), (".gitignore", "*.md\n!a.md"), ("a.md", ""), ("b.md", "")];
    assert_eq!(read(&scratch(&files)).unwrap().paths(), ["cka/a.md"]);
}
