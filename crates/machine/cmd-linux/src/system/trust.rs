//! `update-ca-certificates`: adds your own CAs to those that `curl` and `openssl` trust.

use program::tls::BUNDLE;
use shell::options::Spec;
use shell::{Process, read_options};

use super::{text, write};

const OWN: &str = "/usr/local/share/ca-certificates";

pub fn run(process: &Process) -> i32 {
    read_options!(process, Spec::new("").inert("-f --fresh, -v --verbose"), 1);
    let files = process.fs().list(OWN).unwrap_or_default();
    let own = files.iter().filter(|(name, _)| name.ends_with(".crt"));
    let new: String = own.map(|(name, _)| text(process, &format!("{OWN}/{name}"))).collect();
    let [old, all] = [&text(process, BUNDLE), &new].map(|pem| machine_api::Certificate::read_all(pem.as_bytes()));
    let (added, removed) =
        (all.iter().filter(|one| !old.contains(one)).count(), old.iter().filter(|one| !all.contains(one)).count());
    if !write(process, BUNDLE, &new) {
        return 1;
    }
    process.stdout.put(format!(
        "Updating certificates in /etc/ssl/certs...\n{added} added, {removed} removed; done.\n\
         Running hooks in /etc/ca-certificates/update.d...\ndone.\n"
    ));
    0
}
