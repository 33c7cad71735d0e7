//! Takes the reports of a scene's worker.

use super::{Column, Phase, Run, TERMINAL};
use crate::cluster::diagram_query;
use crate::question::NO_FULL_SCREEN;
use calendar::micros::SECOND;
use lesson::scene::Chart;
use lesson::spotlight::View;
use protocol::mechanisms::{Outcome, Report};
use protocol::objects::Packed;
use protocol::store::KeysQuery;
use protocol::timeline::{Timeline, TimelineRequest};
use protocol::{
    ClockControl, CommandState, Frame, FromWorld, Input, Inside, KubernetesNews, PodState, PodView, PromptState,
    Subscription, ToWorld,
};
use std::sync::Arc;

impl Run {
    pub(in crate::scene) fn receive(&mut self, report: FromWorld) {
        match report {
            FromWorld::Loaded => {
                let clock = [ClockControl::Pause, ClockControl::Speed(self.scene.speed)];
                self.replayed_until = self.now;
                self.outbox.push(ToWorld::Start(self.session()));
                self.outbox.extend(clock.map(ToWorld::Clock));
            }
            FromWorld::SessionRefused { reason } => self.fail(reason),
            FromWorld::Ready if self.phase == Phase::Starting => self.subscribe(),
            FromWorld::Logged(logged) => {
                let is_script = matches!(logged.input, Input::Submit { .. });
                self.typed.iter_mut().for_each(|typed| typed.is_logged |= is_script);
                self.now = self.now.max(logged.at);
                self.session.log.push(logged);
            }
            FromWorld::MadeUp(name) => self.session.names.push(name),
            FromWorld::Frame(frame) => self.take_frame(frame),
            FromWorld::Kubernetes(news) => self.take_news(news),
            FromWorld::Flows(mut flows) => self.flow = flows.pop(),
            FromWorld::Inside(Inside::Objects(objects)) => self.cluster.known.take_objects(objects),
            FromWorld::Inside(Inside::Raft(view)) => self.raft = view,
            FromWorld::Inside(Inside::Keys(view)) => self.keys = view.open(),
            FromWorld::Inside(Inside::Mechanism(report)) => self.take_facts(report.open().unwrap_or_default()),
            FromWorld::Timeline(timeline) => timeline.open().into_iter().for_each(|it| self.take_timeline(&it)),
            FromWorld::Verdict { id, verdict } if id == self.asked.0 => self.take_answer(verdict),
            _ => {}
        }
        self.keep_moment();
    }

    fn take_facts(&mut self, report: Report) {
        for request in report.requests.iter().filter(|request| request.outcome != Outcome::Answered) {
            self.note_failed_request(request.sent_at);
        }
        if let Some(film) = &mut self.film {
            film.take(report);
        }
    }

    pub(in crate::scene) fn browse(&mut self, query: KeysQuery) {
        if self.phase == Phase::Ready {
            self.outbox.push(ToWorld::Subscribe(Subscription::Keys(query.clone())));
        }
        self.keys_query = query;
    }

    fn subscribe(&mut self) {
        if let Some(film) = &self.film {
            self.outbox.push(ToWorld::Mechanism(Packed::of(&film.query)));
        }

        let subscription = match self.scene.spotlight.view {
            Some(View::Mechanism(_)) => Subscription::Nothing,
            Some(View::Raft) => Subscription::Raft,
            Some(View::Keys) => Subscription::Keys(self.keys_query.clone()),
            _ => Subscription::Objects(diagram_query(&self.scene.spotlight)),
        };
        self.outbox.extend([ToWorld::Subscribe(subscription), ToWorld::Timeline(TimelineRequest::Watch)]);
    }

    /// The timeline is the last that a worker reports, so the cluster is complete with it.
    fn take_timeline(&mut self, timeline: &Timeline) {
        self.now = self.now.max(timeline.now);
        if self.phase == Phase::Starting {
            self.phase = Phase::Ready;
            self.has_picture = true;
        }
        if !std::mem::replace(&mut self.has_opened, true) {
            self.clock.open(self.now);
            self.count_pods();
        }
        if std::mem::replace(&mut self.skips, timeline.skips) != timeline.skips {
            self.clock.skipping_since = None;
        }

        let since = self.pressed.map_or(0, |(_, at)| at.div_ceil(SECOND));
        for requests in &timeline.requests {
            let value = (requests.answered, requests.failed);
            self.record(|chart| *chart == Chart::Requests, requests.second, value);
            self.requests.extend((requests.second >= since).then_some((requests.second, value)));

            // A film has the exact times.
            if requests.failed > 0 && self.film.is_none() {
                self.note_failed_request(self.now.min((requests.second + 1) * SECOND));
            }
        }
    }

