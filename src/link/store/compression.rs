//! Compresses and expands an export with the browser's own gzip.

use js_sys::{Array, Promise, Uint8Array};
use page::store::backup::{COMPRESSIBLE_MAX, GZIP_MAGIC};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

// `web-sys` still counts these interfaces as unstable.
#[wasm_bindgen]
extern "C" {
    type CompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<CompressionStream, JsValue>;

    type DecompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<DecompressionStream, JsValue>;

    /// A blob, its stream, the reader of that, or the result of a read.
    type Streaming;
    #[wasm_bindgen(method)]
    fn stream(this: &Streaming) -> Streaming;
    #[wasm_bindgen(method, js_name = pipeThrough)]
    fn pipe_through(this: &Streaming, transform: &JsValue) -> Streaming;
    #[wasm_bindgen(method, js_name = getReader)]
    fn reader(this: &Streaming) -> Streaming;
    #[wasm_bindgen(method)]
    fn read(this: &Streaming) -> Promise;
    #[wasm_bindgen(method, getter)]
    fn value(this: &Streaming) -> Option<Uint8Array>;
}

/// The pieces that a transform makes of a blob.
async fn transformed(blob: &Blob, transform: &JsValue) -> Result<Array, String> {
    let reader = blob.unchecked_ref::<Streaming>().stream().pipe_through(transform).reader();
    let pieces = Array::new();
    let mut bytes = 0;

    loop {
        let result = JsFuture::from(reader.read()).await.map_err(|_| "it is damaged or cut short")?;
        let Some(piece) = result.unchecked_into::<Streaming>().value() else { return Ok(pieces) };

        bytes += u64::from(piece.length());
        if bytes > COMPRESSIBLE_MAX {
            return Err(format!("it expands to more than {} MiB", COMPRESSIBLE_MAX >> 20));
        }
        pieces.push(&piece);
    }
}

/// The pieces of a gzip file with these lines; `None` if they are too large, or the browser cannot compress.
pub async fn compress(lines: &Array) -> Option<Array> {
    let plain = Blob::new_with_str_sequence(lines).ok().filter(|plain| plain.size() <= COMPRESSIBLE_MAX as f64)?;
    transformed(&plain, CompressionStream::new("gzip").ok()?.as_ref()).await.ok()
}

/// The content of a gzip file, or any other file as it is.
///
/// # Errors
/// Why it cannot be expanded, as the end of a sentence.
pub async fn expand(file: Blob) -> Result<Blob, String> {
    let unreadable = |_| "the browser cannot read the file";
    let start = file.slice_with_f64_and_f64(0.0, GZIP_MAGIC.len() as f64).map_err(unreadable)?;
    let start = JsFuture::from(start.array_buffer()).await.map_err(unreadable)?;
    if Uint8Array::new(&start).to_vec() != GZIP_MAGIC {
        return Ok(file);
    }

    let gunzip = DecompressionStream::new("gzip").map_err(|_| "this browser cannot unpack it, so unpack it first")?;
    let pieces = transformed(&file, &gunzip).await?;
    Ok(Blob::new_with_u8_array_sequence(&pieces).map_err(unreadable)?)
}
