//! Node.js, without an interpreter.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { login: Some(Login { name: "node", uid: 1000, gid: 1000, home: "/home/node" }), ..PLAIN };
