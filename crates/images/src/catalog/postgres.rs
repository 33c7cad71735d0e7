//! PostgreSQL, which only accepts connections.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { login: Some(Login { name: "postgres", uid: 999, gid: 999, home: "/var/lib/postgresql" }), ..PLAIN };
