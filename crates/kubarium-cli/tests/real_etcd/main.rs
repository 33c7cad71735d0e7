//! The same requests must give the same answers with Debian's real etcd and with the simulated one. These tests need
//! the packages `etcd-server` and `etcd-client`, so they only run by name: `cargo xtask test real-etcd`.

#![forbid(unsafe_code)]

mod arms;
mod mask;
mod random;

use arms::{Arm, Ours, Real};

/// The scripts: `== NAME`, with `, 3 members` for a cluster of three, followed by the lines to type.
const SCRIPTS: &str = include_str!("scripts.txt");

/// The installed release.
fn release() -> String {
    arms::release().expect("etcd and etcdctl on PATH (`apt-get install etcd-server etcd-client`)")
}

/// Runs the lines of a script on both clusters, and returns the differences in readable form.
fn differences(lines: &[&str], real: &mut dyn Arm, ours: &mut dyn Arm) -> Vec<String> {
    let (mut their_ids, mut my_ids) = (mask::Ids::default(), mask::Ids::default());
    let mut found = Vec::new();
    for line in lines {
        let theirs = mask::answer(&real.line(line), &mut their_ids);
        let mine = mask::answer(&ours.line(line), &mut my_ids);
        if theirs != mine {
            found.push(format!("$ {line}\n--- real\n{theirs}--- ours\n{mine}"));
        }
    }
    found
}

#[test]
fn scripts_print_the_same_as_with_a_real_etcd() {
    let release = release();
    let mut found = Vec::new();
    for script in SCRIPTS.split("== ").skip(1) {
        let mut lines = script.lines();
        let title = lines.next().unwrap_or_default();
        let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
        let members = if title.ends_with(", 3 members") { 3 } else { 1 };
        let different = differences(&lines, &mut Real::new(members), &mut Ours::new(members, &release));
        found.extend(different.into_iter().map(|words| format!("== {title}\n{words}")));
    }
    assert!(found.is_empty(), "{} answers differ\n{}", found.len(), found.join("\n"));
}

/// `KUBARIUM_PARITY_REQUESTS` sets the number of requests.
#[test]
fn random_requests_get_the_same_responses_as_from_a_real_etcd() {
    let release = release();
    let seed = sample::seed();
    let count = std::env::var("KUBARIUM_PARITY_REQUESTS").map_or(400, |text| text.parse().expect("it is a number"));
    let (mut real, mut ours) = (Real::new(1), Ours::new(1, &release));
    let mut requests = random::Requests::new(seed);
    for at in 0..count {
        let (path, body) = requests.next();
        let [theirs, mine] = [real.post(path, &body), ours.post(path, &body)].map(|answer| mask::json(answer, path));
        assert_eq!(theirs, mine, "request {at} of seed {seed}: real (left) and ours (right) to {path} {body}");
        requests.saw(&theirs);
    }
    println!("{count} requests of seed {seed} got the same answers, up to revision {}", requests.revision());
}
