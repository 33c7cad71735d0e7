//! The layout of plain machines, on which you start the components. Those that you have not started are outlines, so the
//! machines keep their places. Empty ones are at the top, followed by those with parts of a control plane, and by the workers.

use super::{
    front::places::Below,
    kubernetes::{ASKS, CONTROLS, GAP, SCHEDULES, STORES, TITLE_MIN, put_members, put_process},
    layout::{ABOVE, EDGE, Look, Picture, Rect, Room, Wants},
    outline, workers,
};
use protocol::{Nodes, Part, Program};

/// The left edge of the upper machines. The learner's arrow runs beside them.
const LEFT: f32 = 16.0;
/// The height of a component, and the length of an arrow with a label.
const HIGH: f32 = 38.0;
const REACH: f32 = 30.0;

/// How the names of machines for a control plane usually begin.
const SERVER_NAMES: [&str; 3] = ["server", "control", "master"];

/// What a machine has become. The highest role of its components counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Empty,
    Worker,
    /// It has etcd, the scheduler or the controller manager.
    Backing,
    Serving,
}

fn role(part: &Part) -> Role {
    match part.program() {
        Some(Program::ApiServer) => Role::Serving,
        Some(program) if Program::ON_EVERY_NODE.contains(&program) => Role::Worker,
        _ => Role::Backing,
    }
}

/// The started components, and the others where the names of the machines suggest them.
pub(crate) fn planned(nodes: Nodes, started: &[(u32, Part)]) -> Vec<(u32, Part)> {
    let is_called = |index: u32, prefixes: &[&str]| prefixes.iter().any(|prefix| nodes.name(index).starts_with(prefix));
    let has_control_plane =
        |index: &u32| started.iter().any(|(machine, part)| machine == index && role(part) > Role::Worker);
    let hosts = || (0..nodes.count()).filter(|index| !is_called(*index, &["jump", "bastion"]));
    let server = hosts().find(has_control_plane).or_else(|| hosts().find(|index| is_called(*index, &SERVER_NAMES)));
    let server = server.or_else(|| hosts().next()).unwrap_or(0);

    // In the order of the usual diagram. etcd is no program.
    let mut all = Vec::new();
    for program in [Some(Program::ControllerManager), Some(Program::Scheduler), None, Some(Program::ApiServer)] {
        let before = all.len();
        all.extend(started.iter().filter(|(_, part)| part.program() == program).cloned());
        if all.len() == before {
            all.push((server, program.map_or(Part::Member("etcd".into()), |program| program.on(&nodes.name(server)))));
        }
    }

    let workers =
        hosts().filter(|index| *index != server && !has_control_plane(index) && !is_called(*index, &SERVER_NAMES));
    all.extend(workers.map(|index| (index, Program::Kubelet.on(&nodes.name(index)))));
    all.extend(started.iter().filter(|(_, part)| role(part) == Role::Worker).cloned());
    all
}

/// Lays out the machines. `started` has each component that has run, with the index of its machine.
pub fn picture(nodes: Nodes, started: &[(u32, Part)], wants: &Wants) -> Picture {
    let mut picture = Picture::for_wants(wants);
    let below = Below::of(&picture, wants.rows);
    let band = below.height(picture.width - 2.0 * EDGE);
    let planned = &planned(nodes, started);
    let parts = |machine: u32| planned.iter().filter(move |(of, _)| *of == machine).map(|(_, part)| part);
    let with = |wanted: Role| -> Vec<u32> {
        (0..nodes.count()).filter(|machine| parts(*machine).map(role).max().unwrap_or(Role::Empty) == wanted).collect()
    };
    let (you, width) = (Rect::new(EDGE, EDGE, 104.0, picture.target), picture.width - EDGE - LEFT);
    picture.put(&Part::Learner, "You", "", Look::Chip, you);
    picture.margin = Some(Rect { x: you.right() + LEFT, w: width - you.right(), ..you });
    let mut y = you.bottom();
    for (role, least) in [(Role::Empty, 160.0), (Role::Backing, 260.0), (Role::Serving, 260.0)] {
        for row in with(role).chunks(((width / least) as usize).max(1)) {
            // At most eight.
            let (step, top) = ((width + GAP) / row.len() as f32, y + GAP);
            for (column, index) in (0_u8..).zip(row) {
                let frame = Rect::new(LEFT + step * f32::from(column), top, step - GAP, 0.0);
                y = y.max(machine(&mut picture, &nodes.name(*index), &parts(*index).collect::<Vec<_>>(), frame));
            }
        }
    }
    // With several API servers, only a kubeconfig says which one a client uses, so clients get no arrows.
    let server = if let [only] = with(Role::Serving)[..] {
        Program::ApiServer.on(&nodes.name(only))
    } else {
        Program::ApiServer.all()
    };
    let hub = picture.find(&server).map_or(Rect::new(LEFT, y, width, 0.0), |placed| placed.rect);
    let lane = LEFT / 2.0;
    picture.arrow(
        &Part::Learner,
        &server,
        ASKS,
        vec![(lane, you.bottom()), (lane, hub.center().1), (hub.x, hub.center().1)],
    );
    let within = Rect::new(
        EDGE,
        y + REACH,
        picture.width - 2.0 * EDGE,
        picture.height + wants.overhang - EDGE - ABOVE - band - y - REACH,
    );
    if let Ok(all) =
        Nodes::plain(&with(Role::Worker).iter().map(|index| nodes.name(*index)).collect::<Vec<_>>().join(","))
    {
        y = workers::place(&mut picture, all, wants, within, (&server, hub));
    }
    let exists = |part: &Part| match part {
        Part::Process(Program::ApiServer, None) => false,
        Part::Process(..) | Part::Member(_) => started.iter().any(|(_, known)| crate::component::is_meant(part, known)),
        _ => true,
    };
    below.place(&mut picture, Rect { y: y + ABOVE, ..within });
    outline::apply(&mut picture, &exists);
    super::switches::place(&mut picture);
    picture.finish(y + ABOVE + band + EDGE)
}

