//! Errors of commands and their messages (`k8s.io/kubectl/pkg/cmd/util/helpers.go`).

use json::Value;

/// An error.
#[derive(Clone, Debug, PartialEq)]
pub enum Failure {
    /// Printed after `error: `.
    Plain(String),
    /// Printed after `error: `, with a hint where to find help. The second text is the command's path with the help
    /// flag.
    Usage(String, String),
    /// Printed unchanged.
    Words(String),
    /// An error from the server: its `Status` object.
    Status(Value),
    /// There was no response: the method, the URL, and the reason in Go's words.
    Url { method: String, url: String, reason: String },
    /// Several errors.
    Many(Vec<Failure>),
    /// The messages were already printed.
    Silent(i32),
}

impl Failure {
    pub fn plain(words: impl std::fmt::Display) -> Self {
        Self::Plain(words.to_string())
    }

    /// Combines several errors; `Ok` if there are none.
    pub fn all(mut failures: Vec<Failure>) -> Result<(), Failure> {
        match failures.len() {
            0 => Ok(()),
            1 => Err(failures.remove(0)),
            _ => Err(Self::Many(failures)),
        }
    }

    /// Combines errors for commands that process several objects, which print even a single error without a heading.
    pub fn all_listed(failures: Vec<Failure>) -> Result<(), Failure> {
        match &failures[..] {
            [Self::Plain(_)] => Err(Self::Many(failures)),
            _ => Self::all(failures),
        }
    }

    /// The reason in the `Status`; empty for other errors.
    pub fn reason(&self) -> &str {
        match self {
            Self::Status(status) => status["reason"].text(),
            _ => "",
        }
    }

    pub fn is_not_found(&self) -> bool {
        self.reason() == "NotFound"
    }

    /// Go's `err.Error()`.
    pub fn text(&self) -> String {
        match self {
            Self::Plain(words) | Self::Words(words) | Self::Usage(words, _) => words.clone(),
            Self::Status(status) => status["message"].as_str().unwrap_or("unknown").to_owned(),
            Self::Url { method, url, reason } => {
                let verb = method[..1].to_owned() + &method[1..].to_lowercase();
                format!("{verb} {}: {reason}", go_compat::quote(url))
            }
            Self::Many(all) => format!("[{}]", all.iter().map(Self::text).collect::<Vec<_>>().join(", ")),
            Self::Silent(_) => String::new(),
        }
    }

    /// Adds the action and the source to the message. An error from the server keeps its type
    /// (`cmdutil.AddSourceToErr`).
    pub fn while_doing(self, verb: &str, source: &str) -> Self {
        match self {
            Self::Status(mut status) => {
                let message = status["message"].text();
                status["message"] = format!("error when {verb} {}: {message}", go_compat::quote(source)).into();
                Self::Status(status)
            }
            Self::Url { .. } => self,
            other => Self::Plain(format!("error when {verb} {}: {}", go_compat::quote(source), other.text())),
        }
    }

    /// Adds a prefix, including its colon, and discards the error's type (Go: `fmt.Errorf` with `%v`).
    pub fn because(self, words: impl std::fmt::Display) -> Self {
        Self::Plain(format!("{words}{}", self.text()))
    }

    /// The exit code.
    pub fn code(&self) -> i32 {
        match self {
            Self::Silent(code) => *code,
            _ => 1,
        }
    }

    /// The text for standard error, with a line break at the end unless it is empty.
    pub fn report(&self) -> String {
        let mut words = match self {
            Self::Silent(_) => return String::new(),
            Self::Usage(words, help) => {
                format!("error: {}\n{help}", words.strip_prefix("error: ").unwrap_or(words))
            }
            // In a list, an error has no heading.
            Self::Many(all) => {
                let line = |one: &Self| if let Self::Plain(words) = one { words.clone() } else { one.standard() };
                all.iter().map(line).collect::<Vec<_>>().join("\n")
            }
            Self::Status(status) if status["reason"] == "Invalid" => invalid(status),
            other => other.standard(),
        };
        if !words.is_empty() && !words.ends_with('\n') {
            words.push('\n');
        }
        words
    }

