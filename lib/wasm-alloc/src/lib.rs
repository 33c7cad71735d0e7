//! The allocator of the wasm modules. The memory of the cluster's modules grows in few large steps.
//!
//! Whenever an allocator runs out of memory, it requests a page of 64 KiB from the browser. Each request takes a good
//! part of a millisecond, because the browser then collects garbage: two fifths of the time of a cluster under a load of
//! puts. Memory that is requested in advance costs nothing until it is used.

#![forbid(unsafe_code)]

/// It is faster and smaller than that of the standard library.
#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// The fraction of the current memory to request in advance, and the minimum and maximum in bytes.
#[cfg(target_arch = "wasm32")]
const AHEAD: (usize, usize, usize) = (4, 4 << 20, 64 << 20);

/// Tracks the growth of the memory.
#[derive(Debug, Default)]
pub struct Headroom {
    /// The size of the memory after the last step, in bytes.
    #[cfg(target_arch = "wasm32")]
    known: usize,
}

/// The size of the memory in bytes.
#[cfg(target_arch = "wasm32")]
fn size() -> usize {
    core::arch::wasm32::memory_size::<0>() * (64 << 10)
}

impl Headroom {
    /// Call this after the memory's content was replaced, so that its size does not count as growth.
    pub fn accept(&mut self) {
        #[cfg(target_arch = "wasm32")]
        {
            self.known = size();
        }
    }

    /// Call this from time to time. Enlarges the memory if it had to grow since the last call. Does nothing outside of
    /// wasm, or if no more memory is available.
    pub fn keep(&mut self) {
        #[cfg(target_arch = "wasm32")]
        {
            if size() != self.known {
                let (part, least, most) = AHEAD;
                // The allocator keeps the memory that it gets for this allocation after it is freed.
                let mut room = Vec::<u8>::new();
                let _ = room.try_reserve_exact((size() / part).clamp(least, most));
                // Without this, the compiler would remove the unused allocation.
                drop(core::hint::black_box(room));
                self.known = size();
            }
        }
    }
}
