//! The far end of the border, where the machines are. It answers the questions of [`MachineClient`](crate::MachineClient).

use crate::question::{Answer, Ask, Question, Refusal, Tell, What};
use crate::{Job, Machine, Maker};
use sorted::SortedMap;

/// The machines in a wasm module of their own, and the jobs that run on them.
pub struct MachineServer {
    maker: Maker,
    machines: SortedMap<u32, Hosted>,
}

/// A machine with its jobs.
struct Hosted {
    machine: Box<dyn Machine>,
    jobs: SortedMap<u32, Box<dyn Job>>,
}

impl Hosted {
    fn new(machine: Box<dyn Machine>) -> Self {
        Self { machine, jobs: SortedMap::new() }
    }
}

impl MachineServer {
    /// Starts without machines; `maker` creates them on request.
    pub fn new(maker: Maker) -> Self {
        Self { maker, machines: SortedMap::new() }
    }

    /// Answers a question, or says why it cannot.
    pub fn answer(&mut self, question: &[u8]) -> Vec<u8> {
        let answer = match protocol::decode::<Question>(question) {
            Ok(question) => self.perform(question),
            Err(_) => Err(Refusal::Unreadable),
        };
        protocol::encode(&answer).unwrap_or_default()
    }

    fn perform(&mut self, Question { machine: id, what }: Question) -> Result<Answer, Refusal> {
        match what {
            What::Make(setup) => {
                self.machines.insert(id, Hosted::new((self.maker)(&setup)));
            }
            What::Fork { id: fork_id } => {
                let fork = self.find(id)?.machine.fork();
                self.machines.insert(fork_id, Hosted::new(fork));
            }
            What::Drop => {
                self.machines.remove(&id).ok_or(Refusal::NoMachine(id))?;
            }
            What::Tell(what) => self.find(id)?.take(what),
            What::Ask(what) => return self.find(id)?.reply(what),
        }
        Ok(Answer::Nothing)
    }

    fn find(&mut self, id: u32) -> Result<&mut Hosted, Refusal> {
        self.machines.get_mut(&id).ok_or(Refusal::NoMachine(id))
    }
}

impl Hosted {
    fn take(&mut self, what: Tell) {
        let Self { machine, jobs } = self;
        match what {
            Tell::Deliver(arrival) => machine.deliver(arrival),
            Tell::Connect(network) => machine.connect(network),
            Tell::Notify { program, event } => machine.notify(program, event),
            Tell::Input(input) => machine.input(&input),
            Tell::PerformTask { node, task, command } => machine.perform_task(node, &task, command),
            Tell::NoteEffects { command, effects } => machine.note_effects(command, effects),
            Tell::Append { path, content } => machine.append(&path, &content),
            Tell::Notice(text) => machine.notice(text),
            Tell::SetPower { node, is_on } => machine.set_power(&node, is_on),
            Tell::StoreKubeletCertificates { node, client } => {
                machine.store_kubelet_certificates(&node, client.as_deref());
            }
            Tell::Remove(path) => machine.remove(&path),
            Tell::Exec { job, script, session } => {
                let started = machine.exec(&script, session);
                jobs.insert(job, started);
            }
            Tell::StartTrial { job } => {
                jobs.insert(job, machine.start_trial());
            }
            Tell::Signal { job, name } => {
                if let Some(job) = jobs.get(&job) {
                    job.signal(&name);
                }
            }
            Tell::DropJob { job } => {
                jobs.remove(&job);
            }
        }
    }

    fn reply(&mut self, what: Ask) -> Result<Answer, Refusal> {
        let Self { machine, jobs } = self;
        let find = |job: u32| jobs.get(&job).ok_or(Refusal::NoJob(job));
        Ok(match what {
            Ask::Run { now, polls } => Answer::Turn(machine.run(now, polls)),
            Ask::Output { limit } => Answer::Output(machine.output(limit as usize)),
            Ask::UnreportedCpu { container, now } => Answer::Cpu(machine.unreported_cpu(&container, now)),
            Ask::Prompts => Answer::Prompts(machine.prompts()),
            Ask::Commands => Answer::Commands(machine.commands()),
            Ask::Complete { terminal, line, cursor } => Answer::Completion(machine.complete(terminal, &line, cursor)),
            Ask::Words(line) => Answer::Words(machine.words(&line)),
            Ask::Read(path) => Answer::Content(machine.read(&path)),
            Ask::Write { path, content } => Answer::Written(machine.write(&path, &content)),
            Ask::TypedLines { after } => Answer::TypedLines(machine.typed_lines(after)),
            Ask::EffectsOf { line } => Answer::Effects(machine.effects_of(line)),
            Ask::LineRecords(known) => Answer::LineRecords(machine.line_records(&known)),
            Ask::LastFailure => Answer::LastFailure(machine.last_failure()),
            Ask::Advise(inquiry) => Answer::Advice(machine.advise(&inquiry)),
            Ask::CaptureDisks(request) => Answer::Disks(machine.capture_disks(request)),
            Ask::RestoreDisks(step) => Answer::Is(machine.restore_disks(step)),
            Ask::Paths => Answer::Paths(machine.paths()),
            Ask::List(folder) => Answer::Entries(machine.list(&folder)),
            Ask::UsedFiles => Answer::UsedFiles(machine.used_files()),
            Ask::FileNews => Answer::FileNews(machine.take_file_news()),
            Ask::LogIn => Answer::Session(machine.log_in()),
            Ask::Copy(session) => Answer::Session(machine.copy(session)),
            Ask::Stdout { job } => Answer::Content(Some(find(job)?.stdout())),
            Ask::Stderr { job } => Answer::Content(Some(find(job)?.stderr())),
            Ask::HasExited { job } => Answer::Is(find(job)?.has_exited()),
            Ask::IsBusy { job } => Answer::Is(find(job)?.is_busy()),
            Ask::Code { job } => Answer::Code(find(job)?.code()),
        })
    }
}
