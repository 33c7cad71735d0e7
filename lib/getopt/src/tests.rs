use crate::{Options, Spec, Style};

const SPEC: Spec =
    Spec::new("-a --all, -n --lines N, -r -R --recursive, -L [CHAIN]").inert("-q").unsupported("--colour WHEN");

fn parse(spec: Spec, line: &str) -> Result<Options, String> {
    spec.parse(&line.split(' ').map(str::to_owned).collect::<Vec<_>>()).map_err(|error| error.to_string())
}

#[test]
fn any_name_finds_an_option() {
    let options = parse(SPEC, "-aRn5 x --lines=7 --li 8 - -- -z").unwrap();
    assert!(options.has("--all") && options.has('r') && !options.has('q'));
    assert_eq!(options.values('n').collect::<Vec<_>>(), ["5", "7", "8"]);
    assert_eq!((options.number("--lines"), options.last_of("ar")), (Some(8), Some('r')));
    assert_eq!(options.operands, ["x", "-", "-z"]);
}

#[test]
fn options_can_end_at_the_first_operand() {
    assert_eq!(parse(SPEC.until_operand(), "-a sh -n").unwrap().operands, ["sh", "-n"]);
}

#[test]
fn an_optional_value_is_no_option() {
    let values = |line| parse(SPEC, line).unwrap().value('L').map(str::to_owned);
    assert_eq!(["-L INPUT", "-L -a", "-aL", "-L -1"].map(values), ["INPUT", "", "", "-1"].map(|v| Some(v.into())));
}

#[test]
fn unsupported_options_are_accepted_and_listed() {
    let options = parse(SPEC, "-q --colour never x").unwrap();
    assert_eq!(options.unsupported().map(|option| option.text).collect::<Vec<_>>(), ["--colour WHEN"]);
    assert_eq!(options.operands, ["x"]);
}

#[test]
fn each_style_has_the_messages_of_its_library() {
    let errors = |style| ["--no=1", "-z", "--lines", "-n"].map(|line| parse(SPEC.style(style), line).unwrap_err());
    let gnu = [
        "unrecognized option '--no=1'",
        "invalid option -- 'z'",
        "option '--lines' requires an argument",
        "option requires an argument -- 'n'",
    ];
    assert_eq!(errors(Style::Gnu), gnu);
    assert_eq!(errors(Style::Pflag)[..2], ["unknown flag: --no", "unknown shorthand flag: 'z' in -z"]);
    assert_eq!(errors(Style::OneDash)[1..3], ["flag provided but not defined: -z", "flag needs an argument: -lines"]);
}

#[test]
fn go_has_no_abbreviations_but_equals_signs() {
    let options = parse(SPEC.style(Style::Pflag), "-n=3 -a --all=false").unwrap();
    assert_eq!((options.number('n'), options.has('a')), (Some(3), false));
    assert!(parse(SPEC.style(Style::Pflag), "--li 3").is_err());
    let options = parse(SPEC.style(Style::OneDash), "-lines 3 -ar").unwrap();
    assert!(options.number('n') == Some(3) && options.has('a') && options.has('r'));
}

#[test]
fn a_lenient_parse_goes_on_after_an_unknown_option() {
    let (options, skipped) = SPEC.parse_leniently(&["-za", "--no", "x", "-n"].map(str::to_owned));
    assert!(options.has('a') && options.operands == ["x"]);
    assert_eq!(skipped.iter().map(|error| &*error.option).collect::<Vec<_>>(), ["-z", "--no", "-n"]);
}
