//! Who has which seat in a room of the diagram. A guest keeps its seat, and finds it again when you look back.

use fnv1a::Fnv64;

/// The number of guests that a room remembers, besides one for each seat.
const REMEMBERED_MAX: usize = 128;

/// Who gives way to whom in a full room, from least to most important.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// It only has a seat that nobody else needs.
    Spare,
    Usual,
    Named,
    Troubled,
}

/// A pod, or an owner that wants a tint.
#[derive(Clone, Copy, Debug)]
pub struct Guest {
    key: u64,
    pub weight: Weight,
    /// Whether it waits for its own seat rather than take a narrow one. Something has to count it meanwhile.
    pub may_wait: bool,
}

impl Guest {
    pub fn new(name: &str, weight: Weight) -> Self {
        Self { key: Fnv64::of(name.as_bytes()), weight, may_wait: true }
    }
}

/// The memory of one room: the keys of its guests with their seats, the most recently seen first.
#[derive(Clone, Debug, Default)]
pub struct Seating(Vec<(u64, usize)>);

impl Seating {
    /// The memory as a line of text.
    pub fn written(&self) -> String {
        self.0.iter().fold(String::new(), |line, (key, seat)| line + &format!("{key}:{seat} "))
    }

    /// Reads what [`Self::written`] returns, and skips anything else.
    pub fn read(line: &str) -> Self {
        let pairs = line.split(' ').filter_map(|pair| pair.split_once(':'));
        Self(pairs.filter_map(|(key, seat)| Some((key.parse().ok()?, seat.parse().ok()?))).collect())
    }

    /// Returns the index of the guest on each seat. After the `wide` seats come the narrow ones, each of which is a part
    /// of the wide one that `hosts` has for it.
    pub fn seat(&mut self, guests: &[Guest], wide: usize, hosts: &[usize]) -> Vec<Option<usize>> {
        let mut seats = vec![None; wide + hosts.len()];
        for (key, seat) in &self.0 {
            if let Some(free @ None) = seats.get_mut(*seat) {
                *free = guests.iter().position(|guest| guest.key == *key);
            }
        }

        // A highlight must not decide who sits where, so weights only count once the wide seats are taken.
        for (index, guest) in guests.iter().enumerate() {
            if guest.weight > Weight::Spare
                && !seats.contains(&Some(index))
                && let Some(seat) = seats[..wide].iter().position(Option::is_none)
            {
                seats[seat] = Some(index);
            }
        }
        for weight in [Weight::Troubled, Weight::Named, Weight::Usual, Weight::Spare] {
            for (index, guest) in guests.iter().enumerate() {
                if guest.weight == weight
                    && !seats.contains(&Some(index))
                    && let Some(seat) = self.find(guest, guests, &seats, hosts)
                {
                    seats[seat] = Some(index);
                }
            }
        }

        for (seat, guest) in seats.iter().enumerate() {
            let Some(key) = guest.map(|index| guests[index].key) else { continue };
            self.0.retain(|(known, _)| *known != key);
            self.0.insert(0, (key, seat));
        }
        self.0.truncate(REMEMBERED_MAX + seats.len());
        seats
    }

    /// The seat for a guest who has none: a free one, or that of a lesser guest.
    fn find(&self, guest: &Guest, guests: &[Guest], seats: &[Option<usize>], hosts: &[usize]) -> Option<usize> {
        let wide = seats.len() - hosts.len();
        let weight = |seat: &usize| seats[*seat].map(|index| guests[index].weight);

        if let Some((_, own)) = self.0.iter().find(|(key, seat)| *key == guest.key && *seat < seats.len())
            && (guest.may_wait || weight(own) < Some(guest.weight))
        {
            return Some(*own).filter(|own| weight(own) < Some(guest.weight));
        }

        let yields = |seat: &usize| weight(seat) < Some(guest.weight);
        let lesser = (0..wide).filter(yields).min_by_key(weight);
        let is_cheap = lesser.is_some_and(|seat| weight(&seat) <= Some(Weight::Spare));
        if is_cheap || guest.weight == Weight::Spare {
            return lesser;
        }

        // A guest in trouble keeps its whole seat the longest.
        let cost = |seat: &usize| (weight(seat), weight(&hosts[seat - wide]) > Some(Weight::Usual));
        let narrow = (wide..seats.len()).filter(yields).min_by_key(cost);
        narrow.filter(|seat| weight(seat) <= Some(Weight::Spare)).or(lesser).or(narrow)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Seats a guest for each letter in a room for four. A capital is in trouble.
    fn seat(seating: &mut Seating, names: &str) -> String {
        let names: Vec<char> = names.chars().collect();
        let weight = |name: &char| if name.is_uppercase() { Weight::Troubled } else { Weight::Usual };
        let guests: Vec<Guest> = names.iter().map(|name| Guest::new(&name.to_string(), weight(name))).collect();
        seating.seat(&guests, 2, &[0, 1]).iter().map(|seat| seat.map_or('.', |index| names[index])).collect()
    }

    #[test]
    fn a_new_guest_takes_a_free_seat_and_the_past_has_its_old_ones() {
        let mut seating = Seating::default();
        let seen = ["xy", "axy", "ay", "aby", "axy"].map(|names| seat(&mut seating, names));
        assert_eq!(seen, ["xy..", "xya.", ".ya.", "bya.", "xya."]);
    }

    #[test]
    fn a_written_memory_has_the_same_seats_even_if_it_is_damaged() {
        let mut seating = Seating::default();
        seat(&mut seating, "abc");
        assert_eq!(seat(&mut Seating::read(&(seating.written() + "7:900 x:1 :")), "c"), "..c.");
    }

    #[test]
    fn a_guest_in_trouble_borrows_a_seat_in_a_full_room() {
        let mut seating = Seating::default();
        assert_eq!(["abcde", "abcdeF", "abcde"].map(|names| seat(&mut seating, names)), ["abcd", "Fbcd", "abcd"]);
    }
}
