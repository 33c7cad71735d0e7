//! The site's own pages, for the header, the titles, the search and the build.

/// A page that is neither a note, a lab nor a track.
pub struct Page {
    /// Its address below the site's base.
    pub path: &'static str,
    pub title: &'static str,
    /// One or two sentences, for its introduction and for previews of links.
    pub summary: &'static str,
}

const fn page(path: &'static str, title: &'static str, summary: &'static str) -> Page {
    Page { path, title, summary }
}

/// The paths and the labels of the links in the header.
pub const DOORS: [(&str, &str); 6] = [
    ("learn", "Learn"),
    ("drills", "Drills"),
    ("labs", "Labs"),
    ("incidents", "Incidents"),
    ("exam", "Exam"),
    ("playground", "Playground"),
];

/// The path of the note that assembles a cluster part by part, which is also the name of its session.
pub const ESSAY: &str = "notes/how-kubernetes-works";

pub const FRONT: Page = page(
    "",
    "A Kubernetes cluster you can break",
    "It is simulated in this tab, from etcd to the kubelet. No account, no server.",
);
pub const LEARN: Page =
    page("learn", "Learn", "Short notes beside a live cluster, from your first command to the CKA.");
pub const TRACKS: Page =
    page("tracks", "Tracks", "A track leads you through notes and labs in small steps, and remembers where you are.");
pub const TODAY: Page =
    page("today", "Today", "Review the drills and questions that are due, and take your next step.");
pub const NOTES: Page = page("notes", "Notes", "How a Kubernetes cluster works, one component at a time.");
pub const DRILLS: Page = page(
    "drills",
    "Drills",
    "One task, one command. Practice for five minutes a day, until you type etcdctl and kubectl from memory.",
);
pub const LABS: Page =
    page("labs", "Labs", "Each lab gives you a cluster and a goal. How you reach the goal is up to you.");

/// All of them but the tour, whose title is in its file.
pub static PAGES: [Page; 23] = [
    FRONT,
    LEARN,
    DRILLS,
    LABS,
    page(
        "incidents",
        "Incidents",
        "You are on call: find and repair the faults in the incident of the day, or in a new one.",
    ),
    page("exam", "Mock exam", "A mock CKA or CKAD exam in a simulated cluster, with a score by domain."),
    page("playground", "Playground", "Paste your own YAML into the editor, or drop a chart, and see your application."),
    TRACKS,
    NOTES,
    TODAY,
    page("cluster", "Cluster", "The architecture diagram of a simulated cluster: click, break and follow it."),
    page("console", "Console", "A terminal in which kubectl and etcdctl answer as the real ones do."),
    page("write", "Write a lab", "Write a Kubernetes lab in Markdown, prove it, and put it into your page."),
    page(
        "docs/manual",
        "Manual",
        "Help with the site: views, timeline, keyboard shortcuts, teaching, sharing and stored data.",
    ),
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

/// The page with this address.
pub fn at(path: &str) -> Option<&'static Page> {
    PAGES.iter().find(|page| page.path == path)
}
