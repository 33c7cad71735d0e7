//! Packs the files on the stored disks of a row, which needs no running world.

use super::Item;
use crate::store::{Browser, Store, Trouble};
use crate::words::count;

/// The result of Save files.
#[derive(Debug)]
pub struct Files {
    /// A tar archive; `None` if no cluster of the row has readable disks.
    pub archive: Option<Vec<u8>>,
    /// Sentences about what it has, and what it lacks.
    pub report: String,
}

/// Why an archive lacks work of a cluster.
enum Gap {
    NotStored,
    Damaged,
    Outdated,
}

impl Gap {
    fn words(&self) -> &'static str {
        match self {
            Self::NotStored => {
                "No files are stored for this cluster yet. They are stored while it is open, up to 48 MB."
            }
            Self::Damaged => "Its stored files are damaged.",
            Self::Outdated => "The work of the latest commands may be missing. Open the cluster to store it.",
        }
    }
}

impl Files {
    /// If the row has several clusters, each gets a folder.
    ///
    /// # Errors
    /// If the browser's database cannot be read.
    pub async fn of(item: &Item, store: &Store<impl Browser>) -> Result<Self, Trouble> {
        let has_several = item.clusters.len() > 1;
        let mut entries = Vec::new();
        let mut sentences = Vec::new();
        let mut packed = 0;

        for cluster in &item.clusters {
            let (files, gap) = read(&cluster.entry.id, store).await?;
            match gap {
                Some(gap) if has_several => sentences.push(format!("{}: {}", cluster.folder(), gap.words())),
                Some(gap) => sentences.push(gap.words().to_owned()),
                None => {}
            }

            let Some(files) = files else { continue };
            packed += 1;
            for mut file in files {
                if has_several {
                    file.name = format!("{}/{}", cluster.folder(), file.name);
                }
                entries.push(file);
            }
        }

        if packed == 0 {
            return Ok(Self { archive: None, report: sentences.join(" ") });
        }
        sentences.insert(0, format!("The archive has the files of {}.", count(packed, "cluster")));
        Ok(Self { archive: Some(tar::pack(&entries)), report: sentences.join(" ") })
    }
}

async fn read(id: &str, store: &Store<impl Browser>) -> Result<(Option<Vec<tar::Entry>>, Option<Gap>), Trouble> {
    let disks = match store.disks(id).await {
        Ok(Some(disks)) => disks,
        Ok(None) => return Ok((None, Some(Gap::NotStored))),
        Err(Trouble::Damaged) => return Ok((None, Some(Gap::Damaged))),
        Err(trouble) => return Err(trouble),
    };
    let Some(files) = disks.tar_entries() else { return Ok((None, Some(Gap::Damaged))) };

    let course = store.session(id).await.ok().flatten().and_then(|draft| draft.course.ok());
    let is_complete = course.is_some_and(|course| disks.header.is_complete(&course));
    Ok((Some(files), if is_complete { None } else { Some(Gap::Outdated) }))
}
