use crate::read::{self, Error, Message, Raw};
use crate::{Encoder, write};

#[test]
fn the_encoder_omits_zero_values() {
    assert_eq!(Encoder::new().uint(1, 300).int(2, 0).bytes(3, b"a").finish(), [0x08, 0xac, 0x02, 0x1a, 1, b'a']);
    assert_eq!(Encoder::new().int(1, -1).finish().len(), 11);
}

#[test]
fn integers_of_every_length_are_read_back() {
    for value in (0..64).flat_map(|bit| [(1 << bit) - 1, 1 << bit]).chain([u64::MAX]) {
        let mut out = Vec::new();
        write::unsigned(1, value, &mut out);
        assert_eq!(out.len() as u64, 1 + write::varint_len(value));
        assert!(matches!(read::fields(&out).next(), Some(Ok((1, Raw::Varint(found)))) if found == value));
    }
}

#[test]
fn fields_are_found_by_number_and_the_last_value_counts() {
    let mut out = vec![0x25, 0, 0, 0, 0];
    write::integer(1, 7, &mut out);
    write::double(2, 1.5, &mut out);
    write::delimited(300, &[1, 0x96, 1], &mut out);
    write::integer(1, -2, &mut out);
    let message = Message::of(&[Raw::Delimited(&out)]).unwrap();
    assert_eq!(read::integer(&message.get(1)), Ok(-2));
    assert_eq!(read::double(&message.get(2)), Ok(1.5));
    assert_eq!(read::integer(&message.get(3)), Ok(0));
    assert_eq!(read::bytes(&message.get(1)), Err(Error::WrongType));
    assert!(matches!(read::unpacked(&message.get(300)).unwrap()[..], [Raw::Varint(1), Raw::Varint(150)]));
}

#[test]
fn reading_ends_at_the_first_error() {
    for (bytes, error) in [
        (&[0x08][..], Error::Truncated),
        (&[0x0a, 5, 1], Error::Truncated),
        (&[0xff; 11], Error::Overflow),
        (&[0, 0], Error::IllegalTag),
        (&[0x0b, 0x08, 1], Error::IllegalType(3)),
    ] {
        assert_eq!(read::fields(bytes).map(Result::err).collect::<Vec<_>>(), [Some(error)]);
    }
}
