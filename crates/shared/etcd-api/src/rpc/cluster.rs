//! The Cluster service: membership.

use serde::{Deserialize, Serialize};

use super::ResponseHeader;

/// A member of the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// Its id.
    #[serde(rename = "ID")]
    pub id: u64,
    /// Its name; empty until it has started for the first time.
    pub name: String,
    /// The URLs for other members.
    #[serde(rename = "peerURLs")]
    pub peer_urls: Vec<String>,
    /// The URLs for clients; empty until it has started.
    #[serde(rename = "clientURLs")]
    pub client_urls: Vec<String>,
    /// Whether it is a learner, which follows without voting.
    #[serde(rename = "isLearner")]
    pub is_learner: bool,
}

/// Adds a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberAddRequest {
    /// The URLs for other members.
    #[serde(rename = "peerURLs")]
    pub peer_urls: Vec<String>,
    /// Whether to add it as a learner.
    #[serde(rename = "isLearner")]
    pub is_learner: bool,
}

/// The response to [`MemberAddRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberAddResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The new member.
    pub member: Member,
    /// All members after the addition.
    pub members: Vec<Member>,
}

/// Removes a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRemoveRequest {
    /// The id of the member.
    #[serde(rename = "ID")]
    pub id: u64,
}

/// The response to [`MemberRemoveRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRemoveResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// All members after the removal.
    pub members: Vec<Member>,
}

/// Changes a member's peer URLs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberUpdateRequest {
    /// The id of the member.
    #[serde(rename = "ID")]
    pub id: u64,
    /// The new URLs.
    #[serde(rename = "peerURLs")]
    pub peer_urls: Vec<String>,
}

/// The response to [`MemberUpdateRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberUpdateResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// All members after the update.
    pub members: Vec<Member>,
}

/// Promotes a learner to a voter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberPromoteRequest {
    /// The id of the member.
    #[serde(rename = "ID")]
    pub id: u64,
}

/// The response to [`MemberPromoteRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberPromoteResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// All members after the promotion.
    pub members: Vec<Member>,
}

/// Lists the members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberListRequest {
    /// Whether to confirm with a quorum that the list is current.
    pub linearizable: bool,
}

/// The response to [`MemberListRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberListResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The members, sorted by id.
    pub members: Vec<Member>,
}
