//! The editors as users see them: keys as input, text as output. The expected behavior was recorded with Vim 9.0.

use editor::{Files, Nano, Pager, Start, Step, Vi, key};
use std::cell::RefCell;
use std::collections::BTreeMap;

#[derive(Default)]
struct Disk(RefCell<BTreeMap<String, Vec<u8>>>);

impl Disk {
    fn with(name: &str, text: &str) -> Self {
        let disk = Self::default();
        disk.0.borrow_mut().insert(name.to_owned(), text.as_bytes().to_vec());
        disk
    }

    fn text(&self, name: &str) -> String {
        String::from_utf8(self.0.borrow()[name].clone()).unwrap()
    }
}

impl Files for Disk {
    fn read(&self, name: &str) -> Result<Option<Vec<u8>>, String> {
        Ok(self.0.borrow().get(name).cloned())
    }

    fn write(&self, name: &str, content: &[u8]) -> Result<(), String> {
        self.0.borrow_mut().insert(name.to_owned(), content.to_vec());
        Ok(())
    }
}

/// Translates the key names in the tables.
fn keys(named: &str) -> String {
    let names = [("Esc", '\x1b'), ("CR", '\r'), ("BS", '\x7f'), ("Tab", '\t')];
    let mut keys =
        names.iter().fold(named.to_owned(), |keys, (name, key)| keys.replace(&format!("<{name}>"), &key.to_string()));
    for letter in 'a'..='z' {
        keys = keys.replace(&format!("<C-{letter}>"), &key::ctrl(letter).to_string());
    }
    keys
}

fn vi(words: &[&str], disk: &Disk) -> Vi {
    let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
    Start::of("vi", &words).unwrap().open("", disk).0
}

fn press(vi: &mut Vi, named: &str, disk: &Disk) -> Option<i32> {
    key::decode(&keys(named)).into_iter().find_map(|key| match vi.key(key, disk) {
        Step::Quit(code) => Some(code),
        _ => None,
    })
}

const BREAK: &str = "⏎";