    fn take_frame(&mut self, frame: Frame) {
        self.now = self.now.max(frame.now);
        let states =
            |members: &[protocol::MemberView]| members.iter().map(|it| (it.role, it.power)).collect::<Vec<_>>();
        if states(&frame.members) != states(&self.cluster.members) {
            self.note_change();
        }
        self.cluster.members = frame.members;
        self.wire = frame.wire;

        // A later replay compares its results with these.
        for command in &frame.commands {
            self.session.ended.extend(command.stored_end().filter(|ended| ended.at > self.replayed_until));
        }

        if let Some(typed) = &self.typed {
            // What a full-screen program draws makes no sense as lines.
            if !frame.prompts.iter().any(|prompt| prompt.takes_keys) {
                let own = frame.console.iter().filter(|chunk| chunk.command > typed.after_command);
                own.for_each(|chunk| self.transcript.add_output(chunk));
            }

            let mut own = frame.commands.iter().filter(|command| command.id > typed.after_command);
            self.has_failed |= own.any(|command| matches!(command.state, CommandState::Ended { code: 1.., .. }));
        }
        self.last_command = frame.commands.iter().map(|command| command.id).fold(self.last_command, u64::max);

        // A frame only has a prompt that has changed.
        if let Some(prompt) = frame.prompts.iter().find(|prompt| prompt.terminal == TERMINAL) {
            self.take_prompt(prompt);
        }

        // A line without a command, such as a comment, leaves the count as it is.
        let is_taken = self.session.log.last().is_some_and(|logged| self.now > logged.at + SECOND);
        let has_ended = |typed: &mut super::Typed| {
            self.is_prompt_free && (self.ended > typed.ended_before || self.has_hung || typed.is_logged && is_taken)
        };
        if self.typed.take_if(has_ended).is_some() {
            self.clock.act(self.now);
        }
    }

    fn take_prompt(&mut self, prompt: &protocol::PromptView) {
        self.is_prompt_free = matches!(prompt.state, PromptState::Ready | PromptState::Closed);
        self.is_continuing = prompt.state == PromptState::Continuation;
        self.is_nested = prompt.is_nested;
        self.ended = prompt.ended;
        self.prompt.clone_from(&prompt.text);
        if prompt.takes_keys && self.typed.is_some() && !self.has_hung {
            self.has_hung = true;
            self.reopen_terminal(NO_FULL_SCREEN);
        }
    }

    fn take_news(&mut self, news: KubernetesNews) {
        let is_change = news.pods.iter().any(|pod| self.shows(pod))
            || news.gone.iter().any(|part| self.scene.spotlight.contains(part))
            || !news.nodes.is_empty();

        if news.pods.iter().any(|pod| self.has_just_failed(pod)) {
            self.note_failure(self.now);
        }

        self.cluster.known.take(news);
        if is_change {
            self.note_change();
            self.count_pods();
        }
    }

    fn note_change(&mut self) {
        // A replay reports everything again.
        if self.phase == Phase::Ready {
            self.clock.change(self.now);
        }
    }

    fn count_pods(&mut self) {
        let counts =
            |pod: &&Arc<PodView>| self.shows(pod) && !matches!(pod.state, PodState::Terminating | PodState::Completed);
        let pods: Vec<_> = self.cluster.known.pods.iter().filter(counts).collect();
        let ready = pods.iter().filter(|pod| pod.state == PodState::Ready).count();

        let value = (ready as u32, (pods.len() - ready) as u32);
        if self.has_opened {
            self.record(|chart| *chart == Chart::Pods, self.now / SECOND, value);
        }
    }

    fn record(&mut self, is_it: impl Fn(&Chart) -> bool, second: u64, value: Column) {
        let charts = self.scene.charts.iter().zip(&mut self.series);
        charts.filter(|(chart, _)| is_it(chart)).for_each(|(_, series)| series.record(second, value));
    }
}
