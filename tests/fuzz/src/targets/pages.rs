//! Markdown pages.

use super::Target;
use crate::samples;
use tutorial::notes::{self, Library, Page};

/// Notes, labs, tour, glossary and components: parsed, or refused with a line number.
pub const PAGES: Target =
    Target { name: "pages", samples: samples::pages, prepare: || Box::new(withstands), quick: 400 };

fn withstands(input: &[u8]) -> Result<(), String> {
    let text = String::from_utf8_lossy(input);
    let _ = lesson::parse_note("notes/10-page.md", &text);
    let _ = lesson::parse_lab("labs/10-page.md", &text);
    let _ = lesson::parse_tour(&text);
    let _ = lesson::parse_glossary(&text);
    let _ = lesson::parse_components(&text);
    Ok(())
}

/// A learner's own Markdown: it always opens, and none of its text becomes markup.
pub const OWN_NOTES: Target =
    Target { name: "own-notes", samples: own_notes, prepare: || Box::new(opens_as_text), quick: 400 };

/// What students write, and the pages of the content lack.
const STUDENT: &str = "---\ntags: [a]\n---\nÜber\n===\n- [[b#c|d]] ![[a.png|3]] [e](../b%20.md#é) <img src='a.png' alt=\"x\">\n\
    - Kubectl exec -it <my pod> bash：使用 kubectl get po \\\n--dry-run (short) https://a.example\n\
    <table><td><code>k get ns</code><a href=\"b.md\">master</a></td></table><script>a</script>\n\n\
    ```\n➜  ~ etcdctl --ca-file a set 'b' \\ \n> c | etcdctl ls\nPS C:\\> cat <<E\nE\n```\n<pre>\nls -l\n</pre>\n\
    \n:::tip[A]\n![a](a.png){ width=\"4\" } :material-x: {{ b }}[^c]\n:::\n\n[^c]: `etcdctl put`\n";

fn own_notes() -> Vec<Vec<u8>> {
    vec![notes::EXAMPLE.into(), STUDENT.into()]
}

fn opens_as_text(input: &[u8]) -> Result<(), String> {
    const TAGS: &str = "a b blockquote br button code del details div em h2 h3 h4 h5 h6 hr i img kbd li ol p pre span strong \
        sub summary sup table tbody td th thead tr u ul";

    let text = notes::intake::decode(input);
    let library = Library::new(["f/a.md", "f/b.md", "f/a.png", "f/k/pod.yaml"].map(str::to_owned));
    let page = Page::read("f/a.md", &text, &library);
    for command in &page.commands {
        if notes::placeholder(&command.text).is_some_and(|place| command.text.get(place).is_none()) {
            return Err(format!("the placeholder of `{}` is not in it", command.text));
        }
    }

    for rest in page.html.split('<').skip(1) {
        let tag = rest.split('>').next().unwrap_or(rest);
        let name = tag.trim_start_matches('/').split(' ').next().unwrap_or(tag);
        let has_handler = tag.split('"').step_by(2).any(|names| names.contains(" on") || names.contains(" style"));
        if !TAGS.split(' ').any(|known| known == name) || has_handler || tag.contains(" src=\"http") {
            return Err(format!("the page has the tag <{tag}>"));
        }
    }
    Ok(())
}
