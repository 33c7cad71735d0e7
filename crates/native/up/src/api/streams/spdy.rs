//! The frames of SPDY/3.1 that client-go uses. Like its library, this has no flow control.

use miniz_oxide::inflate::stream::{InflateState, inflate};
use miniz_oxide::{DataFormat, MZFlush};

const SYN_STREAM: u16 = 1;
const SYN_REPLY: u16 = 2;
const RST_STREAM: u16 = 3;
const PING: u16 = 6;
const FIN: u8 = 1;
/// The most bytes of the headers of a stream.
const HEADERS_MAX: usize = 4096;
/// The most bytes in a frame that is sent.
pub const DATA_MAX: usize = 32 << 10;

/// The dictionary for the compression of headers (section 2.6.10.1 of the protocol): words with their lengths, then text.
const WORDS: &str = "options,head,post,put,delete,trace,accept,accept-charset,accept-encoding,accept-language,\
    accept-ranges,age,allow,authorization,cache-control,connection,content-base,content-encoding,content-language,\
    content-length,content-location,content-md5,content-range,content-type,date,etag,expect,expires,from,host,if-match,\
    if-modified-since,if-none-match,if-range,if-unmodified-since,last-modified,location,max-forwards,pragma,\
    proxy-authenticate,proxy-authorization,range,referer,retry-after,server,te,trailer,transfer-encoding,upgrade,\
    user-agent,vary,via,warning,www-authenticate,method,get,status,200 OK,version,HTTP/1.1,url,public,set-cookie,\
    keep-alive,origin";
const TEXT: &str = "100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505\
    203 Non-Authoritative Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidden\
    404 Not Found500 Internal Server Error501 Not Implemented503 Service UnavailableJan Feb Mar Apr May Jun Jul Aug \
    Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,\
    application/xml,application/xhtml+xml,text/plain,text/javascript,publicprivatemax-age=gzip,deflate,sdch\
    charset=utf-8charset=iso-8859-1,utf-,*,enq=0.";

/// A frame from the client.
#[derive(Debug, PartialEq)]
pub enum Frame {
    Open {
        stream: u32,
        headers: Vec<(String, String)>,
    },
    Data {
        stream: u32,
        data: Vec<u8>,
        is_last: bool,
    },
    Reset {
        stream: u32,
    },
    /// A frame that has to be sent back.
    Ping(Vec<u8>),
    Other,
}

/// Reads and writes the frames of one connection.
#[derive(Default)]
pub struct Framer {
    received: Vec<u8>,
    /// The headers of all frames form one compressed stream in each direction.
    inflater: Option<Box<InflateState>>,
    has_replied: bool,
}

fn dictionary() -> Vec<u8> {
    let word = |word: &str| [&(word.len() as u32).to_be_bytes(), word.as_bytes()].concat();
    WORDS.split(',').flat_map(word).chain(TEXT.bytes()).collect()
}

/// A block of DEFLATE without compression.
fn stored(bytes: &[u8]) -> Vec<u8> {
    let length = bytes.len() as u16;
    [&[0][..], &length.to_le_bytes(), &(!length).to_le_bytes(), bytes].concat()
}

fn frame(first: u32, flags: u8, payload: &[u8]) -> Vec<u8> {
    [&first.to_be_bytes(), &(u32::from(flags) << 24 | payload.len() as u32).to_be_bytes(), payload].concat()
}

fn number(bytes: &[u8]) -> Option<(u32, &[u8])> {
    bytes.split_first_chunk().map(|(number, rest)| (u32::from_be_bytes(*number), rest))
}

/// The value of a header of a stream.
pub fn header<'a>(headers: &'a [(String, String)], name: &str) -> Option<&'a str> {
    headers.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
}

/// Frames with data for a stream. `is_last` closes it.
pub fn data(stream: u32, bytes: &[u8], is_last: bool) -> Vec<u8> {
    let frames = bytes.chunks(DATA_MAX).map(|chunk| frame(stream, 0, chunk));
    frames.chain(is_last.then(|| frame(stream, FIN, &[]))).collect::<Vec<_>>().concat()
}

