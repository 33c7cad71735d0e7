//! The text of "Report a mistake". Nothing here sends it anywhere.

/// GitHub refuses longer addresses.
const MAX_ADDRESS_BYTES: usize = 8_000;

/// What a report says.
#[derive(Default)]
pub struct Report {
    /// In the reader's words.
    pub description: String,
    pub version: String,
    /// The address below the site's base.
    pub page: String,
    /// The tip or notice that it is about.
    pub quote: Option<String>,
    /// The latest panic of the simulation. `js/panic.js` writes the same line for one of the page.
    pub panic: Option<String>,
    /// Only if the reader has agreed.
    pub session_link: Option<String>,
}

impl Report {
    /// The report as Markdown.
    pub fn text(&self) -> String {
        let mut text = format!("{}\n\n- Kubarium: {}\n- Page: /{}\n", self.description.trim(), self.version, self.page);
        for (label, value) in [("Message", &self.quote), ("Panic", &self.panic), ("Cluster", &self.session_link)] {
            if let Some(value) = value {
                text.extend(["- ", label, ": ", value, "\n"]);
            }
        }
        text.trim_start().to_owned()
    }
}

/// The address of the form for a new issue, and whether the percent-encoded `body` has fit into it.
pub fn issue_address(repository: &str, body: &str) -> (String, bool) {
    let form = format!("{}/issues/new", repository.trim_end_matches('/'));
    let filled = format!("{form}?body={body}");
    if filled.len() <= MAX_ADDRESS_BYTES { (filled, true) } else { (form, false) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_has_only_what_it_was_given() {
        let report = Report { version: "1.0".into(), page: "etcd".into(), ..Report::default() };
        assert_eq!(report.text(), "- Kubarium: 1.0\n- Page: /etcd\n");

        let report = Report { description: "A typo.".into(), session_link: Some("link".into()), ..report };
        assert_eq!(report.text(), "A typo.\n\n- Kubarium: 1.0\n- Page: /etcd\n- Cluster: link\n");
    }

    #[test]
    fn a_long_report_is_left_out_of_the_address_rather_than_cut() {
        assert_eq!(issue_address("https://host/a/", "b"), ("https://host/a/issues/new?body=b".into(), true));
        assert_eq!(issue_address("https://host/a", &"b".repeat(9_000)), ("https://host/a/issues/new".into(), false));
    }
}
