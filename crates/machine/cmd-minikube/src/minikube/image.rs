//! `minikube image`: the images of all nodes.

use super::{Done, GUEST_ERROR, Minikube, USAGE};
use crate::cluster::{image_id, load_image, output};

impl Minikube<'_> {
    pub(super) async fn load_images(&self, images: &[&str]) -> Done {
        let nodes = self.running().await?;
        let failed = |why: String| self.exit("GUEST_IMAGE_LOAD", GUEST_ERROR, &format!("Failed to load image: {why}"));
        for image in images {
            if self.process.fs().exists(&self.process.path(image)) && image.contains(".tar") {
                self.process
                    .notice("Kubarium's minikube loads no archives: run docker load first, and give the image's name.");
            }
            if image_id(self.process, image).await.is_none() {
                output(self.process, &["podman", "pull", image]).await.map_err(failed)?;
            }
            for node in &nodes {
                load_image(self.process, image, &node.name).await.map_err(failed)?;
            }
        }
        Ok(())
    }

    pub(super) async fn build_image(&self, folder: &str) -> Done {
        let tag =
            self.options.value("--tag").ok_or_else(|| self.exit("MK_USAGE", USAGE, "Name the image with --tag."))?;
        let mut words = vec!["podman", "build", "--tag", tag, folder];
        words.extend(self.options.value("--file").into_iter().flat_map(|file| ["--file", file]));
        self.pass(&words).await?;
        self.load_images(&[tag]).await
    }

    pub(super) async fn list_images(&self) -> Done {
        let mut all = Vec::new();
        for node in self.running().await? {
            let listed = output(self.process, &["ssh", &node.name, "ctr -n k8s.io images ls -q"]).await;
            let listed = listed.map_err(|why| self.exit("GUEST_IMAGE_LIST", GUEST_ERROR, &why))?;
            all.extend(listed.lines().map(str::to_owned));
        }
        all.sort();
        all.dedup();
        all.iter().rev().for_each(|image| self.print(format!("{image}\n")));
        Ok(())
    }
}