#[test]
fn keys_do_what_they_do_in_vim() {
    let mut lines = include_str!("vim.txt").lines().skip(1).map(|line| line.split_once('\t').unwrap());
    let texts: Vec<String> = lines.by_ref().take(2).map(|(_, text)| text.replace(BREAK, "\n")).collect();
    let mut wrong = Vec::new();
    for (named, expected) in lines {
        let disk = Disk::with("f", &texts[usize::from(named.starts_with('Y'))]);
        let mut vi = vi(&["-u", "NONE", "f"], &disk);
        press(&mut vi, &format!("{}<Esc><Esc>:w!<CR>", &named[1..]), &disk);
        let text = disk.text("f").replace('\n', BREAK);
        if text != expected {
            wrong.push(format!("{named}\n  vim  {expected}\n  here {text}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn scripts_do_what_they_do_in_vim() {
    let mut lines = include_str!("vim-es.txt").lines().skip(1);
    let text = lines.next().unwrap().replace(BREAK, "\n");
    for case in lines {
        let parts: Vec<&str> = case.splitn(4, '\t').collect();
        let disk = Disk::with("f", &text);
        disk.write("g", b"other\n").unwrap();
        let mut vi = vi(&["-es", "f"], &disk);
        let quit = parts[0].split(BREAK).find_map(|line| match vi.script_line(line, &disk) {
            Step::Quit(code) => Some(code),
            _ => None,
        });
        let code = quit.unwrap_or(0).max(vi.code());
        let seen = [code.to_string(), vi.take_output().trim_matches('\n').into(), disk.text("f")];
        assert_eq!(seen.map(|part| part.replace('\n', BREAK)), parts[1..], "{}", parts[0]);
    }
}

#[test]
fn yaml_is_indented_as_it_is_typed_and_a_step_is_undone_at_a_time() {
    let disk = Disk::default();
    let mut vi = vi(&["pod.yaml"], &disk);
    press(&mut vi, "ispec:<CR>containers:<CR>- name: web<CR>image: nginx<Esc>", &disk);
    press(&mut vi, "yypuuu<C-r>:w<CR>", &disk);
    assert_eq!(disk.text("pod.yaml"), "spec:\n  containers:\n    - name: web\n      image: nginx\n");
    assert_eq!(press(&mut vi, "dd:q<CR>", &disk), None, "what was not written is not thrown away");
    assert!(vi.draw(24, 80).text().contains("E37: No write since last change"));
    assert_eq!(press(&mut vi, ":q!<CR>", &disk), Some(0));
}

#[test]
fn what_is_pasted_comes_as_it_is() {
    let disk = Disk::default();
    let mut vi = vi(&["a.yaml"], &disk);
    press(&mut vi, "i\x1b[200~a:\n  b: 1\n  c: 2\x1b[201~<Esc>:x<CR>", &disk);
    assert_eq!(disk.text("a.yaml"), "a:\n  b: 1\n  c: 2\n");
}

#[test]
fn a_macro_that_calls_itself_comes_to_an_end() {
    let disk = Disk::with("f", "x\n");
    let mut vi = vi(&["f"], &disk);
    press(&mut vi, "qa@aq:let<CR>qbyyp@bq@b99999999@b99999999p:g/x/norm @b<CR>", &disk);
    assert!(!vi.draw(1, 1).rows.is_empty());
}

#[test]
fn nano_saves_searches_cuts_and_asks_before_it_ends() {
    let disk = Disk::with("f", "one\ntwo\nthree\n");
    let mut nano = Nano::open("f", 1, editor::Manner::Gnu, &disk);
    let mut press = |named: &str| {
        let mut last = Step::More;
        key::decode(&keys(named)).into_iter().for_each(|key| last = nano.key(key, &disk));
        (last, nano.draw(24, 80).text())
    };
    let (_, screen) = press("");
    assert!(screen.contains("GNU nano") && screen.contains("^X Exit") && screen.contains("Read 3 lines"), "{screen}");
    press("<C-k><C-k><C-w>three<CR><C-e> four<CR><C-u>");
    assert!(press("<C-x>").1.contains("Save modified buffer?"));
    assert_eq!(press("y<CR>").0, Step::Quit(0));
    assert_eq!(disk.text("f"), "three four\none\ntwo\n\n");
}

/// The expected files are those of GNU nano 7.2, apart from the paste.
#[test]
fn nano_does_not_indent_and_ends_with_an_empty_line() {
    let saved = |manner, before: &str, typed: &str| {
        let disk = Disk::with("f.yaml", before);
        let mut nano = Nano::open("f.yaml", 1, manner, &disk);
        let typed = keys(&format!("{typed}<C-s>"));
        key::decode(&typed).into_iter().for_each(|key| _ = nano.key(key, &disk));
        disk.text("f.yaml")
    };

    for (before, typed, after) in [
        ("  a\n", "<C-e><CR>b", "  a\nb\n"),
        ("a: {}\n", "\x1b/x", "a: {}\nx\n"),
        ("a", "\x1b/x<CR>y", "a\nx\ny\n"),
        ("a\n", "<C-n><C-n>x<CR>", "a\nx\n\n"),
        ("a\n", "\x1b/<C-h>x", "ax\n"),
        ("a\n", "<C-e><C-d>x", "ax\n"),
        ("a\n\n", "\x1b/<C-h>x", "a\nx\n"),
        ("", "x", "x\n"),
        ("a\nb\n", "<C-k>\x1b/<C-u>x", "b\na\nx\n"),
        ("a\n", "\x1b/x\x1buy", "a\ny\n"),
        ("a\n", " \t", "   a\n"),
        ("a\n", "\x1b/\x1b[200~b\rc\r\x1b[201~", "a\nb\nc\n"),
    ] {
        assert_eq!(saved(editor::Manner::Gnu, before, typed), after, "{typed:?}");
    }
    assert_eq!(saved(editor::Manner::Indenting, "  a\n", "\x1b/<CR>b"), "  a\n  b\n");
}

#[test]
fn a_pager_finds_its_way_in_a_long_text() {
    let mut pager = Pager::new("log", "", false);
    (1..=500).for_each(|line| pager.add(&format!("line {line}\n")));
    pager.end();
    let top = |pager: &mut Pager| pager.draw(24, 80).text().lines().next().unwrap().to_owned();
    let mut after = |named: &str| {
        key::decode(&keys(named)).into_iter().for_each(|key| assert!(pager.key(key)));
        top(&mut pager)
    };
    assert_eq!(after(""), "line 1");
    assert_eq!(after(" "), "line 24");
    assert_eq!(after("G"), "line 478");
    assert_eq!(after("g/line 3.7<CR>n"), "line 317");
    assert_eq!(after("100gk"), "line 99");
    assert!(!pager.key('q'));
}

#[test]
fn the_ruler_fits_into_its_row_while_a_command_has_wide_characters() {
    let disk = Disk::with("f", "one\n");
    let mut vi = vi(&["f"], &disk);
    for key in key::decode("d/日本語日本語日本語") {
        vi.key(key, &disk);
    }

    let picture = vi.draw(24, 80);
    assert!(
        picture.text().contains("d/日本語") && picture.rows.iter().all(|row| row.width <= 80),
        "{}",
        picture.text()
    );
}

#[test]
fn whatever_is_pressed_there_is_a_screen_with_a_cursor_on_it() {
    let pieces: Vec<&str> = "d y c w b e 0 $ G gg { } % iw a( i\" ip x p P J r ~ u <C-r> . v V <C-v> o O i a A I <Esc> <Esc> <CR> : / ? n * \
        %s/ s/ /g /gc g/ norm ! 1,3 '<,'> 99 日 <Tab> q @a <C-a> <C-x> <C-w> <C-u> <C-k> <C-o> <C-d> > < gU gn ma 'a fe ; z. \
        <BS> R set~nowrap<CR> set~et~sw=3<CR> \\( \\zs \\n [ * e!<CR> \x1b[A \x1b[B \x1b[C \x1b[D \x1b[3~ \x1b[200~ \x1b[201~"
        .split_whitespace()
        .collect();
    let mut random = sample::seed();
    let mut next = |below: usize| {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (random >> 33) as usize % below
    };
    for _ in 0..150 {
        let named: String = (0..40).map(|_| pieces[next(pieces.len())].replace('~', " ")).collect();
        let disk = Disk::with("f.yaml", "one two\n\n  three: (four) \"five\"\n\tseven: 日本語\n- a: b\n");
        let (mut vi, mut nano) = (vi(&["f.yaml"], &disk), Nano::open("f.yaml", 1, editor::Manner::Gnu, &disk));
        let mut pager = Pager::new("f", "", false);
        pager.add(&"a long line of text\n".repeat(50));
        for key in key::decode(&keys(&named)) {
            let (rows, columns) = [(24, 80), (6, 20)][next(2)];
            if let Step::Run { .. } = vi.key(key, &disk) {
                vi.ran("some\noutput\n");
            }
            nano.key(key, &disk);
            pager.key(key);
            for picture in [vi.draw(rows, columns), nano.draw(rows, columns), pager.draw(rows, columns)] {
                assert!(picture.cursor.0 < rows && picture.cursor.1 < columns, "{named}: {:?}", picture.cursor);
                let widest = picture.rows.iter().map(|row| row.width).max().unwrap_or(0);
                assert!(picture.rows.len() <= rows && widest <= columns, "{named}: {}", picture.text());
            }
        }
    }
}
