//! Hands each request of a program to the part of the world that carries it out.

use crate::World;
use machine_api::node::{Request, Response};
use machine_api::{Event, MachineRequest};
use sim::{Fault, Power};

impl World {
    /// Carries out the requests of programs.
    pub(super) fn execute_orders(&mut self, requests: Vec<MachineRequest>) {
        self.cluster.run_until(self.now());
        for request in requests {
            match request {
                MachineRequest::Launch { program, launch } => self.launch(program, *launch),
                MachineRequest::Exited { node, exit } => self.records.journal.exit(self.now(), node, exit),
                MachineRequest::Terminate { program } => {
                    if let Some(node) = self.programs.linked(program) {
                        // bash and systemd also resume a process that they ask to end.
                        if self.cluster.sim.power(node) == Some(Power::Paused) {
                            self.pause_by_signal(node, false);
                        }
                        self.cluster.fault(&Fault::Terminate { node });
                    }
                }
                MachineRequest::Pause { program, is_paused } => {
                    if let Some(node) = self.programs.linked(program) {
                        self.pause_by_signal(node, is_paused);
                    }
                }
                MachineRequest::Route { program, routes } => {
                    if let Some(node) = self.programs.linked(program) {
                        self.cluster.set_routes(node, routes);
                    }
                }
                MachineRequest::Abandon { program } => {
                    let node = self.programs.linked(program).filter(|node| self.cluster.is_running(*node));
                    self.programs.unlink(program);
                    if let Some(name) = node.map(|node| self.cluster.name_of(node).to_owned()) {
                        match self.cluster.find(&name) {
                            Some(_) => self.operate(&crate::Operation::Stop(name)),
                            None => self.kill(&name),
                        }
                    }
                }
                MachineRequest::Ask { program, request: Request::Why(question), .. } => {
                    self.questions.ask(program, &question)
                }
                MachineRequest::Ask { program, request: Request::DataDir(dir), .. } => {
                    self.show_disk(&dir);
                    self.machine.notify(program, Event::Answer(Some(Response::Done)));
                }
                MachineRequest::Ask { program, node, request: Request::Report(unit) } => {
                    self.records.journal.changes.unit(self.now(), &node, &unit);
                    self.programs.update_unit(node, unit);
                    self.machine.notify(program, Event::Answer(Some(Response::Done)));
                }
                request => match (self.supervision, request) {
                    (Some(supervision), request) => (supervision.execute_order)(self, request),
                    (None, MachineRequest::Ask { program, request: Request::Signal { pid, signal }, .. }) => {
                        let answer = self.signal_member(pid, signal);
                        self.machine.notify(program, Event::Answer(answer));
                    }
                    (None, MachineRequest::Ask { program, node, request }) => {
                        let answer = self.answer_of_members(&node, &request);
                        self.machine.notify(program, Event::Answer(answer));
                    }
                    _ => {}
                },
            }
        }
        self.forward_member_events();
    }
}
