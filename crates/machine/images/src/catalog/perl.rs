//! The part of Perl that the Jobs in the Kubernetes documentation use: they compute π.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("perl", |process, _| Box::pin(run(process)))], ..PLAIN };

/// The maximum number of digits.
const MOST: usize = 10_000;

/// `perl -Mbignum=bpi -wle 'print bpi(2000)'`
async fn run(process: Process) -> i32 {
    let script = process.args.iter().find_map(|word| word.split_once("bpi(")?.1.split_once(')'));
    let Some(digits) = script.and_then(|(digits, _)| digits.trim().parse::<usize>().ok()) else {
        process.eprint("perl: this image computes only `print bpi(N)`\n");
        return 2;
    };
    let digits = digits.clamp(1, MOST);
    // Perl takes somewhat more than a second for every thousand digits.
    process.sleep(digits as u64 * 1_500).await;
    process.print(format!("{}\n", pi(digits))).await;
    0
}

/// Computes π with the spigot algorithm of Rabinowitz and Wagon, rounded to this number of digits.
fn pi(digits: usize) -> String {
    let wanted = digits + 2;
    let length = wanted * 10 / 3 + 1;
    let mut boxes = vec![2_u64; length];
    let (mut found, mut nines, mut held) = (Vec::new(), 0, None::<u8>);
    while found.len() < wanted {
        let mut carry = 0;
        for index in (0..length).rev() {
            let value = boxes[index] * 10 + carry;
            let by = 2 * index as u64 + 1;
            if index == 0 {
                boxes[0] = value % 10;
                carry = value / 10;
            } else {
                boxes[index] = value % by;
                carry = value / by * index as u64;
            }
        }
        match carry {
            9 => nines += 1,
            digit => {
                let up = u8::from(digit == 10);
                found.extend(held.map(|held| held + up));
                found.extend(std::iter::repeat_n(if up == 1 { 0 } else { 9 }, nines));
                (held, nines) = (Some(if up == 1 { 0 } else { digit as u8 }), 0);
            }
        }
    }
    let mut shown: Vec<u8> = found[..digits].to_vec();
    if found[digits] >= 5 {
        for digit in shown.iter_mut().rev() {
            *digit = (*digit + 1) % 10;
            if *digit != 0 {
                break;
            }
        }
    }
    let text: String = shown.iter().map(|digit| char::from(b'0' + digit)).collect();
    if digits == 1 { text } else { format!("{}.{}", &text[..1], &text[1..]) }
}

#[cfg(test)]
mod tests {
    use super::pi;

    #[test]
    fn the_last_digit_of_pi_is_rounded() {
        assert_eq!(pi(1), "3");
        assert_eq!(pi(5), "3.1416");
        assert_eq!(pi(50), "3.1415926535897932384626433832795028841971693993751");
    }
}
