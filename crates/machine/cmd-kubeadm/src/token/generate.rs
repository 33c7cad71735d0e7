//! `kubeadm token generate`.

use super::secret::generate;
use crate::options;
use kube_client::cmdline::Command;

pub static GENERATE: Command = Command::leaf(
    "generate",
    "[flags]",
    "Generate and print a bootstrap token, but do not create it on the server",
    &[&super::UNREAD_DRY_RUN, &options::UNREAD_KUBECONFIG],
    |cli| {
        Box::pin(async move {
            cli.println(generate(&cli.process));
            Ok(())
        })
    },
);
