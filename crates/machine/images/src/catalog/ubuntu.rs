//! Ubuntu.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { login: Some(Login { name: "ubuntu", uid: 1000, gid: 1000, home: "/home/ubuntu" }), ..PLAIN };
