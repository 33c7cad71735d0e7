//! What a key does to the player. A presenter's remote sends Page Up and Page Down, or the arrow keys.

use super::{Direction, Event};

/// What has the focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    /// A field for text, a menu or a slider, which needs most keys itself.
    Field,
    /// A button or a link, which Space presses.
    Button,
    Other,
}

/// Where a key is pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    Presentation,
    /// The layout for teaching, or a frame without text, which may be on a slide.
    Classroom {
        /// Whether what you type anywhere goes to a prompt that you can see.
        has_prompt: bool,
    },
    /// Any other page, with the focus in the player or beside it.
    InPlayer,
    Elsewhere,
}

/// What a key asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    Play(Event),
    TogglePresentation,
    ToggleClock,
}

/// The command of a key, by its name in a `KeyboardEvent`.
pub fn command(key: &str, focus: Focus, setting: Setting) -> Option<Command> {
    let is_presented = setting == Setting::Presentation;
    let go = |direction| Command::Play(Event::Move(direction));

    Some(match key {
        _ if setting == Setting::Elsewhere => return None,
        "PageDown" => go(Direction::Next),
        "PageUp" => go(Direction::Back),
        "Escape" if is_presented => Command::TogglePresentation,
        _ if focus == Focus::Field => return None,

        "ArrowRight" => go(Direction::Next),
        "ArrowLeft" => go(Direction::Back),
        "ArrowDown" if is_presented => go(Direction::Next),
        "ArrowUp" if is_presented => go(Direction::Back),
        "Home" => Command::Play(Event::Go(0)),
        "End" => Command::Play(Event::GoToLatest),

        " " if focus == Focus::Button => return None,
        " " if matches!(setting, Setting::Classroom { .. }) => Command::ToggleClock,
        " " => go(Direction::Next),

        // A letter may begin a command, such as `find` or `bash`.
        _ if matches!(setting, Setting::InPlayer | Setting::Classroom { has_prompt: true }) => return None,
        "f" => Command::TogglePresentation,
        // A remote's button for a blank screen sends one of these.
        "b" | "." => Command::ToggleClock,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const NEXT: Option<Command> = Some(Command::Play(Event::Move(Direction::Next)));
    const CLASSROOM: Setting = Setting::Classroom { has_prompt: true };

    #[test]
    fn only_the_page_keys_work_while_you_type() {
        assert_eq!(command("PageDown", Focus::Field, CLASSROOM), NEXT);
        for key in ["ArrowRight", " ", "f", "b", "Home", "Escape"] {
            assert_eq!(command(key, Focus::Field, CLASSROOM), None, "{key}");
        }
    }

    #[test]
    fn letters_only_work_where_no_prompt_would_take_them() {
        for key in ["f", "b", "."] {
            assert!(command(key, Focus::Button, Setting::Presentation).is_some(), "{key}");
            assert!(command(key, Focus::Button, Setting::Classroom { has_prompt: false }).is_some(), "{key}");
            assert_eq!(command(key, Focus::Button, CLASSROOM), None, "{key}");
            assert_eq!(command(key, Focus::Button, Setting::InPlayer), None, "{key}");
        }
    }

    #[test]
    fn a_note_keeps_its_keys_for_scrolling() {
        assert_eq!(command("PageDown", Focus::Other, Setting::Elsewhere), None);
        assert_eq!(command("ArrowDown", Focus::Other, Setting::InPlayer), None);
    }

    #[test]
    fn space_goes_on_in_a_presentation_and_pauses_in_a_classroom() {
        assert_eq!(command(" ", Focus::Other, Setting::Presentation), NEXT);
        assert_eq!(command(" ", Focus::Other, CLASSROOM), Some(Command::ToggleClock));
        assert_eq!(command(" ", Focus::Button, Setting::Presentation), None);
    }

    #[test]
    fn escape_leaves_the_presentation_before_the_player() {
        assert_eq!(command("Escape", Focus::Button, Setting::Presentation), Some(Command::TogglePresentation));
        assert_eq!(command("Escape", Focus::Button, Setting::InPlayer), None);
    }
}
