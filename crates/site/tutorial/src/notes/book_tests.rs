//! Tests of what a course from a site generator needs.

use super::*;

fn html(text: &str) -> String {
    Page::read("c/a.md", text, &Library::new(["c/a.md", "c/l.png"].map(str::to_owned))).html
}

#[test]
fn common_markdown_looks_as_in_its_generator() {
    for (text, part) in [
        ("<img src=\"l.png\" width=40 height=\"9\">", "alt=\"l.png\" width=\"40\">"),
        ("<img height=\"120px\" src=\"l.png\" style=\"max-width: 9%\" />", "alt=\"l.png\" height=\"120\">"),
        ("![a](l.png){ width=\"50%\" } and", "alt=\"a\" width=\"50%\"> and"),
        ("![[l.png|300x200]]", "width=\"300\">"),
        ("A[^x].\n\n[^x]: B", "<a href=\"your-notes#/c/a.md:footnote1\" aria-label=\"Footnote 1\">1</a></sup>."),
        ("A[^x].\n\n[^x]: B", "id=\"section-footnote1\" tabindex=\"-1\"><sup>1</sup>"),
        ("!!! reminder\n    A", "<blockquote data-tone=\"note\">"),
        ("!!! danger\n    A", "<blockquote data-tone=\"danger\">"),
        ("> [!TIP]\n> A", "<blockquote data-tone=\"tip\">"),
        ("<blockquote data-tone=\"a\" id=\"b\">", "<blockquote>"),
        ("At 10:30 :octicons-x-16: a: b", "At 10:30  a: b"),
        ("{{% alert %}} a master key", "{{% alert %}} a master key"),
    ] {
        assert!(html(text).contains(part), "{text}: {}", html(text));
    }
}

#[test]
fn a_title_may_follow_a_logo_or_come_from_the_header() {
    for (text, expected) in [
        ("<img src=\"l.png\" width=\"40\">\n\n[![b](https://a.example/b.svg)](https://a.example)\n# Pods", "Pods"),
        ("<h1 align=\"center\">Pods</h1>", "Pods"),
        ("---\ndate created: 1\ntitle: Pods\n---\n# {{ icon }} {{ title }}", "Pods"),
        ("Some words\n\n# Pods", "week"),
    ] {
        assert_eq!(title("c/week/README.md", text), expected);
    }
    let page = Page::read("c/a.md", "![a](l.png)\n\n# Pods\n`kubectl get pods`", &Library::default());
    assert!(page.html.contains("Missing picture") && !page.html.contains("Pods"), "{}", page.html);
    assert_eq!(page.commands[0].line, 4);
}

#[test]
fn a_link_tells_notes_apart_that_differ_in_case() {
    let library = Library::new(["c/Pods.md", "c/pods.md"].map(str::to_owned));
    assert_eq!(["Pods.md", "pods"].map(|link| library.linked("c/a.md", link)), [Some("c/Pods.md"), Some("c/pods.md")]);
}

#[test]
fn a_button_takes_no_namesake_that_could_be_a_solution() {
    let saving = "Save this as app.yaml:\n\n```yaml\napiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n```";
    let paths = "c/docs/one.md c/docs/two.md c/solutions/app.yaml c/solutions/out.yaml c/a/twice.yaml c/b/twice.yaml";
    let library = Library::new(paths.split(' ').map(str::to_owned));
    let texts = |path: &str| (path == "c/docs/one.md").then_some(saving);

    for (command, folder) in [
        ("kubectl apply -f app.yaml", "docs"),
        ("kubectl apply -f twice.yaml", "docs"),
        ("echo mine >> out.yaml", "docs"),
        ("vi out.yaml", "docs"),
        ("cat out.yaml", "solutions"),
    ] {
        let page = Page::read_among("c/docs/two.md", &format!("```sh\n{command}\n```"), &library, &texts);
        assert_eq!(page.actions, [Action::Put(format!("cd ~/c/{folder} && {command}"))]);
    }
}

#[test]
fn a_command_that_is_only_named_gets_the_arguments_of_an_example() {
    let action = |command: &str| Page::read("a.md", &format!("`{command}`"), &Library::default()).actions.remove(0);
    for (command, arguments) in
        [("k get", "pods"), ("etcdctl put", "greeting hello"), ("etcdctl snapshot save", "backup.db")]
    {
        assert_eq!(action(command), Action::PutExample { command: command.to_owned(), arguments });
    }
    for command in ["kubectl version", "etcdctl endpoint health", "etcdctl put a"] {
        assert_eq!(action(command), Action::Put(command.to_owned()));
    }
}

#[test]
fn an_outdated_command_is_marked_although_its_tool_lacks_a_letter() {
    let outdated = Outdated::of("./etcdtl --version").unwrap();
    assert_eq!(outdated.today.as_deref(), Some("etcdctl version"));
    assert_eq!(Outdated::of("kubctl get pods"), None);
}

#[test]
fn a_note_that_would_freeze_the_page_is_reduced() {
    assert_eq!(html(&">".repeat(20_000)).matches("<blockquote>").count(), 30);

    let long = "`kubectl get pods` [a](a.md)\n\n".repeat(20_000);
    let page = Page::read("c/a.md", &long, &Library::default());
    assert!(page.is_plain && page.actions.is_empty() && page.references.len() == 20_000);
}
