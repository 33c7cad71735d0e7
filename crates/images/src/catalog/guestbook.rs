//! The frontend of the documentation's guestbook example.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless};
use net::{HttpRequest, HttpResponse};

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

const PAGE: &str = "<html ng-app=\"redis\">\n  <head>\n    <title>Guestbook</title>\n  </head>\n  <body>\n    <h2>Guestbook</h2>\n  </body>\n</html>\n";

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    if request.target.starts_with("/guestbook.php") {
        let text = "Kubarium cannot run PHP, so the guestbook only shows its page and keeps no entries; use redis-cli in a pod of Redis.";
        context.os.notice(text.to_owned());
    }
    HttpResponse::new(200, "text/html", PAGE).into()
}
