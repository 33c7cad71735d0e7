//! The picture of a question: its parts, your answer, and what has really happened, drawn over that.

mod cells;
mod layout;
pub mod words;

pub use layout::{Area, Frame, Shape, WIDTH};

use crate::component::{Family, short_title};
use crate::icon::Icon;
use layout::Layout;
use lesson::question::{Kind, Question};
use page::question::{Answer, Asking, Call, Diagram, Mistake, Truth, Verdict, Way, Zone};
use protocol::{Part, Program, Role};

/// All of the picture. Lengths are in units, of which its width has [`WIDTH`].
#[derive(Clone, Debug, PartialEq)]
pub struct Board {
    pub height: i32,
    pub areas: Vec<(Area, Frame)>,
    /// One for each part of the question.
    pub tiles: Vec<Tile>,
    pub arrows: Vec<Arrow>,
    /// Whether you put the parts into the zones, and whether a part waits for that or for the end of its arrow.
    pub is_built_by_you: bool,
    pub has_selection: bool,
    /// What the tray says.
    pub instruction: String,
}

/// The box of a part.
#[derive(Clone, Debug, PartialEq)]
pub struct Tile {
    pub name: String,
    pub family: Family,
    pub icon: Option<Icon>,
    pub frame: Frame,
    /// Whether it waits in the tray below another part.
    pub is_covered: bool,
    pub look: Look,
    /// A word below the name, or nothing.
    pub remark: &'static str,
    /// Its place in your order and in the real one, counted from 1.
    pub own_number: Option<usize>,
    pub real_number: Option<usize>,
    /// Whether the verdict finds a mistake about it.
    pub is_mistaken: bool,
    /// All of this in words.
    pub label: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    Plain,
    /// It has its color: you have chosen it, or it has acted.
    Filled,
    Idle,
    Stopped,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Arrow {
    pub shape: Shape,
    pub tone: Tone,
    /// For how many other arrows it waits before it appears.
    pub delay: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Tone {
    Plain,
    Right,
    Wrong,
    /// It is real, and you have left it out.
    Missing,
}

pub fn board(asking: &Asking) -> Board {
    let parts = &asking.draw.parts;
    let layout = match &asking.answer {
        Answer::Build(diagram) => {
            let zones: Vec<_> = (0..parts.len()).map(|part| zone_of(asking, diagram, part)).collect();
            Layout::to_build(parts, &cells::assign(parts, &diagram.moves, &zones))
        }
        _ => {
            Layout::new(parts, &parts.iter().map(|part| usual_area(part, asking.has_kubernetes())).collect::<Vec<_>>())
        }
    };

    let calls = calls(asking);
    let arrow = |(position, (call, tone)): (usize, &(Call, Tone))| {
        let has_twin = calls.iter().any(|(other, _)| *other == call.reversed());
        let delay = if matches!(asking.answer, Answer::Trace(_)) { position } else { 0 };
        Arrow { shape: layout.arrow(*call, has_twin), tone: *tone, delay }
    };
    let arrows = calls.iter().enumerate().map(arrow).collect();
    let tiles = layout.frames.iter().enumerate().map(|(part, frame)| tile(asking, part, *frame)).collect();

    let is_built_by_you = matches!(asking.answer, Answer::Build(_));
    let has_selection = matches!(asking.answer, Answer::Build(Diagram { selected: Some(_), .. }));
    let instruction = words::instruction(asking);
    Board { height: layout.height, areas: layout.areas, tiles, arrows, is_built_by_you, has_selection, instruction }
}

impl Board {
    /// Whether a part is still in the tray.
    pub fn has_unplaced(&self) -> bool {
        let tray = self.areas.iter().find(|(area, _)| *area == Area::Tray);
        tray.is_some_and(|(_, tray)| self.tiles.iter().any(|tile| tile.frame.y == tray.y))
    }
}

/// The picture of a question with the beginning of an answer, to show what its kind is like.
pub fn example(question: &Question) -> Board {
    let mut asking = Asking::new(question.draw(0), 0);
    let parts = &asking.draw.parts;
    let server = parts.iter().position(|part| part.program() == Some(Program::ApiServer));
    let etcd = parts.iter().position(|part| part.member().is_some());

    match &mut asking.answer {
        Answer::Build(diagram) => {
            diagram.zones.extend(server.into_iter().chain(etcd).map(|part| (part, Zone::ControlPlane)));
            diagram.calls.extend(server.zip(etcd).map(|(from, to)| Call { from, to }));
            diagram.selected = None;
        }
        Answer::Trace(order) => order.extend(server.into_iter().chain(etcd)),
        Answer::Find(_) => {}
    }

    let mut board = board(&asking);
    if question.kind == Kind::Find {
        board.tiles.iter_mut().for_each(|tile| tile.remark = "running?");
    }
    board
}

/// The verdict moves each part to where it really runs.
fn zone_of(asking: &Asking, diagram: &Diagram, part: usize) -> Option<Zone> {
    match asking.verdict() {
        Some(Verdict { truth: Truth::Build(wiring), .. }) => Some(wiring.zones[part]),
        _ => diagram.zones.get(&part).copied(),
    }
}

fn usual_area(part: &Part, has_kubernetes: bool) -> Area {
    match part {
        _ if !has_kubernetes => Area::Members,
        Part::Process(program, None) if Program::ON_EVERY_NODE.contains(program) => Area::Zone(Zone::EveryNode),
        Part::Process(program, Some(node)) if Program::ON_EVERY_NODE.contains(program) => Area::Node(node.clone()),
        _ => Area::Zone(Zone::ControlPlane),
    }
}

fn calls(asking: &Asking) -> Vec<(Call, Tone)> {
    match (&asking.answer, asking.verdict().map(|verdict| &verdict.truth)) {
        (Answer::Build(diagram), Some(Truth::Build(wiring))) => {
            let judged = |call: &Call| (*call, if wiring.calls.contains_key(call) { Tone::Right } else { Tone::Wrong });
            let missing = wiring.calls.keys().filter(|call| !diagram.calls.contains(call));
            diagram.calls.iter().map(judged).chain(missing.map(|call| (*call, Tone::Missing))).collect()
        }
        (Answer::Build(diagram), _) => diagram.calls.iter().map(|call| (*call, Tone::Plain)).collect(),
        (_, Some(Truth::Trace(way))) => way.turns.iter().filter_map(|turn| Some((turn.call?, Tone::Plain))).collect(),
        _ => Vec::new(),
    }
}

fn tile(asking: &Asking, index: usize, frame: Frame) -> Tile {
    let part = &asking.draw.parts[index];
    let verdict = asking.verdict();
    let is_about_it = |mistake: &Mistake| {
        use Mistake::{Idle, LeftOut, Misplaced, StillRunning, TooEarly};
        matches!(*mistake, Misplaced(part, _) | Idle(part) | LeftOut(part) | StillRunning(part) | TooEarly { part, .. }
            if part == index)
    };

    let mut tile = Tile {
        name: short_title(part),
        family: Family::of(part),
        icon: Icon::of(part),
        frame,
        is_covered: false,
        look: Look::Plain,
        remark: "",
        own_number: None,
        real_number: None,
        is_mistaken: verdict.is_some_and(|verdict| verdict.mistakes.iter().any(is_about_it)),
        label: String::new(),
    };
    let filled_if = |is_chosen| if is_chosen { Look::Filled } else { Look::Plain };

    match (&asking.answer, verdict.map(|verdict| &verdict.truth)) {
        (Answer::Build(diagram), truth) => {
            tile.is_covered = diagram.unplaced().skip(1).any(|part| part == index);
            tile.look = filled_if(truth.is_none() && diagram.selected == Some(index));
        }
        (Answer::Trace(order), truth) => {
            let is_leader = asking.cluster.members.iter().any(|it| it.part() == *part && it.role == Role::Leader);
            tile.remark = if is_leader { "leader" } else { "" };
            tile.own_number = order.iter().position(|other| *other == index).map(|position| position + 1);
            tile.look = filled_if(tile.own_number.is_some());

            if let Some(Truth::Trace(way)) = truth {
                tile.real_number = number_on(way, index);
                tile.look = if tile.real_number.is_some() { Look::Filled } else { Look::Idle };
            }
        }
        (Answer::Find(_), Some(Truth::Find(stopped))) if *stopped == index => {
            tile.look = Look::Stopped;
            tile.remark = "stopped";
        }
        (Answer::Find(chosen), Some(_)) => tile.remark = if *chosen == Some(index) { "running" } else { "" },
        (Answer::Find(chosen), None) => tile.look = filled_if(*chosen == Some(index)),
    }

    Tile { label: label(asking, index, &tile), ..tile }
}

fn number_on(way: &Way, part: usize) -> Option<usize> {
    way.turns.iter().position(|turn| turn.part == part).map(|position| position + 1)
}

/// It begins with the visible name, so that voice control finds the button.
fn label(asking: &Asking, index: usize, tile: &Tile) -> String {
    let parts = &asking.draw.parts;
    let title = words::title(&parts[index]);
    let mut pieces = match tile.remark {
        "" => vec![title],
        remark => vec![title.replacen(&tile.name, &format!("{} {remark}", tile.name), 1)],
    };
    pieces.extend(tile.own_number.map(|number| format!("number {number} in your order")));
    pieces.extend(tile.real_number.map(|number| format!("number {number} in the real order")));
    pieces.extend((tile.look == Look::Idle).then(|| "did nothing".to_owned()));

    if let Answer::Build(diagram) = &asking.answer {
        pieces.push(zone_of(asking, diagram, index).map_or("not placed", words::on_zone).to_owned());
        for (call, tone) in calls(asking).into_iter().filter(|(call, _)| call.from == index) {
            let verb = if tone == Tone::Wrong { "does not call" } else { "calls" };
            pieces.push(format!("{verb} {}", words::name(&parts[call.to])));
        }
    }
    pieces.join(", ")
}
