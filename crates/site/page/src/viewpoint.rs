//! How you look at a cluster, as the query of a link has it: the layout, the view, the player's step and the pause.

use crate::breakage::Breakage;
use crate::query::Parameter;
use protocol::decisions::Target;
use protocol::{Story, ToWorld};

/// The parameters of a viewpoint, in the order of a link.
const PARAMETERS: [Parameter; 9] = [
    Parameter::Layout,
    Parameter::View,
    Parameter::Inside,
    Parameter::Story,
    Parameter::Follow,
    Parameter::Replay,
    Parameter::Step,
    Parameter::Paused,
    Parameter::Present,
];

/// What a player plays, other than the stages of an inside.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Playing {
    Story(Breakage),
    Command(Followed),
}

/// How a link names a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Followed {
    /// By [`protocol::CommandView::number`]: `3`.
    Numbered(u64),
    /// One of a nested shell, by its id: `n4`.
    Nested(u64),
}

impl Followed {
    pub fn of(story: &Story) -> Self {
        story.number.map_or(Self::Nested(story.command), Self::Numbered)
    }

    /// The message that asks for its story.
    pub fn request(self) -> ToWorld {
        match self {
            Self::Numbered(number) => ToWorld::ReplayNumbered(number),
            Self::Nested(id) => ToWorld::Replay(id),
        }
    }

    fn parse(text: &str) -> Option<Self> {
        match text.strip_prefix('n') {
            Some(id) => id.parse().ok().map(Self::Nested),
            None => text.parse().ok().map(Self::Numbered),
        }
    }
}

/// What a link restores besides the session. The default is a page as it opens by itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Viewpoint {
    /// The names of the layout and of the view.
    pub layout: Option<String>,
    pub view: Option<String>,
    pub inside: Option<Target>,
    pub playing: Option<Playing>,
    /// The index of the player's step.
    pub step: usize,
    pub is_paused: bool,
    pub is_presented: bool,
}

impl Viewpoint {
    /// Whether a query without the `?` has more than a layout and an inside, which the page opens with by itself.
    pub fn is_in(query: &str) -> bool {
        let is_early = |parameter: &Parameter| matches!(parameter, Parameter::Layout | Parameter::Inside);
        PARAMETERS.iter().any(|parameter| !is_early(parameter) && parameter.is_in(query))
    }

    /// Reads a query without the `?`, and ignores values that it does not know.
    pub fn parse(query: &str) -> Self {
        let story = Parameter::Story.value_in(query).and_then(Breakage::named).map(Playing::Story);
        let command = Parameter::Follow.value_in(query).and_then(Followed::parse).map(Playing::Command);
        let step = Parameter::Step.value_in(query).and_then(|number| number.parse::<usize>().ok());

        let viewpoint = Self {
            layout: Parameter::Layout.value_in(query).map(str::to_owned),
            view: Parameter::View.value_in(query).map(str::to_owned),
            inside: Parameter::Inside.value_in(query).and_then(Target::parse),
            playing: command.or(story),
            step: step.map_or(0, |number| number.saturating_sub(1)),
            is_paused: Parameter::Paused.is_flag_in(query),
            is_presented: Parameter::Present.is_flag_in(query),
        };

        let replay = Parameter::Replay.value_in(query).and_then(|replay| replay.split_once('.'));
        match replay.and_then(|(id, step)| Some((Followed::parse(id)?, step.parse().ok()?))) {
            Some((id, step)) => {
                let playing = Some(Playing::Command(id));
                Self { playing, step, is_presented: true, ..viewpoint }
            }
            None => viewpoint,
        }
    }

    /// The same view of the cluster as it is, which breaks nothing when it opens.
    pub fn without_story(self) -> Self {
        match self.playing {
            Some(Playing::Story(_)) => Self { playing: None, step: 0, ..self },
            _ => self,
        }
    }

    /// A query with this viewpoint in the place of the one that it had.
    pub fn replace_in(&self, query: &str) -> String {
        let is_other = |pair: &&str| !pair.is_empty() && !PARAMETERS.iter().any(|parameter| parameter.is_in(pair));
        let others = query.split('&').filter(is_other).map(str::to_owned);
        others.chain(PARAMETERS.into_iter().filter_map(|parameter| self.pair(parameter))).collect::<Vec<_>>().join("&")
    }

    fn pair(&self, parameter: Parameter) -> Option<String> {
        let value = match (parameter, self.playing) {
            (Parameter::Layout, _) => self.layout.clone()?,
            (Parameter::View, _) => self.view.clone()?,
            (Parameter::Inside, _) => self.inside.as_ref()?.address(),
            (Parameter::Story, Some(Playing::Story(story))) => story.name(),
            (Parameter::Follow, Some(Playing::Command(Followed::Numbered(number)))) => number.to_string(),
            (Parameter::Follow, Some(Playing::Command(Followed::Nested(id)))) => format!("n{id}"),
            (Parameter::Step, _) if self.step > 0 => self.step.saturating_add(1).to_string(),
            (Parameter::Paused, _) => return self.is_paused.then(|| parameter.name().to_owned()),
            (Parameter::Present, _) => return self.is_presented.then(|| parameter.name().to_owned()),
            _ => return None,
        };
        Some(format!("{}={value}", parameter.name()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_written_as_it_was_read() {
        for query in [
            "",
            "layout=teach&inside=kubelet/worker1&step=3&paused",
            "story=without-scheduler&step=2&present",
            "story=etcd",
            "view=diagram&follow=3&step=4",
            "follow=n4",
        ] {
            assert_eq!(Viewpoint::parse(query).replace_in(""), query);
        }
    }

    #[test]
    fn an_old_link_to_a_replay_opens_a_presentation_of_the_diagram() {
        assert_eq!(Viewpoint::parse("replay=3.2").replace_in("replay=3.2"), "follow=3&step=3&present");
    }

    #[test]
    fn a_story_takes_its_step_along() {
        let rest = |query| Viewpoint::parse(query).without_story().replace_in(query);
        assert_eq!(rest("layout=teach&story=pod&step=2"), "layout=teach");
        assert_eq!(rest("follow=3&step=2"), "follow=3&step=2");
    }

    #[test]
    fn other_parameters_stay() {
        assert_eq!(Viewpoint::default().replace_in("area=dns&paused&step=2&console"), "area=dns&console");
    }

    #[test]
    fn unknown_values_are_ignored() {
        assert_eq!(Viewpoint::parse("story=nothing&follow=-1&step=0&replay=3&inside=you"), Viewpoint::default());
    }
}
