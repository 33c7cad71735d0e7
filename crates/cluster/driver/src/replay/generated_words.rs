//! Maps generated words of a stored session to those of this world.
//!
//! People read the name of a pod, the id of a member or an address from the screen and type it. When another release
//! replays the stored session, the world may generate different words. The typed word is then replaced with the one
//! that the same commands have shown in this world.

use protocol::ConsoleChunk;
use sorted::SortedMap;
use std::collections::VecDeque;

/// The most generated words to remember.
const WORDS_MAX: usize = 20_000;
/// How much text before a word is remembered, in characters.
const CONTEXT: usize = 12;
/// The alphabet of generated names (k8s.io/apimachinery/pkg/util/rand).
const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";

/// The kind of a generated word. A word can only replace one of the same kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// A name from `generateName` or a ReplicaSet, with the part before the first generated one.
    Generated,
    /// This many hexadecimal digits, in pairs.
    Hex(usize),
    Lease,
    /// A UUID with the number of characters before it, as in the name of a volume.
    Uuid(usize),
    /// A kubeadm token: `abcdef.0123456789abcdef`.
    BootstrapToken,
    /// An etcd token: sixteen letters and the index of an entry.
    LoginToken,
    PodAddress,
    ServiceAddress,
    NodePort,
    TemporaryFile,
    Number,
}

/// A word that was shown.
struct ShownWord {
    word: String,
    kind: Kind,
    /// The text right before it.
    before: String,
    /// The number of lines typed before it was shown.
    moment: u32,
}

/// Replaces typed words with those that the terminals have shown.
#[derive(Default)]
pub(crate) struct Translator {
    shown: VecDeque<ShownWord>,
    /// The replacements of typed words.
    known: SortedMap<String, String>,
    moment: u32,
}

impl Translator {
    /// Creates an empty translator. `known` lists words that exist in every world of this kind and only stand for
    /// themselves.
    pub fn of(known: impl Iterator<Item = String>) -> Self {
        Self { known: known.map(|word| (word.clone(), word)).collect(), ..Self::default() }
    }

    /// Remembers the output since the last line.
    pub fn read(&mut self, chunks: &[ConsoleChunk]) {
        let printed = chunks.iter().filter(|chunk| chunk.stream.is_output());
        for line in printed.flat_map(|chunk| chunk.text.lines()) {
            for (at, word) in words(line) {
                let Some(kind) = kind(word, line) else { continue };
                let before = line[..at].chars().rev().take(CONTEXT).collect();
                self.shown.push_back(ShownWord { word: word.to_owned(), kind, before, moment: self.moment });
                if self.shown.len() > WORDS_MAX {
                    self.shown.pop_front();
                }
            }
        }
    }

    /// Translates a typed line to this world.
    pub fn translate(&mut self, line: &str) -> String {
        let mut translated = String::new();
        let mut end = 0;
        for (at, word) in words(line) {
            let Some(kind) = kind(word, line) else { continue };
            let refers = is_reference(kind, &line[..at]);
            if kind == Kind::Number && !refers {
                continue;
            }
            if !self.known.contains_key(word) {
                let meant =
                    self.find_replacement(word, kind, &line[..at]).filter(|_| refers).unwrap_or(word).to_owned();
                self.known.insert(word.to_owned(), meant);
            }
            translated.push_str(&line[end..at]);
            translated.push_str(self.known.get(word).map_or(word, String::as_str));
            end = at + word.len();
        }
        self.moment += 1;
        translated + &line[end..]
    }

    /// Finds the word that a typed one stands for. Among the last words of its kind that were shown together and are
    /// not assigned yet, it is the one at the same position, or the most similar one.
    fn find_replacement(&self, word: &str, kind: Kind, before: &str) -> Option<&str> {
        let is_free = |shown: &ShownWord| !self.known.iter().any(|(_, meant)| *meant == shown.word);
        let fits = |shown: &&ShownWord| shown.kind == kind && is_like(kind, &shown.word, word) && is_free(shown);
        let last = self.shown.iter().rev().find(fits)?.moment;
        let all = || self.shown.iter().filter(move |shown| shown.moment == last).filter(fits);
        if all().any(|shown| shown.word == word) {
            return None;
        }
        let alike = |shown: &&ShownWord| {
            let place = shown.before.chars().zip(before.chars().rev()).take_while(|(a, b)| a == b).count();
            (place, shown.word.bytes().zip(word.bytes()).take_while(|(a, b)| a == b).count())
        };
        all().rev().max_by_key(alike).map(|shown| &*shown.word)
    }
}

