//! WordPress, as far as it shows whether it can connect to its database.

use super::plain::BEHAVIOUR as PLAIN;
use super::web_app::{Application, run};
use crate::behaviour::Behaviour;
use net::HttpResponse;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("wordpress", |process, net| Box::pin(run(process, net, &WORDPRESS)))], ..PLAIN };

const WORDPRESS: Application = Application {
    settings: [
        ("WORDPRESS_DB_HOST", "mysql"),
        ("WORDPRESS_DB_USER", "example username"),
        ("WORDPRESS_DB_PASSWORD", "example password"),
        ("WORDPRESS_DB_NAME", "wordpress"),
    ],
    port: 80,
    answer: |path, database| {
        let page = |status, title: &str| {
            let body = format!(
                "<!DOCTYPE html>\n<html lang=\"en-US\">\n<head><title>{title}</title></head>\n<body><h1>{title}</h1></body>\n</html>\n"
            );
            HttpResponse::new(status, "text/html; charset=utf-8", body)
        };
        match (database, path) {
            (Err(_), _) => page(500, "Error establishing a database connection"),
            (Ok(()), "/wp-admin/install.php") => page(200, "WordPress &rsaquo; Installation"),
            (Ok(()), _) => {
                HttpResponse::new(302, "text/html; charset=UTF-8", "").with("Location", "/wp-admin/install.php")
            }
        }
    },
};
