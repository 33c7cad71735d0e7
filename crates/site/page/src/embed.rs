//! Checks what the page around an embedded one asks for.

use protocol::{Nodes, Setup};

/// The world with this name in an address, with the number of workers if it has nodes.
pub fn setup_of(name: &str, workers: Option<&str>) -> Result<Setup, String> {
    // An invalid number is replaced with one that sessions reject.
    let nodes =
        |nodes: Nodes| Nodes { workers: workers.map_or(nodes.workers, |text| text.parse().unwrap_or(0)), ..nodes };
    Ok(match name {
        "etcd" => Setup::Etcd { members: 3 },
        "etcd-1" => Setup::Etcd { members: 1 },
        "etcd-5" => Setup::Etcd { members: 5 },
        "machine" => Setup::Bare,
        "control-plane" => Setup::ControlPlane,
        "kubernetes" => Setup::Kubernetes(nodes(Nodes::FEW)),
        "at-work" => Setup::AtWork(nodes(Nodes::FEW)),
        "ha" => Setup::Kubernetes(nodes(Nodes::HIGHLY_AVAILABLE)),
        "nodes" => Setup::BareNodes(nodes(Nodes::FEW)),
        "ha-nodes" => Setup::BareNodes(nodes(Nodes::HIGHLY_AVAILABLE)),
        _ => return Err(format!("there is no world “{name}”")),
    })
}

/// The path of a file in the home directory.
pub fn in_home(name: &str) -> Result<String, &'static str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    if !name.chars().all(is_plain) || name.trim_matches('.').is_empty() {
        return Err("The name of a file can only have letters, digits, dots, hyphens and underscores.");
    }
    Ok(format!("~/{name}"))
}

#[cfg(test)]
mod tests {
    use super::{in_home, setup_of};
    use protocol::{Nodes, Setup};

    #[test]
    fn an_address_selects_the_world_and_its_workers() {
        let kubernetes = |workers| Ok(Setup::Kubernetes(Nodes::new(1, workers)));
        for (name, workers, expected) in [
            ("etcd", None, Ok(Setup::Etcd { members: 3 })),
            ("kubernetes", None, kubernetes(2)),
            ("at-work", None, Ok(Setup::AtWork(Nodes::FEW))),
            ("kubernetes", Some("5"), kubernetes(5)),
            ("kubernetes", Some("many"), kubernetes(0)),
            ("Kubernetes", None, Err("there is no world “Kubernetes”".to_owned())),
        ] {
            assert_eq!(setup_of(name, workers), expected, "{name} {workers:?}");
        }
    }

    #[test]
    fn a_file_stays_in_the_home_directory() {
        assert_eq!(in_home("a.yaml").unwrap(), "~/a.yaml");
        for name in ["", "..", "../a", "a b", "a;ls", "$(ls)"] {
            assert!(in_home(name).is_err(), "{name}");
        }
    }
}
