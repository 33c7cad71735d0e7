//! `md5sum`, `sha1sum`, `sha256sum` and similar.

use md5::Md5;
use sha1::Sha1;
use sha2::{Digest, Sha224, Sha256, Sha384, Sha512};

use super::Body;
use super::input::{WHOLE_LIMIT, open, or_stdin};
use crate::options::{Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

/// Runs the tool for the algorithm `D`.
fn run<D: Digest>(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(check(process, |data| hex(&D::digest(data))))
}

pub const MD5: Body = run::<Md5>;
pub const SHA1: Body = run::<Sha1>;
pub const SHA224: Body = run::<Sha224>;
pub const SHA256: Body = run::<Sha256>;
pub const SHA384: Body = run::<Sha384>;
pub const SHA512: Body = run::<Sha512>;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|b| format!("{b:02x}")).collect()
}

async fn check(process: Process, digest: fn(&[u8]) -> String) -> i32 {
    const OPTIONS: Spec =
        Spec::new("-c --check, -t --ignore-missing, --quiet, --status").inert("-b --binary").unsupported("-w");
    let tool = name(&process).to_owned();
    let options = read_options!(process, OPTIONS, 1);
    let mut code = 0;
    for operand in or_stdin(&options.operands) {
        let Some(reader) = open(&process, &operand) else {
            code = 1;
            continue;
        };
        let data = match reader.read_to_end(WHOLE_LIMIT).await {
            Ok(data) => data,
            Err(error) => {
                process.eprint(format!("{}: {operand}: {error}\n", name(&process)));
                code = 1;
                continue;
            }
        };
        if !options.has('c') {
            process.print(format!("{}  {operand}\n", digest(&data))).await;
            continue;
        }
        let (mut found, mut failed) = (false, 0);
        let length = digest(b"").len();
        for line in String::from_utf8_lossy(&data).lines() {
            let parts = line.split_once([' ', '\t']).filter(|(wanted, _)| wanted.len() == length);
            let Some((wanted, file)) = parts else { continue };
            let file = file.trim_start_matches([' ', '*']);
            found = true;
            let data = match process.fs().read(&process.path(file)) {
                Ok(data) => data,
                Err(_) if options.has('t') => continue,
                Err(error) => {
                    process
                        .eprint(format!("{tool}: {file}: {error}\n{tool}: WARNING: 1 listed file could not be read\n"));
                    process.print(format!("{file}: FAILED open or read\n")).await;
                    code = 1;
                    continue;
                }
            };
            let fine = digest(&data) == wanted.to_lowercase();
            failed += usize::from(!fine);
            if !options.has("--status") && (!fine || !options.has("--quiet")) {
                process.print(format!("{file}: {}\n", if fine { "OK" } else { "FAILED" })).await;
            }
        }
        if !found {
            let shown = if operand == "-" { "'standard input'" } else { &operand };
            process.eprint(format!("{tool}: {shown}: no properly formatted checksum lines found\n"));
            code = 1;
        }
        if failed > 0 {
            let checksums = if failed == 1 { "checksum" } else { "checksums" };
            process.eprint(format!("{}: WARNING: {failed} computed {checksums} did NOT match\n", name(&process)));
            code = 1;
        }
    }
    code
}
