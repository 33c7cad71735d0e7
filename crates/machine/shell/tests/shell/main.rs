//! Tests of the shell that a scenario cannot express: terminals, limits and the system around it.

mod interactive;
mod language_limits;
mod robust;
mod smoke;
mod system;
mod terminal;
mod tools;
