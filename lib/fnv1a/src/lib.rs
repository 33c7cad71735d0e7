//! The hash function FNV-1a, as in Go's `hash/fnv`. Its values are the same on every machine and in every release, so
//! they can be stored. It is not secure.

#![forbid(unsafe_code)]

macro_rules! fnv {
    ($name:ident, $word:ty, $offset_basis:literal, $prime:literal) => {
        /// The hash of the input so far. Begin with [`Self::EMPTY`], or with any number as a seed.
        #[derive(Clone, Copy, Debug)]
        #[must_use]
        pub struct $name(pub $word);

        impl $name {
            /// The hash of no input: the offset basis.
            pub const EMPTY: Self = Self($offset_basis);

            /// The hash of these bytes alone.
            pub fn of(bytes: &[u8]) -> $word {
                Self::EMPTY.bytes(bytes).0
            }

            /// Adds bytes to the input.
            pub fn bytes(self, bytes: &[u8]) -> Self {
                bytes.iter().fold(self, |hash, byte| hash.word((*byte).into()))
            }

            /// Adds a whole word in one round, which differs from adding its bytes.
            #[inline]
            pub fn word(self, word: $word) -> Self {
                Self((self.0 ^ word).wrapping_mul($prime))
            }
        }
    };
}

fnv!(Fnv32, u32, 0x811c_9dc5, 0x0100_0193);
fnv!(Fnv64, u64, 0xcbf2_9ce4_8422_2325, 0x0100_0000_01b3);
fnv!(Fnv128, u128, 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d, 0x0100_0000_0000_0000_0000_013b);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_are_the_published_ones() {
        assert_eq!(Fnv32::of(b"foobar"), 0xbf9c_f968);
        assert_eq!(Fnv64::of(b"foobar"), 0x8594_4171_f739_67e8);
        assert_eq!(Fnv128::of(b"foobar"), 0x343e_1662_793c_64bf_6f0d_3597_ba44_6f18);
    }

    #[test]
    fn a_hash_continues_from_its_seed() {
        assert_eq!(Fnv64(Fnv64::of(b"foo")).bytes(b"bar").0, Fnv64::of(b"foobar"));
    }

    #[test]
    fn a_word_takes_one_round() {
        assert_eq!(Fnv32(1).word(0x101).0, 0x0001_9300);
    }
}
