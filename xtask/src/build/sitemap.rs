//! What search engines read: `robots.txt`, and if the site's address is known, the sitemap and canonical addresses.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Result;
use lesson::html::escape;

use crate::build::postbuild::{read, write};

/// Collects the pages of a site.
pub struct Sitemap {
    /// The absolute address of the site, with a slash at its end.
    site: Option<String>,
    /// Escaped for HTML and XML.
    addresses: BTreeSet<String>,
}

impl Sitemap {
    pub fn new(site: Option<String>) -> Self {
        Self { site, addresses: BTreeSet::new() }
    }

    /// Lists the page in a file such as `notes/pods.html`, and returns it with its canonical address.
    pub fn add(&mut self, file: &str, page: String) -> String {
        let Some(site) = &self.site else { return page };
        let path = match file.trim_end_matches(".html") {
            "index" => "",
            "review" => lesson::site::TODAY.path,
            path => path,
        };

        let address = escape(&format!("{site}{path}"));
        let link = format!("<link rel=\"canonical\" href=\"{address}\"></head>");
        self.addresses.insert(address);
        page.replacen("</head>", &link, 1)
    }

    /// Writes its files to the site's folder. The sitemap has the format of <https://www.sitemaps.org/protocol.html>.
    pub fn write(&self, out: &Path) -> Result<()> {
        let mut robots = String::from("User-agent: *\nAllow: /\n");

        if let Some(site) = &self.site {
            let urls: String = self.addresses.iter().map(|address| entry(address)).collect();
            let sitemap = format!(
                "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<urlset \
                 xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n{urls}</urlset>\n"
            );
            write(&out.join("sitemap.xml"), &sitemap)?;
            robots.extend(["Sitemap: ", site, "sitemap.xml\n"]);
        }
        write(&out.join("robots.txt"), &robots)
    }
}

fn entry(address: &str) -> String {
    format!("<url><loc>{address}</loc></url>\n")
}

/// Adds paths to the sitemap in `out`, for a site with this absolute address.
pub fn extend(out: &Path, site: &str, paths: &[String]) -> Result<()> {
    let file = out.join("sitemap.xml");
    let urls: String = paths.iter().map(|path| entry(&escape(&format!("{site}{path}")))).collect();
    write(&file, &read(&file)?.replacen("</urlset>", &(urls + "</urlset>"), 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_with_two_files_has_one_address() {
        let out = tempfile::tempdir().unwrap();
        let mut sitemap = Sitemap::new(Some("https://example.org/x/".into()));
        for (file, path) in [("index.html", ""), ("today.html", "today"), ("review.html", "today")] {
            let expected = format!("<link rel=\"canonical\" href=\"https://example.org/x/{path}\"></head>");
            assert_eq!(sitemap.add(file, "</head>".into()), expected);
        }

        sitemap.write(out.path()).unwrap();
        assert_eq!(read(&out.path().join("sitemap.xml")).unwrap().matches("<loc>").count(), 2);
        assert!(read(&out.path().join("robots.txt")).unwrap().ends_with("https://example.org/x/sitemap.xml\n"));
    }

    #[test]
    fn no_address_is_invented() {
        let out = tempfile::tempdir().unwrap();
        let mut sitemap = Sitemap::new(None);
        assert_eq!(sitemap.add("index.html", "</head>".into()), "</head>");

        sitemap.write(out.path()).unwrap();
        assert!(!out.path().join("sitemap.xml").exists());
    }
}
