//! The site's own pages, for the header, the titles, the search and the build.

/// A page that is neither a note, a lab nor a track.
pub struct Page {
    /// Its address below the site's base.
    pub path: &'static str,
    pub title: &'static str,
    /// One or two sentences, for its introduction and for previews of links.
    pub summary: &'static str,
    /// Its title in a browser's tab and in a search engine, where nothing else says what the site is about.
    pub document_title: &'static str,
}

const fn page(path: &'static str, title: &'static str, summary: &'static str) -> Page {
    Page { path, title, summary, document_title: title }
}

impl Page {
    const fn found_as(self, document_title: &'static str) -> Self {
        Self { document_title, ..self }
    }
}

/// The paths and the labels of the links in the header.
pub const DOORS: [(&str, &str); 5] = [
    (ARCHITECTURE, "Architecture"),
    (ETCD.path, "etcdctl"),
    (LEARN.path, "Learn"),
    (PRACTICE.path, "Practice"),
    ("playground", "Playground"),
];

/// The path of the note that has the whole architecture on one page.
pub const ARCHITECTURE: &str = "notes/cluster-architecture";

/// The path of the note that assembles a cluster part by part, which is also the name of its session.
pub const ESSAY: &str = "notes/how-kubernetes-works";

pub const FRONT: Page = page(
    "",
    "A Kubernetes cluster you can break",
    "It is simulated in this tab, from etcd to the kubelet. No account, no server.",
);
pub const LEARN: Page =
    page("learn", "Learn", "Do the essentials, then choose. A part is done after one lesson or lab on it.")
        .found_as("Learn Kubernetes and etcd");
pub const TRACKS: Page = page("tracks", "Tracks", "A track leads you through notes and labs, and ends with a trial.")
    .found_as("Tracks for Kubernetes, etcd, CKA and CKAD");
pub const TODAY: Page =
    page("today", "Today", "Repeat what you have missed, in about ten minutes, and then continue where you were.");
pub const NOTES: Page = page("notes", "Notes", "How a Kubernetes cluster works, one component at a time.")
    .found_as("Notes on Kubernetes and etcd");
pub const PRACTICE: Page =
    page("practice", "Practice", "From a single command to a whole exam. A simulated cluster checks your work.")
        .found_as("Practice Kubernetes: drills, labs, incidents and mock exams");
pub const DRILLS: Page = page(
    "drills",
    "Drills",
    "One task, one command. Practice for five minutes a day, until you type etcdctl and kubectl from memory.",
)
.found_as("Drills: practice kubectl and etcdctl");
pub const QUESTIONS: Page = page(
    "questions",
    "Questions with the picture",
    "Build the diagram, follow a command, or find the part that has stopped. A simulated cluster judges your answer.",
)
.found_as("Test your knowledge of the Kubernetes architecture");
pub const LABS: Page =
    page("labs", "Labs", "Each lab gives you a cluster and a goal. How you reach the goal is up to you.")
        .found_as("Hands-on labs for Kubernetes and etcd");
pub const ETCD: Page = page(
    "etcd",
    "etcd playground",
    "Try etcdctl on a simulated etcd cluster in your browser. Kill the leader, watch a Raft election, restore a snapshot.",
);
pub const YOUR_NOTES: Page =
    page("your-notes", "Your notes", "Drop your own Markdown files here, and try their commands on a cluster.")
        .found_as("Open your own Kubernetes notes beside a cluster");
/// One for each of the [tools with drills](crate::drill::TOOLS), in their order.
pub const CHEAT_SHEETS: [Page; 2] = [ETCDCTL_SHEET, KUBECTL_SHEET];
const ETCDCTL_SHEET: Page = page(
    "docs/etcdctl-cheat-sheet",
    "etcdctl cheat sheet",
    "Examples with their output: keys, watches, leases, members, backup and restore, users, and etcd in Kubernetes.",
);
const KUBECTL_SHEET: Page = page(
    "docs/kubectl-cheat-sheet",
    "kubectl cheat sheet",
    "Examples with their output, for daily work and for the CKA and CKAD: pods, rollouts, logs, JSONPath and RBAC.",
);

/// All of them but the tour, whose title is in its file.
pub static PAGES: &[Page] = &[
    FRONT,
    LEARN,
    PRACTICE,
    DRILLS,
    QUESTIONS,
    LABS,
    page(
        "incidents",
        "Incidents",
        "You are on call: find and repair the faults in the incident of the day, or in a new one.",
    )
    .found_as("Incidents: practice Kubernetes troubleshooting"),
    page("exam", "Mock exam", "A mock CKA or CKAD exam in a simulated cluster, with a score by domain.")
        .found_as("CKA and CKAD mock exam"),
    page("playground", "Playground", "Paste your own YAML into the editor, or drop a chart, and see your application.")
        .found_as("Kubernetes playground"),
    YOUR_NOTES,
    ETCD,
    ETCDCTL_SHEET,
    KUBECTL_SHEET,
    TRACKS,
    NOTES,
    TODAY,
    page("cluster", "Cluster", "The architecture diagram of a simulated cluster: click, break and follow it.")
        .found_as("Interactive Kubernetes architecture diagram"),
    page("console", "Console", "A terminal in which kubectl and etcdctl answer as the real ones do.")
        .found_as("Online console for kubectl and etcdctl"),
    page("write", "Write a lab", "Write a Kubernetes lab in Markdown, prove it, and put it into your page."),
    page(
        "docs/manual",
        "Manual",
        "Help with the site: views, timeline, keyboard shortcuts, teaching, sharing and stored data.",
    ),
    page("docs/own-notes", "Your own notes", "Open your Markdown beside a cluster, or publish it as a site."),
    page("docs/embed", "Embed it in your page", "Embedding a cluster or a lab in a tutorial, a blog or a course."),
    page(
        "docs/program",
        "The program kubarium",
        "Install the command-line program, and use the clusters in your terminal.",
    ),
    page("docs/up", "Your own tools", "Connect the real kubectl, Helm, k9s or your operator with kubarium up."),
    page("docs/books", "Books and workshops", "The chapters that work in Kubarium."),
    page("docs/from-scratch", "From scratch", "Kubernetes the Hard Way: start every component on plain machines."),
    page("docs/images", "Describe an image", "Ports, responses and needs of your own image."),
    page("docs/addresses", "What you can install", "The manifests and charts that are available without the Internet."),
    page("docs/format", "The content format", "How authors write notes, labs and tracks in Markdown."),
    page("docs/hosting", "Host the site", "Hosting Kubarium as a folder of static files."),
];

/// The [`Page::document_title`] of the page with this address; `None` if there is no such page.
pub fn document_title(path: &str) -> Option<&'static str> {
    PAGES.iter().find(|page| page.path == path).map(|page| page.document_title)
}
