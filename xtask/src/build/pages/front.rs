//! The text and the buttons of the front page. The cluster and the console take the place of [`CONTROLS`].

use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::Context;
use lesson::site::{ARCHITECTURE, ESSAY, ETCD, FRONT};
use picture::emblem::Emblem;

use super::{CONTROLS, WHAT_IS_SIMULATED, footer, pictured_card, tracks::essay_duration};

/// For each button: its name for the site's code, its label, the line below it, and the path of its icon.
pub type Buttons = [(&'static str, &'static str, &'static str, &'static str); 4];

const BUTTONS: Buttons = [
    ("pod", "Kill a pod", "Who brings it back?", "M10 2l7 4v8l-7 4-7-4V6zM7.5 7.5l5 5m0-5-5 5"),
    ("image", "Ship a bad image", "Do visitors notice?", "M10 3l8 14H2zM10 8v4m0 2v.5"),
    ("plug", "Pull a node's plug", "Where do its pods go?", "M7 2v4m6-4v4M4 6h12v2a6 6 0 0 1-12 0zM10 14v4"),
    (
        "etcd",
        "Stop etcd",
        "What still works?",
        "M3 5a7 3 0 1 0 14 0A7 3 0 1 0 3 5v10a7 3 0 0 0 14 0V5M3 10a7 3 0 0 0 14 0",
    ),
];

const FIRST_KEY: &str = "etcdctl put greeting \"Hello, etcd\"";

pub fn buttons(buttons: Buttons) -> String {
    let buttons = buttons.map(|(name, label, question, icon)| {
        format!(
            "<button type=\"button\" data-break=\"{name}\"><svg viewBox=\"0 0 20 20\" aria-hidden=\"true\"><path \
             d=\"{icon}\"/></svg><strong>{label}</strong> <span>{question}</span></button>"
        )
    });
    buttons.concat()
}

/// The card that says how to begin, until a story takes its place. All arguments are HTML.
pub fn hint(beginning: &str, otherwise: &str) -> String {
    format!(
        "<div class=\"front-hint card-surface\">{beginning}<p><span class=\"until-pressed\">{otherwise}</span><span \
         class=\"when-pressed\">The cluster is starting. Your choice runs as soon as it is ready.</span></p></div>"
    )
}

/// The three uses of the site, after the place where it greets a visitor who returns (`src/pages/learning/resume.rs`).
fn uses(base: &str, content: &Content) -> String {
    let essay = format!("Build a cluster in about {}", essay_duration(content));
    let uses = [
        (ARCHITECTURE, "Read the architecture", "Every component, on one page"),
        (ETCD.path, "Practice etcdctl", "A playground, drills and a cheat sheet"),
        (ESSAY, "Learn how Kubernetes works", &essay),
    ];
    let links = uses.map(|(path, title, about)| {
        format!("<a href=\"{base}{path}\"><strong>{title}</strong> <span>{about}</span></a>")
    });
    format!(
        "<div class=\"front-greeting\"></div><nav class=\"front-uses\" aria-label=\"Ways to begin\">{}</nav>",
        links.concat()
    )
}

/// What the console suggests while it is empty: commands as HTML, each with what it does.
pub fn starters(commands: [(&str, &str); 3]) -> String {
    let rows = commands.map(|(command, about)| {
        format!(
            "<button type=\"button\" data-put><code translate=\"no\">{command}</code> <span>{about}</span></button>"
        )
    });
    format!("<div class=\"front-starters\"><p>Type a command, or pick one</p><div>{}</div></div>", rows.concat())
}

/// The sentence beside the title. Its link answers a visitor's first question: how real is this?
fn summary(base: &str) -> String {
    FRONT.summary.replacen("simulated", &format!("<a href=\"{base}{WHAT_IS_SIMULATED}\">simulated</a>"), 1)
}

pub fn page(context: &Context<'_>, content: &Content) -> String {
    let base = context.base;
    let hint = hint(&uses(base, content), "Or explore: click any part of this cluster, or break it.");
    let starters = starters([
        ("kubectl get pods", "lists what runs"),
        (FIRST_KEY, "stores a key"),
        ("kubectl run db --image=redis", "starts a pod"),
    ]);

    // A phone has the console below its first screen.
    let suggestion = format!(
        "<a class=\"front-try\" href=\"{base}#console-input\"><code>{FIRST_KEY}</code> <span>Run it</span></a>"
    );

    format!(
        "<div class=\"front-head\"><h1>{}</h1><p>{}</p></div>{hint}<div class=\"front-buttons\" data-one-stop role=\"toolbar\" \
         aria-label=\"Break the cluster\">{}</div>{suggestion}{starters}{CONTROLS}<div class=\"front-more\"><h2>Learn it, then \
         practice</h2><div class=\"resume-place\"{}></div><ul class=\"tiles pictured\">{}</ul>{}</div>",
        FRONT.title,
        summary(base),
        buttons(BUTTONS),
        context.island(Island::Resume),
        doors(base, content),
        footer(base),
    )
}

/// A card for each way to go on.
fn doors(base: &str, content: &Content) -> String {
    let notes =
        format!("Do the essentials in an evening, choose a track, or look up one of {} notes.", content.notes.len());
    let labs = format!("{} tasks with a goal that the site checks, however you reach it.", content.labs.len());

    let doors = [
        (
            ARCHITECTURE,
            Emblem::Architecture,
            "Cluster architecture",
            "The nodes, each component and etcd, on one page.",
        ),
        (
            ESSAY,
            Emblem::Essay,
            "How Kubernetes works",
            "Do the job of each component by hand, then start the real one.",
        ),
        ("learn", Emblem::FirstPod, "Follow the path", &notes),
        (
            "drills",
            Emblem::KubectlDrill,
            "Practice etcdctl and kubectl",
            "See each everyday command once, then type it from memory. One short round a day.",
        ),
        ("labs", Emblem::Lab, "Solve a lab", &labs),
        (
            "incidents#today",
            Emblem::typical_incident(),
            "Incident of the day",
            "You are on call. You get a symptom, and nobody tells you the cause.",
        ),
        (
            "exam",
            Emblem::real_exam(),
            "Take a mock exam",
            "CKA or CKAD, against the clock, with a score for each domain.",
        ),
        (
            "playground",
            Emblem::Playground,
            "Bring your own YAML",
            "Paste a manifest or drop a chart, and see your application.",
        ),
        (
            "etcd",
            Emblem::Etcd,
            "etcd playground",
            "etcd on its own: write a key, kill the leader, and split the network.",
        ),
    ];
    let card = |(path, emblem, title, about)| pictured_card("", &emblem, &format!("{base}{path}"), title, about, "");
    doors.map(card).concat()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_summary_links_to_what_is_simulated() {
        assert!(super::summary("/x/").contains("<a href=\"/x/notes/what-is-simulated\">simulated</a>"));
    }
}