impl Framer {
    pub fn receive(&mut self, bytes: &[u8]) {
        self.received.extend(bytes);
    }

    /// The next frame, once it is complete.
    pub fn read(&mut self) -> Result<Option<Frame>, &'static str> {
        let head = number(&self.received).and_then(|(first, rest)| Some((first, number(rest)?.0)));
        let length = |second: u32| 8 + (second & 0xff_ffff) as usize;
        let Some((first, second)) = head.filter(|(_, second)| self.received.len() >= length(*second)) else {
            return Ok(None);
        };
        let rest = self.received.split_off(length(second));
        let whole = std::mem::replace(&mut self.received, rest);
        if first >> 31 == 0 {
            return Ok(Some(Frame::Data {
                stream: first,
                data: whole[8..].to_vec(),
                is_last: (second >> 24) as u8 & FIN != 0,
            }));
        }
        let frame = match first as u16 {
            SYN_STREAM => number(&whole[8..])
                .and_then(|(stream, rest)| Some(Frame::Open { stream, headers: self.headers(rest.get(6..)?)? })),
            RST_STREAM => number(&whole[8..]).map(|(stream, _)| Frame::Reset { stream }),
            PING => Some(Frame::Ping(whole)),
            _ => Some(Frame::Other),
        };
        frame.map(Some).ok_or("a frame of SPDY is damaged")
    }

    fn headers(&mut self, mut block: &[u8]) -> Option<Vec<(String, String)>> {
        let mut plain = [0; HEADERS_MAX];
        if self.inflater.is_none() {
            // The library has no preset dictionaries. Output from before the stream has the same effect.
            let inflater = self.inflater.insert(InflateState::new_boxed(DataFormat::Raw));
            inflate(inflater, &stored(&dictionary()), &mut plain, MZFlush::None).status.ok()?;
            // The header of zlib, with the dictionary's checksum.
            block = block.get(6..)?;
        }
        let result = inflate(self.inflater.as_mut()?, block, &mut plain, MZFlush::None);
        let (count, mut rest) = number(&plain[..result.bytes_written])?;
        let mut text = || {
            let (length, after) = number(rest)?;
            let (text, after) = after.split_at_checked(length as usize)?;
            rest = after;
            Some(String::from_utf8_lossy(text).into_owned())
        };
        (0..count).map(|_| Some((text()?, text()?))).collect()
    }

    /// The frame that accepts a stream. It has no headers.
    pub fn reply(&mut self, stream: u32) -> Vec<u8> {
        let zlib: &[u8] = if std::mem::replace(&mut self.has_replied, true) { &[] } else { &[0x78, 0x01] };
        // An empty block makes the reader return what it has.
        let payload = [&stream.to_be_bytes(), zlib, &stored(&[0; 4]), &stored(&[])].concat();
        frame(0x8003_0000 | u32::from(SYN_REPLY), 0, &payload)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_dictionary_has_the_checksum_of_the_protocol() {
        assert_eq!(miniz_oxide::mz_adler32_oxide(1, &dictionary()), 0xe3c6_a7c2);
    }

    #[test]
    fn a_frame_is_read_once_it_is_complete_and_a_damaged_one_is_an_error() {
        let (mut framer, bytes) = (Framer::default(), data(3, b"GET", false));
        framer.receive(&bytes[..9]);
        assert_eq!(framer.read(), Ok(None));
        framer.receive(&bytes[9..]);
        assert_eq!(framer.read(), Ok(Some(Frame::Data { stream: 3, data: b"GET".to_vec(), is_last: false })));
        for length in 0..40 {
            framer.receive(&frame(0x8003_0001, 0, &vec![0xff; length]));
            assert!(framer.read().is_err(), "{length}");
        }
    }
}
