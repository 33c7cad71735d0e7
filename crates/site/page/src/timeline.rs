//! Which marks the timeline's track shows. Its drawer lists all of them.

use protocol::timeline::{Event, Mark, Timeline};

/// How much earlier than its frame a change can have its mark, in microseconds.
const FRAME_INTERVAL: u64 = 200_000;
/// So many of the latest marks are shown even if they are commands without an effect.
const RECENT_MARKS: usize = 2;

/// Leaves out older commands such as `cat`, which have neither messages nor consequences, and the changes of pods that the
/// diagram has held back since a world time.
pub fn for_track(mut timeline: Timeline, undrawn_since: Option<u64>) -> Timeline {
    let marks = std::mem::take(&mut timeline.marks);
    let is_shown = |(index, mark): &(usize, &Mark)| match &mark.event {
        Event::Command(command) if !command.has_messages => {
            index + RECENT_MARKS >= marks.len() || !marks[index + 1].event.is_input()
        }
        Event::Pods(_) => undrawn_since.is_none_or(|since| mark.at + FRAME_INTERVAL < since),
        _ => true,
    };

    timeline.marks = marks.iter().enumerate().filter(is_shown).map(|(_, mark)| mark.clone()).collect();
    timeline
}

#[cfg(test)]
mod tests {
    use super::*;
    use calendar::micros::SECOND;
    use protocol::timeline::{Placement, PodChange, Pods};
    use protocol::{CommandState, CommandView, TerminalId};

    #[test]
    fn idle_commands_and_undrawn_pods_are_left_out() {
        let local = Event::Command(CommandView {
            id: 1,
            terminal: TerminalId(0),
            text: "mv a b".into(),
            state: CommandState::Running,
            started_at: 0,
            has_messages: false,
            number: Some(1),
            container: None,
        });
        let first = Placement { pod: "web".into(), node: None };
        let ready = Event::Pods(Pods {
            change: PodChange::Ready,
            namespace: "default".into(),
            workload: "web".into(),
            count: 1,
            first,
        });
        let marks = (0..).zip([&local, &local, &ready, &local, &local, &local]);
        let marks = marks.map(|(second, event)| Mark { at: second * SECOND, event: event.clone() }).collect();
        let timeline = Timeline { marks, ..Timeline::default() };

        let seconds = |undrawn| {
            for_track(timeline.clone(), undrawn).marks.iter().map(|mark| mark.at / SECOND).collect::<Vec<_>>()
        };
        assert_eq!(seconds(None), [1, 2, 4, 5]);
        assert_eq!(seconds(Some(2 * SECOND)), [1, 4, 5]);
    }
}
