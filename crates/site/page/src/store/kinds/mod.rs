//! The kinds of small records, with their formats. To add a setting, give it a line in the table. Any other record also
//! needs a rule in [`Kind::merge`]. Export and import then include it.

pub mod answers;
pub mod by_name;
pub mod drills;
pub mod edits;
pub mod exams;
pub mod incidents;
pub mod lab_exam;
pub mod labs;
pub mod learning;
mod levels;
pub mod texts;

macro_rules! kinds {
    (
        work { $($(#[$doc:meta])* $name:ident: $key:literal, $noun:literal;)* }
        settings { $($(#[$setting_doc:meta])* $setting:ident: $setting_key:literal;)* }
    ) => {
        /// A pattern that matches all settings.
        macro_rules! any_setting {
            () => { $(Kind::$setting)|* };
        }

        /// A kind of small record. The store has one text of each.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Kind {
            $($(#[$doc])* $name,)*
            $($(#[$setting_doc])* $setting,)*
        }

        impl Kind {
            pub(super) const ALL: &[Self] = &[$(Self::$name,)* $(Self::$setting,)*];

            /// Its name in `localStorage` and in backups, which never changes.
            pub(super) fn key(self) -> &'static str {
                match self {
                    $(Self::$name => $key,)*
                    $(Self::$setting => $setting_key,)*
                }
            }

            /// What the messages of export and import call it.
            pub(super) fn noun(self) -> &'static str {
                match self {
                    $(Self::$name => $noun,)*
                    any_setting!() => "settings",
                }
            }
        }
    };
}

kinds! {
    work {
        /// See [`labs`].
        Labs: "kubarium.progress", "progress in labs";
        /// See [`learning`].
        Learning: "kubarium.learning", "progress in tracks";
        /// See [`learning::Levels`].
        Levels: "kubarium.levels", "progress in tracks";
        /// See [`drills`].
        Drills: "kubarium.drills", "progress in drills";
        /// The tickets of the resolved incidents, one on each line. Those of the days make the streak.
        Incidents: "kubarium.incidents", "resolved incidents";
        /// See [`incidents`].
        IncidentResults: "kubarium.incident-results", "results of incidents";
        /// See [`exams`].
        Exams: "kubarium.exams", "exams";
        /// See [`crate::kept::exam`].
        ExamTasks: "kubarium.exam-tasks", "exams";
        /// In the format of [`exams`].
        Trials: "kubarium.trials", "trials";
        /// See [`crate::kept::exam`].
        TrialTasks: "kubarium.trial-tasks", "trials";
        /// See [`answers`].
        TrialAnswers: "kubarium.trial-answers", "trials";
        /// [`texts`] in the format of [`lab_exam`].
        LabExam: "kubarium.exam", "exams";
        /// The [`texts`] of `/write`.
        LabDrafts: "kubarium.draft", "drafts of labs";
        /// See [`edits`].
        Edits: "kubarium.edits", "unsaved files";
    }
    settings {
        /// See `room::Sizes`.
        Panes: "kubarium.panes";
        /// The layout of the labs and of each incident, [`by_name`].
        Layouts: "kubarium.layouts";
        /// The opened hints of each lab and incident, [`by_name`].
        Hints: "kubarium.hints";
        /// The selected filters of `/labs`, one on each line.
        Filters: "kubarium.labs";
        /// `light` or `dark`.
        Theme: "kubarium.theme";
        /// `on` or `off`.
        Tips: "kubarium.tips";
        /// Whether what you type outside of a field goes to the prompt: `true` or `false`.
        TypingAnywhere: "kubarium.typing-anywhere";
    }
}

impl Kind {
    /// A record with everything of both; `ours` wins where only one can. Either may be empty, and `theirs` is untrusted.
    /// Merging the same text again must change nothing.
    ///
    /// # Errors
    /// Why `theirs` is invalid, as the end of a sentence.
    pub(super) fn merge(self, ours: &str, theirs: &str) -> Result<String, String> {
        match self {
            Self::Labs => labs::merge(ours, theirs),
            Self::Learning => Ok(learning::merge(ours, theirs)),
            Self::Levels => Ok(levels::merge(ours, theirs)),
            Self::Drills => Ok(drills::merge(ours, theirs)),
            Self::Incidents | Self::IncidentResults => Ok(texts::union(ours, theirs, "\n") + "\n"),
            Self::Exams | Self::Trials => exams::merge(ours, theirs),
            Self::TrialAnswers => Ok(answers::merge(ours, theirs)),
            Self::ExamTasks | Self::TrialTasks | Self::LabExam | Self::LabDrafts | Self::Edits => {
                Ok(texts::merge(ours, theirs))
            }
            any_setting!() => Ok(if ours.is_empty() { theirs } else { ours }.to_owned()),
        }
    }

    /// Whether the page asks before it closes with this text unwritten.
    pub(super) fn is_work(self, text: &str) -> bool {
        match self {
            any_setting!() => false,
            // Merely opening a note also changes this record.
            Self::Learning => learning::has_results(text),
            _ => true,
        }
    }
}
