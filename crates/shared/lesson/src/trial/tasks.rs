//! Makes the tasks of a trial from those of the exam, and from the faults of incidents.

use crate::Attempt;
use crate::exam::{self, MEMBERS, Task, World, mix};
use crate::incident::{Fault, Stock};

/// The [`Task::weight`] of a fault, which is about its minutes.
const FAULT_WEIGHT: u32 = 6;

/// An exam task for someone who does not know the exam's routine: root solves it on `controlplane`, without `k` or `sudo`.
pub(super) fn without_host(task: &Task) -> Result<Task, String> {
    if task.host.as_deref().is_some_and(|host| host != "controlplane") {
        return Err(format!("`{}` is solved on a worker, so the trial needs `hosts: yes`", task.slug));
    }

    let attempt = |attempt: &Attempt| Attempt { commands: as_root(&attempt.commands), ..attempt.clone() };
    Ok(Task {
        host: None,
        solution: as_root(&task.solution),
        attempts: task.attempts.iter().map(attempt).collect(),
        ..task.clone()
    })
}

fn as_root(script: &str) -> String {
    let line = |line: &str| {
        let line = line.strip_prefix("sudo ").unwrap_or(line);
        line.strip_prefix("k ").map_or_else(|| line.to_owned(), |rest| format!("kubectl {rest}"))
    };
    script.lines().map(line).collect::<Vec<_>>().join("\n")
}

/// An incident with this fault alone. Its whole goal is one goal of the task, because some items hold without work.
pub(super) fn of_fault(stock: &Stock, fault: &Fault) -> Result<Task, String> {
    let system = stock.systems.iter().find(|system| system.shape == fault.shape).ok_or("the fault has no system")?;
    let application = stock.applications.iter().min_by_key(|application| mix(mix(0, &fault.slug), &application.slug));
    let application = application.ok_or("the incidents have no application")?;
    let world = match system.members {
        0 => World::Kubernetes,
        MEMBERS => World::StoppedEtcd,
        _ => return Err(format!("a trial can only have {MEMBERS} members")),
    };

    // The other items of the goal hold already, and a learner may not know how to check them.
    let broken = system.items.get((fault.breaks as usize).wrapping_sub(1));
    let broken = broken.ok_or("the fault breaks no item of the goal")?;
    let text = format!(
        "{}{}<p>Find the cause, and repair it, so that this is true again:</p>{broken}\
         <p>Change nothing else. Before you begin, read how the application is built.</p>\
         <details class=\"runbook\"><summary>How the application is built</summary>{}</details>",
        application.story, fault.symptom, system.runbook
    );

    let functions = system.functions_for(std::slice::from_ref(fault));
    let setup = format!("{functions}\n{}\n{}\nsleep {}", system.setup, fault.script(), fault.wait);
    // An incident's check ends with its reason, and a line with the numbers of the missed items.
    let (check, goals) = exam::check(&format!(
        "{}\n# goal: Everything works again.\nverdict=$(\n{}\n) || {{ echo \"$verdict\" | tail -n 2 | head -n 1; exit 1; }}",
        system.functions, system.check
    ));

    Ok(Task {
        slug: fault.slug.clone(),
        title: fault.title.clone(),
        weight: FAULT_WEIGHT,
        note: fault.note.clone(),
        world,
        placeholders: format!("{},{}", application.values, system.values),
        text,
        goals,
        setup,
        check,
        solution: fault.solution.clone(),
        explanation: fault.explanation.clone(),
        attempts: fault.attempts.clone(),
        ..Task::default()
    })
}
