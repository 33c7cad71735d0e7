//! The flags `--dry-run` and `--local` (`k8s.io/kubectl/pkg/cmd/util`).

use crate::cli::Cli;
use crate::failure::Failure;

/// The mode of a dry run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum DryRun {
    No,
    /// No changes are sent to the server.
    Client,
    Server,
    /// `--local`: changes objects from files and prints them.
    Local,
}

impl DryRun {
    /// The value of `--dry-run`.
    ///
    /// # Errors
    /// The value is invalid.
    pub fn of(cli: &Cli) -> Result<Self, Failure> {
        if let Some(known) = cli.dry.get() {
            return Ok(*known);
        }
        let dry = match (Self::parse(cli)?, cli.flags.bool("local")) {
            (Self::No, true) => Self::Local,
            (Self::Server, true) => {
                let words = "cannot specify --local and --dry-run=server - did you mean --dry-run=client?";
                return Err(Failure::plain(words));
            }
            (dry, _) => dry,
        };
        Ok(*cli.dry.get_or_init(|| dry))
    }

    fn parse(cli: &Cli) -> Result<Self, Failure> {
        match cli.flags.text("dry-run") {
            "" | "none" => Ok(Self::No),
            "client" => Ok(Self::Client),
            "server" => Ok(Self::Server),
            "unchanged" => {
                let words = "--dry-run is deprecated and can be replaced with --dry-run=client.";
                cli.eprintln(format_args!("{} helpers.go:719] {words}", cli.klog('W')));
                Ok(Self::Client)
            }
            other => match go_compat::parse_bool(other) {
                Ok(true) => Ok(Self::Client),
                Ok(false) => Ok(Self::No),
                Err(_) => {
                    let words =
                        format!("Invalid dry-run value ({other}). Must be \"none\", \"server\", or \"client\".");
                    Err(Failure::plain(words))
                }
            },
        }
    }

    /// The suffix of messages.
    pub fn note(self) -> &'static str {
        match self {
            Self::No | Self::Local => "",
            Self::Client => " (dry run)",
            Self::Server => " (server dry run)",
        }
    }

    /// Whether requests are sent to the server.
    pub fn is_sent(self) -> bool {
        matches!(self, Self::No | Self::Server)
    }
}
