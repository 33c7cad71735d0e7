//! `curlimages/curl`.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { login: Some(Login { name: "curl_user", uid: 100, gid: 101, home: "/home/curl_user" }), ..PLAIN };
