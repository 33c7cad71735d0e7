//! The parameters after the `?` of the site's addresses. Their names are public: links and other sites use them.

/// A parameter of an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Parameter {
    /// The area of the incidents on offer.
    Area,
    /// Without a value: an embedded cluster has the console below it.
    Console,
    /// The release of etcd in an embedded page.
    Etcd,
    /// Without a value: the editor for labs works on a folder of `kubarium serve`.
    Folder,
    /// The number of the command that is followed.
    Follow,
    /// The component whose inside is open, such as `scheduler` or `kubelet/worker1`.
    Inside,
    /// `read`, `practice` or `teach`.
    Layout,
    /// The route of [`FRAME`](crate::route::FRAME).
    Page,
    /// Without a value: the clock is paused.
    Paused,
    /// Without a value: the picture and the player fill the page.
    Present,
    /// A presentation of a followed command on the diagram, as `COMMAND.STEP`. Its steps are counted from 0.
    Replay,
    /// The step of the player, from 1.
    Step,
    /// The [name](crate::breakage::Breakage::name) of the story that is told.
    Story,
    /// The [`Theme`](crate::theme::Theme) of an embedded page.
    Theme,
    /// `drawn` if an embedded lab draws new values.
    Values,
    /// The view of the cluster. An embedded cluster has no other.
    View,
    /// The number of workers in an embedded page.
    Workers,
    /// The kind of cluster in an embedded page.
    World,
}

impl Parameter {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Area => "area",
            Self::Console => "console",
            Self::Etcd => "etcd",
            Self::Folder => "folder",
            Self::Follow => "follow",
            Self::Inside => "inside",
            Self::Layout => "layout",
            Self::Page => "page",
            Self::Paused => "paused",
            Self::Present => "present",
            Self::Replay => "replay",
            Self::Step => "step",
            Self::Story => "story",
            Self::Theme => "theme",
            Self::Values => "values",
            Self::View => "view",
            Self::Workers => "workers",
            Self::World => "world",
        }
    }

    /// Its first value in a query without the `?`, still percent-encoded.
    pub fn value_in(self, query: &str) -> Option<&str> {
        query.split('&').find_map(|pair| pair.strip_prefix(self.name())?.strip_prefix('='))
    }

    /// Whether a query has it without a value.
    pub fn is_flag_in(self, query: &str) -> bool {
        query.split('&').any(|pair| pair == self.name())
    }

    /// Whether a query has it, with or without a value.
    pub fn is_in(self, query: &str) -> bool {
        self.is_flag_in(query) || self.value_in(query).is_some()
    }

    /// A query without its earlier values, and with this one at the end, if there is one.
    pub fn replace_in(self, query: &str, value: Option<&str>) -> String {
        let own = value.map(|value| format!("{}={value}", self.name()));
        let others = query.split('&').filter(|pair| !pair.is_empty() && self.value_in(pair).is_none());
        others.chain(own.as_deref()).collect::<Vec<_>>().join("&")
    }
}

#[cfg(test)]
mod tests {
    use super::Parameter::{Console, Inside, Page};

    #[test]
    fn only_the_whole_name_counts() {
        assert_eq!(Page.value_in("pages=a&page=b&page=c"), Some("b"));
        assert_eq!(Page.value_in("page&homepage=a"), None);
        assert!(Console.is_flag_in("page=a&console") && !Console.is_flag_in("page=console&consoles"));
    }

    #[test]
    fn replacing_a_value_keeps_the_other_parameters() {
        assert_eq!(Inside.replace_in("inside=etcd&console&view=keys", Some("dns")), "console&view=keys&inside=dns");
        assert_eq!(Inside.replace_in("", Some("dns")), "inside=dns");
        assert_eq!(Inside.replace_in("inside=etcd", None), "");
    }
}
