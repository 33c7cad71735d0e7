use super::{Flag, Flags, Found, Kind, Lookup, Version, find};

type Command = super::Command<()>;

static GLOBAL: [Flag; 3] = [
    Flag::text("server", "").short('s').default("localhost"),
    Flag::switch("verbose", "").short('v'),
    Flag::new("timeout", Kind::Duration, "90s", ""),
];
static ADD_FLAGS: [Flag; 7] = [
    Flag::list("tags", "").default("a,b"),
    Flag::array("note", ""),
    Flag::pairs("env", ""),
    Flag::int("depth", "1", "").short('d'),
    Flag::text("dry-run", "").bare("client"),
    Flag::switch("track", "").deprecated("it has no effect"),
    Flag::switch("try", "").since(2, 1),
];
static ADD: Command = Command::leaf("add", "", "", &[&ADD_FLAGS], ()).required(&["note", "depth"]);
static REMOTE: Command = Command::group("remote", "", "", &[&ADD]).aliases(&["r"]);
static RESET: Command = Command::leaf("reset", "", "", &[&[Flag::switch("server", "")]], ()).suggest_for(&["undo"]);
static REBASE: Command = Command::leaf("rebase", "", "", &[], ()).until(2, 0);
static ROOT: Command = Command::group("vcs", "", "", &[&REMOTE, &RESET, &REBASE]).persistent(&GLOBAL);

fn words(line: &str) -> Vec<String> {
    line.split_whitespace().map(str::to_owned).collect()
}

fn found(line: &str) -> Found<()> {
    find(&ROOT, &words(line))
}

#[track_caller]
fn add(line: &str) -> Flags {
    found(&format!("remote add {line}")).flags().expect("the flags are valid")
}

#[test]
fn commands_are_found_between_flags() {
    for line in ["remote add x", "-s reset r -v add x", "-vsreset remote --depth 2 add x", "-h remote add -- x"] {
        let found = found(line);
        assert_eq!(found.path(), "vcs remote add", "{line}");
        assert_eq!(found.flags().map(|flags| flags.args), Ok(words("x")), "{line}");
    }
    assert_eq!(found("-- remote").path(), "vcs");
    assert_eq!(found("--unknown remote other").word(), Some("other"));
}

#[test]
fn a_prefix_names_a_command_if_the_version_has_only_one_match() {
    let path = |version, line| Lookup { version, prefixes: true }.find(&ROOT, &words(line)).path();
    assert_eq!(path(Version(2, 0), "rem a"), "vcs remote add");
    assert_eq!(path(Version(2, 0), "re"), "vcs");
    assert_eq!(path(Version(2, 0), "reb"), "vcs rebase");
    assert_eq!(path(Version(2, 1), "rebase"), "vcs");
    assert_eq!(found("rem").path(), "vcs");
}

#[test]
fn an_unknown_command_gets_suggestions() {
    let message = |typed| found("").unknown_command(typed);
    assert_eq!(message("RE"), "unknown command \"RE\" for \"vcs\"\n\nDid you mean this?\n\tremote\n\treset\n");
    assert_eq!(message("push"), "unknown command \"push\" for \"vcs\"");
    assert_eq!(found("").suggestions("undo"), ["reset"]);
    assert_eq!(found("").suggestions("rmeote"), ["remote"]);
}

#[test]
fn invalid_flags_get_the_messages_of_pflag() {
    let check = |line: &str, expected: &str| {
        assert_eq!(found(&format!("remote add {line}")).flags().err().as_deref(), Some(expected));
    };
    check("--nosuch=1", "unknown flag: --nosuch");
    check("-vxy", "unknown shorthand flag: 'x' in -xy");
    check("-vd", "flag needs an argument: 'd' in -d");
    check("--depth", "flag needs an argument: --depth");
    check("---a", "bad flag syntax: ---a");
    check("-d=", r#"invalid argument "=" for "-d, --depth" flag: strconv.ParseInt: parsing "=": invalid syntax"#);
    check("--timeout x", r#"invalid argument "x" for "--timeout" flag: time: invalid duration "x""#);
    assert_eq!(Flags::of(Vec::new()).parse(&words("-h")), Err("pflag: help requested".to_owned()));
    assert_eq!(add("--try").check_version(Version(2, 0)), Err("unknown flag: --try".to_owned()));
    assert_eq!(add("--try").check_version(Version(2, 1)), Ok(()));
    assert_eq!(ADD.check_required(&add("")), Err(r#"required flag(s) "depth", "note" not set"#.to_owned()));
    assert_eq!(ADD.check_required(&add("-d1 --note x")), Ok(()));
}

#[test]
fn values_have_the_type_of_their_flag() {
    let flags = add("a -d 1 -d0x10 --dry-run b --track -- -c");
    assert_eq!((flags.int("depth"), flags.text("dry-run"), flags.duration("timeout")), (16, "client", 90_000_000_000));
    assert_eq!((flags.before_dash(), &flags.args), (&words("a b")[..], &words("a b -c")));
    assert_eq!(flags.warnings(), "Flag --track has been deprecated, it has no effect\n");
    assert!(add("-vh").wants_help() && !add("--help=false").wants_help());
}

#[test]
fn lists_are_split_as_their_type_says() {
    assert_eq!(add("").list("tags"), ["a", "b"]);
    assert_eq!(add(r#"--tags=c,"d,e" --tags= --tags f"#).list("tags"), ["c", "d,e", "f"]);
    assert_eq!(add("--note a,b --note=").list("note"), ["a,b", ""]);
    assert_eq!(add(r#"--env a=1,b=2 --env c=["x",1]"#).list("env"), ["a=1", "b=2", r#"c=["x",1]"#]);
    assert!(found(r#"remote add --tags a"b"#).flags().is_err());
}

#[test]
fn an_invalid_value_leaves_the_zero_value() {
    let mut flags = add("");
    assert_eq!(flags.formatted(&GLOBAL[2]), "1m30s");
    assert!(flags.set("timeout", "soon").is_err());
    assert_eq!((flags.formatted(&GLOBAL[2]).as_str(), flags.changed("timeout")), ("0s", false));
}

#[test]
fn a_commands_flag_hides_an_inherited_one() {
    let flags = found("reset --server -v").flags().expect("the flags are valid");
    assert_eq!(flags.inherited().iter().map(|flag| flag.name).collect::<Vec<_>>(), ["timeout", "verbose"]);
    let global = flags.only(&GLOBAL);
    assert!(flags.bool("server") && !global.changed("server") && global.bool("verbose"));
}

#[test]
fn completion_offers_what_the_version_has() {
    let at = |version, line| Lookup { version, prefixes: false }.find(&ROOT, &words(line));
    let texts = |all: Vec<super::Completion>| all.into_iter().map(|one| one.text).collect::<Vec<_>>();
    assert_eq!(texts(at(Version(2, 0), "").complete_command("re")), ["remote", "reset", "rebase"]);
    assert_eq!(texts(at(Version(2, 1), "").complete_command("re")), ["remote", "reset"]);
    assert_eq!(texts(at(Version(2, 0), "remote add").complete_flag("--t")), ["--tags=", "--timeout="]);
    assert_eq!(texts(at(Version(2, 1), "remote add").complete_flag("--tr")), ["--try"]);
}
