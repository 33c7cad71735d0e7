//! The addresses of the site, relative to its base path.

use crate::query::Parameter;
use lesson::{Index, site};

/// Declares [`Route`] together with its paths, so that a page takes one line.
macro_rules! routes {
    (
        pages { $($(#[$doc:meta])* $page:ident: $path:literal,)* }
        folders { $($(#[$item_doc:meta])* $item:ident: $folder:literal,)* }
    ) => {
        /// A page of the site.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum Route {
            $($(#[$doc])* $page,)*
            $($(#[$item_doc])* $item(String),)*
            /// Anything else.
            NotFound,
        }

        impl Route {
            /// The routes without a slug.
            pub const PAGES: &[Self] = &[$(Self::$page),*];

            fn in_folder(folder: &str, slug: &str) -> Self {
                match folder {
                    $($folder => Self::$item(slug.to_owned()),)*
                    _ => Self::NotFound,
                }
            }

            /// The path relative to the base, which ends with a slash.
            pub fn path(&self) -> String {
                match self {
                    $(Self::$page => $path.to_owned(),)*
                    $(Self::$item(slug) => format!("{}/{slug}", $folder),)*
                    Self::NotFound => String::new(),
                }
            }
        }
    };
}

routes! {
    pages {
        /// A cluster to break, and the ways to everything else.
        Front: "",
        /// The same for etcd alone.
        Etcd: "etcd",
        /// The first steps.
        Tour: "tour",
        /// The tour, the tracks and the notes.
        Learn: "learn",
        /// The ways to drills, labs, incidents and the exam.
        Practice: "practice",
        /// The editor beside the cluster.
        Playground: "playground",
        /// The learner's own Markdown, of which the part after `#` names a file.
        YourNotes: "your-notes",
        /// Every track.
        Tracks: "tracks",
        /// What is due, and the next step. Its former path, `review`, still works.
        Today: "today",
        /// Every note by section.
        Notes: "notes",
        /// The incidents, or the one that the part after `#` names.
        Incidents: "incidents",
        /// The map of the drills, or a round of those that the part after `#` names.
        Drills: "drills",
        /// The questions with the picture, or the one that the part after `#` names.
        Questions: "questions",
        /// Every lab by section.
        Labs: "labs",
        /// The mock exam.
        Exam: "exam",
        /// The diagram fills the screen.
        Cluster: "cluster",
        /// The console fills the screen.
        Console: "console",
        /// The editor for labs.
        Write: "write",
        /// The tokens, components and pictures, for people who work on the site. Nothing links to it.
        Design: "design",
    }
    folders {
        /// The manual, or another document, by its slug.
        Document: "docs",
        Track: "tracks",
        /// The trial at the end of a track.
        Trial: "trials",
        Note: "notes",
        Lab: "labs",
        /// A page of the folder of notes that is served or published with the site.
        HostedNote: "read",
    }
}

/// The beginning of the names of the incidents' sessions.
pub const INCIDENT: &str = "incidents#";

/// The maximum length of a slug; longer ones cannot exist and cause no request.
const SLUG_LIMIT: usize = 80;

impl Route {
    /// Parses a path relative to the base, with or without slashes at its ends, a file extension and a query.
    pub fn parse(path: &str) -> Self {
        let path = path.split_once('?').map_or(path, |(path, _)| path);
        let path = path.strip_suffix(".html").unwrap_or(path);
        let mut parts = path.split('/').filter(|part| !part.is_empty() && *part != "index");
        match (parts.next(), parts.next(), parts.next()) {
            (None, ..) => Self::Front,
            (Some("review"), None, _) => Self::Today,
            (Some(name), None, _) => {
                Self::PAGES.iter().find(|page| page.path() == name).map_or(Self::NotFound, Self::clone)
            }
            (Some(folder), Some(slug), None) if is_slug(slug) => Self::in_folder(folder, slug),
            _ => Self::NotFound,
        }
    }

    /// Whether the page always has a cluster or its console. The others get the whole width.
    pub fn has_cluster(&self) -> bool {
        matches!(
            self,
            Self::Front
                | Self::Etcd
                | Self::Tour
                | Self::Note(_)
                | Self::Lab(_)
                | Self::Playground
                | Self::YourNotes
                | Self::HostedNote(_)
                | Self::Cluster
                | Self::Console
        )
    }

    /// The link of the header that leads to the page, whose address has this part after `#`.
    pub fn door(self, fragment: &str) -> Self {
        let [etcdctl_sheet, _] = site::CHEAT_SHEETS;
        match self {
            Self::Note(_) if self.path() == site::ARCHITECTURE => self,
            Self::Document(_) if self.path() == etcdctl_sheet.path => Self::Etcd,
            Self::Drills if fragment == "etcdctl" => Self::Etcd,
            Self::Tour | Self::Tracks | Self::Track(_) | Self::Today | Self::Notes | Self::Note(_) => Self::Learn,
            Self::Trial(_) => Self::Learn,
            Self::HostedNote(_) => Self::YourNotes,
            Self::Drills | Self::Questions | Self::Labs | Self::Lab(_) | Self::Incidents | Self::Exam => Self::Practice,
            route => route,
        }
    }

    /// The title of the browser's tab. A note, a lab or a track that is not in the index goes by its slug.
    pub fn title(&self, index: Option<&Index>) -> String {
        let listed = |slug: &str, title: Option<String>| title.unwrap_or_else(|| slug.to_owned());
        let name = match self {
            Self::Front | Self::Write => return "Kubarium: a Kubernetes cluster in your browser".to_owned(),
            Self::Tour => "Tour".to_owned(),
            Self::Design => "Design".to_owned(),
            Self::Track(slug) => listed(slug, index.and_then(|index| Some(index.track(slug)?.title.clone()))),
            Self::Trial(slug) => {
                lesson::trial::title(&listed(slug, index.and_then(|index| Some(index.track(slug)?.title.clone()))))
            }
            Self::Note(slug) => listed(slug, index.and_then(|index| Some(index.note(slug)?.document_title()))),
            Self::Lab(slug) => listed(slug, index.and_then(|index| Some(index.lab(slug)?.document_title()))),
            Self::HostedNote(slug) => slug.clone(),
            Self::NotFound => "Not found".to_owned(),
            page => site::document_title(&page.path()).unwrap_or("Not found").to_owned(),
        };
        format!("{name} · Kubarium")
    }
}

/// The first segment of the addresses for embedded pages, below the base.
const EMBED: &str = "embed";

/// The file that shows any page in a frame, selected by `page=` in its query. Every static host serves this address
/// unchanged: some do not support addresses without an extension, and others redirect from `.html` and lose the query.
pub const FRAME: &str = "embed.htm";

/// The name of the lab that an embedded page reads from its address (`src/pages/author/foreign.rs`). It exists only there,
/// because embedded pages have no access to the visitor's sessions and progress.
pub const FOREIGN: &str = "foreign";

/// The page that an address below the base embeds in another site's page; `None` for a normal page.
pub fn embedded<'a>(path: &'a str, query: &'a str) -> Option<&'a str> {
    if path == FRAME {
        return Some(Parameter::Page.value_in(query).unwrap_or_default());
    }
    let rest = path.strip_suffix(".html").unwrap_or(path).strip_prefix(EMBED)?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// The route of an address below the base, for normal and embedded pages. For embedded pages, the default is the
/// cluster.
pub fn of_page(path: &str, query: &str) -> Route {
    match embedded(path, query) {
        Some("") => Route::Cluster,
        Some(rest) => match Route::parse(rest) {
            // These pages need the store, so other sites cannot show them.
            Route::Write | Route::YourNotes | Route::HostedNote(_) => Route::NotFound,
            Route::Front => Route::Tour,
            Route::Etcd => Route::Cluster,
            route => route,
        },
        None => Route::parse(path),
    }
}

/// Whether an address of the front page is meant for the tour, which earlier releases show at `/`.
pub fn asks_for_tour(query: &str, fragment: &str) -> bool {
    fragment.starts_with("step-") || Parameter::Layout.value_in(query).is_some()
}

/// The address for which a page stands in, given its alias: its own path, a space, and that address. The front page
/// only gives way if its address asks for nothing else.
pub fn aliased<'a>(alias: &'a str, path: &str, has_parameters: bool) -> Option<&'a str> {
    let (own, target) = alias.split_once(' ')?;
    let route = Route::parse(path);
    // Offline, the front page also answers for other routes.
    (route == Route::parse(own) && !(route == Route::Front && has_parameters)).then_some(target)
}

/// A slug becomes part of a request's path, so only the characters of a note's file name are allowed.
pub fn is_slug(text: &str) -> bool {
    text.len() <= SLUG_LIMIT
        && !text.starts_with('-')
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

/// The part of `pathname` below `base`; `None` if it is elsewhere.
pub fn below_base<'a>(base: &str, pathname: &'a str) -> Option<&'a str> {
    match pathname.strip_prefix(base) {
        Some(rest) => Some(rest),
        // `/kubarium` is the front page of a site under `/kubarium/`.
        None => (Some(pathname) == base.strip_suffix('/')).then_some(""),
    }
}

/// The directory of a document's base address, which always ends with a slash.
pub fn directory(pathname: &str) -> String {
    match pathname.rfind('/') {
        Some(end) => pathname[..=end].to_owned(),
        None => "/".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(path: &str, expected: &Route) {
        assert_eq!(&Route::parse(path), expected, "{path:?}");
    }

    #[test]
    fn every_route_has_an_address() {
        check("", &Route::Front);
        check("/", &Route::Front);
        check("index.html", &Route::Front);
        check("tracks/cka", &Route::Track("cka".into()));
        check("trials/etcd", &Route::Trial("etcd".into()));
        check("notes", &Route::Notes);
        check("notes/", &Route::Notes);
        check("notes/etcd", &Route::Note("etcd".into()));
        check("notes/kube-apiserver/index.html", &Route::Note("kube-apiserver".into()));
        check("incidents", &Route::Incidents);
        check("labs/", &Route::Labs);
        check("labs/first-steps", &Route::Lab("first-steps".into()));
        check("labs/first-steps.html", &Route::Lab("first-steps".into()));
        check("review.html", &Route::Today);
        check("exam", &Route::Exam);
        check("cluster", &Route::Cluster);
        check("console/", &Route::Console);
        check("write.html", &Route::Write);
    }

    #[test]
    fn each_page_of_the_site_has_a_route() {
        for page in site::PAGES {
            assert_eq!(Route::parse(page.path).path(), page.path, "add the page to `routes!`");
        }
    }

    #[test]
    fn each_route_is_a_page_of_the_site() {
        for route in Route::PAGES.iter().filter(|route| !matches!(route, Route::Tour | Route::Design)) {
            assert!(site::document_title(&route.path()).is_some(), "add {route:?} to `lesson::site::PAGES`");
        }
    }

    #[test]
    fn a_title_names_the_page_and_the_site() {
        assert_eq!(Route::Exam.title(None), "CKA and CKAD mock exam · Kubarium");
        assert_eq!(Route::Note("pods".into()).title(None), "pods · Kubarium");
        for missing in [Route::NotFound, Route::Document("nothing".into())] {
            assert_eq!(missing.title(None), "Not found · Kubarium");
        }
    }

    #[test]
    fn invalid_names_are_not_found() {
        for path in
            ["nowhere", "notes/a/b", "notes/..", "notes/%2e%2e", "notes/Etcd", "notes/-x", "labs/A", "cluster/extra"]
        {
            check(path, &Route::NotFound);
        }
        check(&format!("notes/{}", "a".repeat(SLUG_LIMIT + 1)), &Route::NotFound);
    }

    #[test]
    fn a_path_can_be_parsed_again() {
        let note = Route::Note("etcd-backup".into());
        let lab = Route::Lab("first-steps".into());
        for route in [Route::Tour, Route::Notes, note, Route::Labs, lab, Route::Cluster, Route::Console] {
            check(&route.path(), &route);
        }
    }

    #[test]
    fn embedded_pages_have_the_same_routes_and_start_with_the_cluster() {
        let check = |address: &str, expected: Route| {
            let (path, query) = address.split_once('?').unwrap_or((address, ""));
            assert_eq!((embedded(path, query).is_some(), of_page(path, query)), (true, expected), "{address:?}");
        };
        check("embed", Route::Cluster);
        check("embed/", Route::Cluster);
        check("embed.html?console", Route::Cluster);
        check("embed/console", Route::Console);
        check("embed/labs/first-steps", Route::Lab("first-steps".into()));
        check("embed/labs/first-steps.html", Route::Lab("first-steps".into()));
        check("embed/nowhere", Route::NotFound);
        check("embed.htm?page=write", Route::NotFound);
        check("embed.htm", Route::Cluster);
        check("embed.htm?console&pages=notes", Route::Cluster);
        check("embed.htm?theme=dark&page=labs/first-steps", Route::Lab("first-steps".into()));
        check("embed.htm?page=labs/First%20steps", Route::NotFound);
        assert_eq!((embedded("embedded", ""), of_page("embedded", "")), (None, Route::NotFound));
        assert_eq!((embedded("", "page=labs"), of_page("", "page=labs")), (None, Route::Front));
    }

    #[test]
    fn a_page_only_stands_in_at_its_own_address() {
        assert_eq!(aliased(" read/a", "index.html", false), Some("read/a"));
        assert_eq!(aliased(" read/a", "", true), None);
        assert_eq!(aliased(" read/a", "learn", false), None);
        assert_eq!(aliased("notes/own-a read/a", "notes/own-a", true), Some("read/a"));
    }

    #[test]
    fn the_base_can_be_any_directory() {
        assert_eq!(below_base("/", "/notes/etcd"), Some("notes/etcd"));
        assert_eq!(below_base("/kubarium/", "/kubarium/notes"), Some("notes"));
        assert_eq!(below_base("/kubarium/", "/kubarium"), Some(""));
        assert_eq!(below_base("/kubarium/", "/other"), None);
        assert_eq!(directory("/kubarium/index.html"), "/kubarium/");
        assert_eq!(directory("/"), "/");
    }
}
