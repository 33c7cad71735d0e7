//! `kubectl set image`.

use super::{COMMON, all, pod_template, send};
use crate::change::{chosen, split_pairs};
use crate::cli::Cli;
use crate::cmdline::Command;
use crate::failure::Failure;
use crate::generate::{DRY_RUN, FILES, PRINT, RECORD};

pub static IMAGE: Command = Command::leaf(
    "image",
    "(-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N",
    "Update the images of a pod template",
    &[&COMMON, &super::BY_LABEL, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { image(&cli).await }),
)
.examples(&[("Use another version", "kubectl set image deployment/web nginx=nginx:1.29")]);

async fn image(cli: &Cli) -> Result<(), Failure> {
    let (names, pairs) = split_pairs(cli.args(), "image")?;
    let (infos, mut failures) = (all(chosen(cli, &names).await?)?, Vec::new());
    if pairs.is_empty() {
        return Err(Failure::plain("at least one image update is required"));
    }
    let mut changed = Vec::new();
    for info in infos {
        let mut object = info.object.clone();
        let Some(spec) = pod_template(&info, &mut object, &mut failures) else { continue };
        let before = failures.len();
        for pair in &pairs {
            let (name, image) = pair.split_once('=').unwrap_or((pair, ""));
            let mut found = false;
            for list in ["initContainers", "containers"] {
                for container in spec[list].as_array_mut().into_iter().flatten() {
                    if name == "*" || container["name"] == name {
                        container["image"] = image.into();
                        found = true;
                    }
                }
                if spec[list].is_null()
                    && let Some(fields) = spec.as_object_mut()
                {
                    fields.remove(list);
                }
            }
            if !found {
                failures.push(Failure::plain(format!("unable to find container named {}", go_compat::quote(name))));
            }
        }
        if failures.len() == before {
            changed.push((info, object));
        }
    }
    send(cli, changed, "image updated", "failed to patch image update to pod template: ", failures).await
}
