use super::table::{GATES, NOT_SIMULATED};
use super::*;
use crate::{Config, Release};

/// Starts a release with a command line, which can begin with variables. Every file has this content.
fn start(version: &str, line: &str, file: &str) -> Result<Settings, Refusal> {
    let (variables, words): (Vec<&str>, Vec<&str>) =
        line.split_whitespace().partition(|word| word.starts_with("ETCD_"));
    let pairs = variables.iter().filter_map(|variable| variable.split_once('='));
    let variables: Vec<_> = pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    let words: Vec<String> = words.into_iter().map(str::to_owned).collect();
    Settings::read(&Release::new(version), &words, &variables, &|_| Ok(file.into()))
}

fn config(version: &str, line: &str, file: &str) -> Config {
    start(version, line, file).expect("valid").config(Vec::new(), Config::default())
}

#[track_caller]
fn assert_usage(version: &str, line: &str, message: &str) {
    assert_eq!(start(version, line, "").err(), Some(Refusal::Usage(message.into())), "{line}");
}

#[test]
fn flags_have_one_or_two_dashes_and_an_optional_equals_sign() {
    let config = config("3.5.30", "-name a --data-dir=/d --force-new-cluster --pre-vote=false -v", "");
    assert_eq!((config.name.as_str(), config.data_dir.as_str()), ("a", "/d"));
    assert!(config.force_new_cluster && !config.pre_vote);
}

#[test]
fn the_defaults_are_those_of_a_member_without_flags() {
    assert_eq!(config("3.5.30", "", ""), Config { initial_cluster: Vec::new(), ..Config::default() });
}

#[test]
fn invalid_flags_are_rejected_with_gos_messages() {
    let refused = |line, message| assert_usage("3.5.30", line, message);
    refused("--nosuch", "flag provided but not defined: -nosuch");
    refused("--name", "flag needs an argument: -name");
    refused("---name", "bad flag syntax: ---name");
    refused("--heartbeat-interval x", r#"invalid value "x" for flag -heartbeat-interval: parse error"#);
    refused("--pre-vote=x", r#"invalid boolean value "x" for -pre-vote: parse error"#);
    refused("--initial-cluster-state old", r#"invalid value "old" for flag -initial-cluster-state: invalid value"#);
    refused(
        "--listen-client-urls foo",
        r#"invalid value "foo" for flag -listen-client-urls: URL scheme must be http, https, unix, or unixs: foo"#,
    );

    assert_eq!(start("3.5.30", "-h", "").err(), Some(Refusal::Help));
    assert_eq!(start("3.5.30", "--version", "").err(), Some(Refusal::Version));
}

#[test]
fn a_variable_sets_a_flag_unless_the_command_line_has_it() {
    assert_eq!(config("3.5.30", "ETCD_MAX_TXN_OPS=3 ETCD_NOSUCH=1", "").max_txn_ops, 3);
    assert_eq!(start("3.5.30", "ETCD_NAME=a --name=b", "").err(), Some(Refusal::Shadowed("ETCD_NAME".into())));
}

#[test]
fn a_configuration_file_replaces_flags_and_variables() {
    let file = "# a comment\nname: infra0\nlog-outputs: [stderr]\nclient-transport-security:\n  cert-file: a.crt\n\
        peer-transport-security:\n  cert-file: 'b.crt'\n";
    let settings = start("3.5.30", "ETCD_NAME=a --max-txn-ops=3 --config-file=f", file).expect("valid");
    let values =
        ["name", "max-txn-ops", "log-outputs", "cert-file", "peer-cert-file"].map(|it| settings.values.text(it));
    assert_eq!(values, ["infra0", "128", "stderr", "a.crt", "b.crt"]);

    let error = "unexpected error setting up listen-peer-urls: URL scheme must be http, https, unix, or unixs: foo";
    assert_eq!(start("3.5.30", "--config-file=f", "listen-peer-urls: foo").err(), Some(Refusal::Urls(error.into())));
}

#[test]
fn each_release_has_its_own_flags_and_defaults() {
    assert!(config("3.3.27", "", "").enable_v2);
    assert_eq!(config("3.6.11", "", "").snapshot_count, 10_000);
    assert!(config("3.7.1", "--feature-gates=InitialCorruptCheck=true", "").initial_corrupt_check);
    for line in ["--corrupt-check-time=5s", "--experimental-corrupt-check-time=5s"] {
        assert_eq!(config("3.6.11", line, "").corrupt_check_time, 5_000_000);
    }

    let lacks = |version, name| {
        assert_usage(version, &format!("--{name}=1"), &format!("flag provided but not defined: -{name}"))
    };
    lacks("3.5.30", "corrupt-check-time");
    lacks("3.6.11", "enable-v2");
    lacks("3.6.11", "initial-corrupt-check");
    lacks("3.7.1", "experimental-corrupt-check-time");
}

#[test]
fn only_a_changed_flag_without_an_effect_gives_a_notice() {
    let notice = |line| start("3.5.30", line, "").expect("valid").values.notice(&|_| false);
    assert_eq!(notice("--auth-token=simple --max-txn-ops=3"), None);
    assert!(notice("--auth-token=jwt").is_some_and(|text| text.contains("--auth-token")));
}

#[test]
fn the_lists_only_name_flags() {
    for name in NOT_SIMULATED.split(' ').chain(GATES.map(|(_, flag)| flag)) {
        assert_eq!(Flag::find(name).map(|flag| flag.name), Some(name));
    }
}

#[test]
fn a_change_keeps_the_other_settings_and_skips_what_etcd_refuses() {
    let mut config = Config { snapshot_count: 7, ..Config::default() };
    let flags = [("max-txn-ops", "3"), ("initial-corrupt-check", "true"), ("heartbeat-interval", "0"), ("nosuch", "1")];
    change(&mut config, &flags.map(|(name, value)| (name.to_owned(), value.to_owned())));

    let expected = Config { snapshot_count: 7, max_txn_ops: 3, initial_corrupt_check: true, ..Config::default() };
    assert_eq!(config, expected);
}