/// Places a machine that is not only a worker. Returns where it ends.
fn machine(picture: &mut Picture, name: &str, parts: &[&Part], frame: Rect) -> f32 {
    let has = |wanted: Role| parts.iter().any(|part| role(part) == wanted);
    let (own, inner) = (picture.placed.len(), frame.inset(GAP));
    let fold = Rect::new(inner.right() - 40.0, frame.y + 2.0, 40.0, picture.target);
    let title = Rect { x: frame.x + 3.0, w: frame.w - if has(Role::Worker) { 52.0 } else { 6.0 }, ..fold };
    picture.put(
        &Part::Node(name.into()),
        name,
        if parts.is_empty() { "nothing started" } else { "" },
        Look::Node(title),
        frame,
    );
    let others: Vec<&str> = parts.iter().filter_map(|part| part.member()).skip(1).collect();
    let used = put_members(picture, &others, Rect { x: title.x + TITLE_MIN, w: title.w - TITLE_MIN, ..title });
    picture.placed[own].look = Look::Node(Rect { w: title.w - used, ..title });

    let mut y = title.bottom() + 2.0;
    if has(Role::Worker) {
        let pods = Rect { y: workers::own(picture, name, Rect { y, h: title.h, ..inner }) + 4.0, h: 48.0, ..inner };
        picture.rooms.push(Room { node: name.into(), pods, fold: Some(fold), trunk: None });
        y = pods.bottom() + GAP;
    }
    let (api, mut backing): (_, Vec<_>) =
        (Program::ApiServer.on(name), parts.iter().filter(|part| role(part) == Role::Backing).collect());
    backing.retain(|part| part.member().is_none_or(|name| !others.contains(&name)));
    let rows = backing.len().div_ceil(3);
    for (number, row) in (1..).zip(backing.chunks(3)) {
        let step = ((inner.w + GAP) / row.len() as f32).min(240.0);
        for (column, part) in (0_u8..).zip(row) {
            let rect = Rect::new(inner.x + step * f32::from(column), y, step - GAP, HIGH);
            let [top, bottom] = [0.0, REACH].map(|down| (rect.center().0, rect.bottom() + down));
            match part.member() {
                Some(member) => {
                    picture.put(part, if others.is_empty() { "etcd" } else { member }, "", Look::Store, rect)
                }
                None => put_process(picture, part, rect),
            }
            match part.program() {
                _ if number < rows => {}
                None => picture.arrow(&api, part, STORES, vec![bottom, top]),
                Some(program) => picture.arrow(
                    part,
                    &api,
                    if program == Program::Scheduler { SCHEDULES } else { CONTROLS },
                    vec![top, bottom],
                ),
            }
        }
        y += HIGH + if number == rows && has(Role::Serving) { REACH } else { GAP };
    }
    if has(Role::Serving) {
        put_process(picture, &api, Rect { y, h: HIGH, ..inner });
        y += HIGH + GAP;
    }
    picture.placed[own].rect.h = y - frame.y;
    y
}

#[cfg(test)]
mod tests {
    use super::{
        super::layout::tests::{ROOMS, check},
        *,
    };

    fn in_room(size: (f32, f32)) -> Wants {
        Wants { size, ..Wants::default() }
    }

    #[test]
    fn a_component_starts_where_its_outline_was() {
        let nodes = Nodes::plain("control,node-a,node-b").expect("the names are valid");
        let mut all = vec![(0, Part::Member("store".into()))];
        all.extend(Program::CONTROL_PLANE.map(|program| (0, program.on("control"))));
        all.extend(Program::ON_EVERY_NODE.map(|program| (2, program.on("node-b"))));

        let empty = picture(nodes, &[], &in_room(ROOMS[0]));
        for placed in (1..=all.len()).flat_map(|count| picture(nodes, &all[..count], &in_room(ROOMS[0])).placed) {
            let mut before = empty.outlines.iter().chain(&empty.placed);
            assert!(before.any(|outline| outline.rect == placed.rect && outline.label == placed.label), "{placed:?}");
        }
    }

    #[test]
    fn each_started_component_appears_inside_its_machine() {
        let nodes = Nodes::plain("jumpbox,server,node-0,node-1").expect("the names are valid");
        let on = |index: u32, programs: [Program; 3]| programs.map(|program| (index, program.on(&nodes.name(index))));
        let (plane, agents) = (Program::CONTROL_PLANE, Program::ON_EVERY_NODE);
        let mut all = vec![(1, Part::Member("store".into()))];
        all.extend([on(1, plane), on(2, agents), on(3, agents), on(1, agents), on(0, plane), on(2, plane)].concat());
        for (count, size) in (0..=all.len()).flat_map(|count| ROOMS.map(|size| (count, size))) {
            let (picture, about) = (picture(nodes, &all[..count], &in_room(size)), format!("{count} in {size:?}"));
            check(&picture, &about);
            for (at, (index, part)) in all.iter().enumerate() {
                let home = picture.find(&Part::Node(nodes.name(*index))).expect("every machine is drawn").rect;
                assert_eq!(
                    picture.find(part).map(|placed| home.contains(placed.rect)),
                    (at < count).then_some(true),
                    "{part}: {about}"
                );
            }
        }
    }
}