    fn standard(&self) -> String {
        match self {
            Self::Status(status) => match status["reason"].text() {
                "Unauthorized" => format!("error: You must be logged in to the server ({})", self.text()),
                "" => format!("Error from server: {}", self.text()),
                reason => format!("Error from server ({reason}): {}", self.text()),
            },
            Self::Url { url, reason, .. } if reason.contains("connection refused") => {
                let host = url.split("://").last().and_then(|rest| rest.split('/').next()).unwrap_or_default();
                format!("The connection to the server {host} was refused - did you specify the right host or port?")
            }
            Self::Url { reason, .. } => format!("Unable to connect to the server: {reason}"),
            Self::Words(words) => words.clone(),
            other => {
                let words = other.text();
                if words.starts_with("error: ") { words } else { format!("error: {words}") }
            }
        }
    }
}

fn invalid(status: &Value) -> String {
    let details = &status["details"];
    let message = status["message"].text();
    let mut causes: Vec<String> = Vec::new();
    for cause in details["causes"].items() {
        let field = cause["field"].text();
        let line = format!("{field}: {}", cause["message"].text());
        if !causes.contains(&line) {
            causes.push(line);
        }
    }
    let (kind, name) = (details["kind"].text(), details["name"].text());
    let subject = match (kind, name) {
        ("", "") if !message.is_empty() && causes.is_empty() => format!("The request is invalid: {message}"),
        ("", "") => "The request is invalid".to_owned(),
        _ => format!("The {kind} {} is invalid", go_compat::quote(name)),
    };
    match &causes[..] {
        [] => subject,
        [only] if only.ends_with('\n') => format!("{subject}: {only}\n"),
        [only] => format!("{subject}: {only}"),
        all => all.iter().fold(format!("{subject}: \n"), |text, cause| text + &format!("* {cause}\n")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(failure: Failure, expected: &str) {
        assert_eq!(failure.report(), expected);
    }

    #[test]
    fn errors_of_the_server_are_printed_as_in_kubectl() {
        let status = json!({"reason": "NotFound", "message": "pods \"x\" not found"});
        check(Failure::Status(status.clone()), "Error from server (NotFound): pods \"x\" not found\n");
        let wrapped = Failure::Status(status.clone()).while_doing("creating", "STDIN");
        check(wrapped, "Error from server (NotFound): error when creating \"STDIN\": pods \"x\" not found\n");
        let forgotten = Failure::Status(status).because("failed to create token: ");
        check(forgotten, "error: failed to create token: pods \"x\" not found\n");
        let unauthorized = json!({"reason": "Unauthorized", "message": "Unauthorized"});
        check(Failure::Status(unauthorized), "error: You must be logged in to the server (Unauthorized)\n");
    }

    #[test]
    fn invalid_fields_are_listed_separately() {
        let cause = |field: &str| json!({"field": field, "message": "Required value"});
        let status = |causes: Vec<Value>| json!({"reason": "Invalid", "message": "m", "details": {"kind": "Secret", "name": "t", "causes": causes}});
        check(Failure::Status(status(vec![cause("a")])), "The Secret \"t\" is invalid: a: Required value\n");
        check(
            Failure::Status(status(vec![cause("a"), cause("b")])),
            "The Secret \"t\" is invalid: \n* a: Required value\n* b: Required value\n",
        );
    }

    #[test]
    fn connection_errors_are_printed_as_in_kubectl() {
        let failure = |reason: &str| Failure::Url {
            method: "GET".into(),
            url: "https://127.0.0.1:1/api".into(),
            reason: reason.into(),
        };
        check(
            failure("dial tcp 127.0.0.1:1: connect: connection refused"),
            "The connection to the server 127.0.0.1:1 was refused - did you specify the right host or port?\n",
        );
        check(failure("EOF"), "Unable to connect to the server: EOF\n");
    }
}
