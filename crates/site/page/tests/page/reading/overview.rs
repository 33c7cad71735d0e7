//! The sections of an overview.

use page::reading::overview::{component_of, section_in_view};
use protocol::{Program, decisions::Component};

#[test]
fn a_section_is_about_a_component_only_if_that_is_its_first_part() {
    for (parts, expected) in [
        ("etcd", Some(Component::Etcd)),
        ("coredns", Some(Component::Dns)),
        ("container-runtime pods", Some(Component::Program(Program::Runtime))),
        ("controlplane etcd", None),
        ("Deployment", None),
        ("", None),
    ] {
        let parts: Vec<String> = parts.split_whitespace().map(str::to_owned).collect();
        assert_eq!(component_of(&parts), expected, "{parts:?}");
    }
}

#[test]
fn the_reader_is_at_the_first_heading_above_the_reading_line_or_else_the_last_one_passed() {
    for (tops, expected) in [
        ([500.0, 900.0, 1_400.0], 0),
        ([-200.0, 500.0, 900.0], 0),
        ([-400.0, 300.0, 700.0], 1),
        ([-650.0, 50.0, 200.0], 1),
        ([-900.0, -500.0, -10.0], 2),
    ] {
        assert_eq!(section_in_view(&tops, 1_000.0), expected, "{tops:?}");
    }
}

#[test]
fn a_short_pane_is_at_the_heading_to_which_a_link_has_scrolled() {
    assert_eq!(section_in_view(&[-492.0, 52.0, 417.0], 60.0), 1);
}