/// The words of a line that could be generated, each with its position.
fn words(line: &str) -> impl Iterator<Item = (usize, &str)> {
    let is_part = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.');
    let bytes = line.as_bytes();
    let mut at = 0;
    std::iter::from_fn(move || {
        while at < bytes.len() && !is_part(bytes[at]) {
            at += 1;
        }
        let begin = at;
        while at < bytes.len() && is_part(bytes[at]) {
            at += 1;
        }
        // A sentence ends with a full stop, and an option begins with dashes.
        let word = line.get(begin..at)?.trim_end_matches('.');
        let flags = word.len() - word.trim_start_matches('-').len();
        (begin < at).then(|| (begin + flags, &word[flags..]))
    })
}

fn kind(word: &str, line: &str) -> Option<Kind> {
    let bytes = word.as_bytes();
    let all = |part: &[u8], test: fn(&u8) -> bool| !part.is_empty() && part.iter().all(test);
    let is_hex = |part: &[u8]| all(part, |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    let has_digit = bytes.iter().any(u8::is_ascii_digit);
    if all(bytes, u8::is_ascii_digit) && bytes.len() < 13 {
        let number = word.parse().unwrap_or(0);
        return Some(if (30_000..32_768).contains(&number) { Kind::NodePort } else { Kind::Number });
    }
    if bytes.len() >= 13 && is_hex(bytes) {
        let is_lease = bytes.len() < 17 && line.contains("lease");
        return Some(if is_lease { Kind::Lease } else { Kind::Hex(bytes.len().div_ceil(2)) });
    }
    if let Some((front, back)) = word.split_once('.') {
        let (front, back) = (front.as_bytes(), back.as_bytes());
        let is_small = |byte: &u8| byte.is_ascii_digit() || byte.is_ascii_lowercase();
        return match (front.len(), back.len()) {
            (6, 16) if front.iter().chain(back).all(is_small) => Some(Kind::BootstrapToken),
            (16, _) if all(front, u8::is_ascii_alphabetic) && all(back, u8::is_ascii_digit) => Some(Kind::LoginToken),
            (3, 10) if front == b"tmp" => Some(Kind::TemporaryFile),
            _ => address(word),
        };
    }
    if has_digit && word.rsplit('-').map(str::len).take(5).eq([12, 4, 4, 4, 8]) {
        return Some(Kind::Uuid(word.len()));
    }
    (made_up_from(word) < word.len()).then_some(Kind::Generated)
}

fn address(word: &str) -> Option<Kind> {
    let numbers: Vec<u8> = word.split('.').map(|part| part.parse().ok()).collect::<Option<_>>()?;
    match numbers[..] {
        // An IP range is configured, not generated.
        [.., 0] => None,
        [10, 244, ..] => Some(Kind::PodAddress),
        // The addresses of the API server and of the DNS server are fixed.
        [10, 96, 0, 1 | 10] => None,
        [10, 96..112, _, _] => Some(Kind::ServiceAddress),
        _ => None,
    }
}

/// The words in a line that look like results of `generateName`, each split into the prefix and the generated part.
pub(crate) fn generated_names(line: &str) -> impl Iterator<Item = (&str, &str)> {
    let is_generated =
        |(_, word): &(usize, &str)| word.len() - made_up_from(word) > 5 && word.as_bytes()[word.len() - 6] == b'-';
    words(line).filter(is_generated).map(|(_, word)| word.split_at(word.len() - 5))
}

/// The position where the generated end of a name begins: `-6d4cf56db6-x8k2p` in `web-6d4cf56db6-x8k2p`.
fn made_up_from(name: &str) -> usize {
    let mut end = name.len();
    while let Some(dash) = name[..end].rfind('-').filter(|dash| *dash > 0) {
        let part = &name.as_bytes()[dash + 1..end];
        let is_generated = part.iter().all(|byte| LETTERS.contains(byte));
        let fits = match part.len() {
            5 => is_generated && end == name.len(),
            // The hash of a template, or the scheduled minute of a CronJob.
            7..=10 => is_generated || part.iter().all(u8::is_ascii_digit),
            _ => false,
        };
        if !fits {
            break;
        }
        end = dash;
    }
    end
}

/// Whether two words of a kind can name the same thing.
fn is_like(kind: Kind, one: &str, other: &str) -> bool {
    match kind {
        Kind::Generated => {
            let parts = |name: &str| name.split('-').count();
            one[..made_up_from(one)] == other[..made_up_from(other)] && parts(one) == parts(other)
        }
        Kind::Number => {
            let size = |word: &str| word.parse::<u64>().unwrap_or(0);
            size(other) > 20 && (size(other) / 3..size(other) * 3).contains(&size(one))
        }
        _ => true,
    }
}

/// Whether a typed word is a reference, judging by the text before it. Most numbers are just numbers, and some
/// addresses and ports are chosen by the person who types them.
fn is_reference(kind: Kind, before: &str) -> bool {
    let before = before.trim_end_matches([' ', '=', '"', '\'', ':']);
    let ends = |words: &[&str]| words.iter().any(|word| before.ends_with(word));
    match kind {
        Kind::Number => ends(&["--rev", "compaction", "compact", "resourceVersion", "kill", "kill -9", "--pid"]),
        Kind::NodePort | Kind::ServiceAddress => !ends(&["nodePort", "node-port", "clusterIP", "clusterip"]),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::TerminalId;

    fn shown(translator: &mut Translator, text: &str) {
        let (terminal, stream) = (TerminalId(0), protocol::Stream::Out);
        translator.read(&[ConsoleChunk { terminal, stream, text: text.into(), command: 1 }]);
        translator.moment += 1;
    }

    /// Checks the translation of a line after the given screens.
    fn check(screens: &[&str], typed: &str, expected: &str) {
        let mut translator = Translator::default();
        screens.iter().for_each(|text| shown(&mut translator, text));
        assert_eq!(translator.translate(typed), expected, "after {screens:?}");
    }

    #[test]
    fn generated_words_are_replaced_with_those_shown_here() {
        let pods = "NAME READY\nweb-6d4cf56db6-x8k2p 1/1\nweb-6d4cf56db6-zz2kp 1/1\ndb-7c9f8b6d5-4vwxz 1/1\n";
        check(&[pods], "kubectl logs web-6d4cf56db6-29s5f", "kubectl logs web-6d4cf56db6-x8k2p");
        check(&[pods], "kubectl logs db-7c9f8b6d5-29s5f", "kubectl logs db-7c9f8b6d5-4vwxz");
        check(&[pods], "kubectl logs pod/web-5b5fbd8589-29s5f > x", "kubectl logs pod/web-6d4cf56db6-x8k2p > x");
        check(&[pods], "kubectl logs web-6d4cf56db6-zz2kp", "kubectl logs web-6d4cf56db6-zz2kp");
        check(
            &["lease 694d9b3a3c0b1e07 granted with TTL(60s)"],
            "etcdctl put --lease=694d9b3a3c0b1f22 a b",
            "etcdctl put --lease=694d9b3a3c0b1e07 a b",
        );
        check(&["web ClusterIP 10.96.3.4 <none> 80/TCP"], "curl -s 10.101.7.8:80", "curl -s 10.96.3.4:80");
        check(&["web NodePort 10.96.3.4 <none> 80:31000/TCP"], "curl 172.18.0.11:32100", "curl 172.18.0.11:31000");
        check(&["/tmp/tmp.abcdefghij"], "rm /tmp/tmp.ABCDEFGHIJ", "rm /tmp/tmp.abcdefghij");
        let join = "key:\n0f1e0f1e0f1e0f1e0f1e0f1e0f1e0f1e\njoin --hash sha256:1f1e0f1e0f1e0f1e0f1e0f1e0f1e0f1e";
        check(
            &[join],
            "join --hash sha256:222e0f1e0f1e0f1e0f1e0f1e0f1e0f1e",
            "join --hash sha256:1f1e0f1e0f1e0f1e0f1e0f1e0f1e0f1e",
        );
        check(&["1234"], "etcdctl get --rev=1000 a", "etcdctl get --rev=1234 a");
    }

    #[test]
    fn other_words_are_not_replaced() {
        let pods = "web-6d4cf56db6-x8k2p 1/1 10.244.1.2 31000";
        for typed in [
            "etcdctl put greeting 'Hello, etcd'",
            "kubectl get pods -l app=web --sort-by=.metadata.name",
            "kubectl create service nodeport web --tcp=80 --node-port=30080",
            "etcdctl put a 1234; seq 100 1000",
            "curl 172.18.0.11:80 127.0.0.1:2379",
            "kubectl logs api-6d4cf56db6-29s5f",
            "kubeadm init --pod-network-cidr=10.244.0.0/16 --service-cidr=10.96.0.0/12",
        ] {
            check(&[pods, "99 1000"], typed, typed);
        }
    }

    #[test]
    fn different_words_get_different_replacements() {
        let mut translator = Translator::default();
        shown(&mut translator, "web-6d4cf56db6-x8k2p\nweb-6d4cf56db6-zz2kp\n");
        let typed = "kubectl delete pod web-6d4cf56db6-bbbbb web-6d4cf56db6-ccccc";
        let translated = "kubectl delete pod web-6d4cf56db6-x8k2p web-6d4cf56db6-zz2kp";
        assert_eq!(translator.translate(typed), translated);
        shown(&mut translator, "web-6d4cf56db6-ddddd\nweb-6d4cf56db6-fffff\n");
        assert_eq!(
            translator.translate("kubectl get pod web-6d4cf56db6-bbbbb"),
            "kubectl get pod web-6d4cf56db6-x8k2p"
        );
    }
}
