//! Tests of the two conversions, with recorded, handwritten and damaged inputs.

mod openapi;
mod protobuf;
mod stored;

use sim::Random;

/// A position in something of this length, which must not be 0.
fn pick(random: &mut Random, length: usize) -> usize {
    random.below(length as u64) as usize
}
