//! An incident's session keeps the files that its ticket has drawn. A ticket takes the files with the lowest random numbers,
//! so it draws the same incident from these alone.

use super::markup::make_safe;
use lesson::incident::{Fault, Incident, Stock, Ticket};
use protocol::{LabSetup, Preparation};

/// The world for a new session; `None` if the stock has no incident for the ticket.
pub fn new_world(stock: &Stock, ticket: Ticket) -> Option<LabSetup> {
    let incident = stock.draw(ticket)?;
    let mut world = incident.world();

    let is_decoy = |fault: &&Fault| {
        fault.shape == incident.system.shape && incident.choices.contains(&(incident.fill(&fault.title), false))
    };
    let decoys = stock.faults.iter().filter(is_decoy).map(|fault| Fault {
        shape: fault.shape.clone(),
        slug: fault.slug.clone(),
        title: fault.title.clone(),
        part: fault.part.clone(),
        ..Fault::default()
    });
    let faults = incident.faults.iter().cloned().chain(decoys).collect();

    let Incident { system, application, distractions, .. } = incident;
    let drawn = Stock { systems: vec![system], applications: vec![application], distractions, faults };
    world.steps.push(Preparation::Stock(drawn.to_text()));
    Some(world)
}

/// The incident of a ticket: as the open session has kept it, or else from the site's stock.
pub fn draw(stock: &Stock, ticket: Ticket, open: Option<&LabSetup>) -> Option<Incident> {
    let kept = open.filter(|open| open.name == ticket.address()).and_then(|open| kept_stock(stock, open));
    kept.and_then(|kept| kept.draw(ticket.clone())).or_else(|| stock.draw(ticket))
}

fn kept_stock(current: &Stock, setup: &LabSetup) -> Option<Stock> {
    let mut kept = setup.steps.iter().find_map(|step| match step {
        Preparation::Stock(text) => Stock::from_text(text),
        _ => None,
    })?;

    let mut current = current.clone();
    let trusted = html_fields(&mut current);
    for html in html_fields(&mut kept) {
        if !trusted.iter().any(|own| **own == *html) {
            *html = make_safe(html, trusted.iter().map(|own| &**own));
        }
    }
    Some(kept)
}

fn html_fields(stock: &mut Stock) -> Vec<&mut String> {
    let mut fields = Vec::new();
    for system in &mut stock.systems {
        fields.extend([&mut system.runbook, &mut system.goal]);
        fields.extend(system.part_checks.iter_mut().map(|check| &mut check.question));
    }
    for fault in &mut stock.faults {
        fields.extend([&mut fault.symptom, &mut fault.explanation]);
        fields.extend(&mut fault.hints);
    }
    fields.extend(stock.applications.iter_mut().map(|application| &mut application.story));
    fields.extend(stock.distractions.iter_mut().map(|distraction| &mut distraction.explanation));
    fields
}
