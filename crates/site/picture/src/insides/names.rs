//! Writes the pods of a Deployment as the diagram does: `web…6m8dl`, without the hash of their template.
//!
//! Their names also occur in the messages of components, so they are found by their form.

use super::{Node, Picture};

/// The characters of generated names. Without vowels, they form no words.
const GENERATED: &str = "bcdfghjklmnpqrstvwxz2456789";

pub fn shorten(picture: &mut Picture) {
    for sentence in picture.lead_in.iter_mut().chain([&mut picture.sentence]).chain(&mut picture.undone) {
        *sentence = without_hashes(sentence);
    }
    shorten_texts(&mut picture.body);
}

fn shorten_texts(node: &mut Node) {
    // By itself, the last segment of a key looks like a name.
    if node.is_segmented() && short_name(&node.words()).is_none() {
        return;
    }

    let short = without_hashes(&node.text);
    if short != node.text {
        node.text = short;
        node.attributes.push(("data-shortened", String::new()));
    }
    node.kids.iter_mut().for_each(shorten_texts);
}

/// A text with the short names of its pods.
pub fn without_hashes(text: &str) -> String {
    text.split_inclusive(' ').map(|word| short_name(word).unwrap_or_else(|| word.to_owned())).collect()
}

/// A key or a path stays whole, because you may type it. A name can have its namespace in front.
fn short_name(word: &str) -> Option<String> {
    let (rest, ending) = word.rsplit_once('-')?;
    let (owner, hash) = rest.rsplit_once('-')?;
    let suffix = ending.trim_end_matches([' ', '.', ',', ':']);

    let is_generated = hash.chars().chain(suffix.chars()).all(|letter| GENERATED.contains(letter));
    let is_pod = is_generated && (6..=10).contains(&hash.len()) && suffix.len() == 5 && owner.matches('/').count() <= 1;
    is_pod.then(|| format!("{owner}…{ending}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_of_a_pod_loses_its_hash() {
        assert_eq!(without_hashes("For my-web-85d558b9c4-6m8dl, it waits."), "For my-web…6m8dl, it waits.");
        for kept in ["web-85d558b9c4", "kube-proxy-6m8dl", "my-second-nginx", "/registry/pods/a/web-85d558b9c4-6m8dl"] {
            assert_eq!(without_hashes(kept), kept);
        }
    }

    #[test]
    fn a_key_stays_whole_although_its_line_can_break() {
        let shown = |path: &str| {
            let mut node: Node = crate::element::el("span", "").path(path);
            shorten_texts(&mut node);
            node.words()
        };

        let key = "/registry/pods/default/web-85d558b9c4-6m8dl";
        assert_eq!(shown(key), key);
        assert_eq!(
            shown("a-namespace-with-a-long-name/web-85d558b9c4-6m8dl"),
            "a-namespace-with-a-long-name/web…6m8dl"
        );
    }
}
