//! The Auth service: users, roles and permissions.

use serde::{Deserialize, Serialize};

use super::ResponseHeader;
use crate::Bytes;

/// The kind of access that a permission grants.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PermissionType {
    /// Reading.
    #[default]
    #[serde(rename = "READ")]
    Read = 0,
    /// Writing.
    #[serde(rename = "WRITE")]
    Write = 1,
    /// Reading and writing.
    #[serde(rename = "READWRITE")]
    ReadWrite = 2,
}

impl PermissionType {
    /// The name in the proto, as printed.
    pub fn name(self) -> &'static str {
        match self {
            PermissionType::Read => "READ",
            PermissionType::Write => "WRITE",
            PermissionType::ReadWrite => "READWRITE",
        }
    }
}

/// A permission on a range of keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Permission {
    /// The granted access.
    #[serde(rename = "permType")]
    pub perm_type: PermissionType,
    /// The first key.
    pub key: Bytes,
    /// The end of the range, as in [`super::RangeRequest::range_end`].
    pub range_end: Bytes,
}

/// Options for a new user.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserAddOptions {
    /// Creates a user without a password, who can only log in with a certificate.
    pub no_password: bool,
}

/// Enables authentication.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthEnableRequest {}

/// The response to [`AuthEnableRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthEnableResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Disables authentication.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthDisableRequest {}

/// The response to [`AuthDisableRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthDisableResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Requests the authentication status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthStatusRequest {}

/// The response to [`AuthStatusRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthStatusResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// Whether authentication is enabled.
    pub enabled: bool,
    /// The revision, which counts the changes of users and roles.
    #[serde(rename = "authRevision")]
    pub auth_revision: u64,
}

/// Requests a token.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthenticateRequest {
    /// The user.
    pub name: String,
    /// The user's password.
    pub password: String,
}

/// The response to [`AuthenticateRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthenticateResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The token to send with every further request.
    pub token: String,
}

/// Adds a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserAddRequest {
    /// The user.
    pub name: String,
    /// The user's password.
    pub password: String,
    /// Further options.
    pub options: Option<UserAddOptions>,
    /// The hash that replaces the password in the log. Clients leave it empty.
    #[serde(rename = "hashedPassword")]
    pub hashed_password: String,
}

/// The response to [`AuthUserAddRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserAddResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Requests the roles of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserGetRequest {
    /// The user.
    pub name: String,
}

/// The response to [`AuthUserGetRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserGetResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The names, sorted.
    pub roles: Vec<String>,
}

/// Lists the users.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserListRequest {}

/// The response to [`AuthUserListRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserListResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The names, sorted.
    pub users: Vec<String>,
}

/// Deletes a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserDeleteRequest {
    /// The user.
    pub name: String,
}

/// The response to [`AuthUserDeleteRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserDeleteResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Changes the password of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserChangePasswordRequest {
    /// The user.
    pub name: String,
    /// The new password.
    pub password: String,
    /// The hash that replaces the password in the log. Clients leave it empty.
    #[serde(rename = "hashedPassword")]
    pub hashed_password: String,
}

/// The response to [`AuthUserChangePasswordRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserChangePasswordResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Grants a role to a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserGrantRoleRequest {
    /// The user.
    pub user: String,
    /// The role.
    pub role: String,
}

/// The response to [`AuthUserGrantRoleRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserGrantRoleResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Revokes a role from a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserRevokeRoleRequest {
    /// The user.
    pub name: String,
    /// The role.
    pub role: String,
}

/// The response to [`AuthUserRevokeRoleRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthUserRevokeRoleResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Adds a role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleAddRequest {
    /// The role.
    pub name: String,
}

/// The response to [`AuthRoleAddRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleAddResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Requests the permissions of a role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleGetRequest {
    /// The role.
    pub role: String,
}

/// The response to [`AuthRoleGetRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleGetResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The permissions, sorted by key.
    pub perm: Vec<Permission>,
}

/// Lists the roles.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleListRequest {}

/// The response to [`AuthRoleListRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleListResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The names, sorted.
    pub roles: Vec<String>,
}

/// Deletes a role, and revokes it from every user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleDeleteRequest {
    /// The role.
    pub role: String,
}

/// The response to [`AuthRoleDeleteRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleDeleteResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Grants a permission to a role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleGrantPermissionRequest {
    /// The role.
    pub name: String,
    /// The permission.
    pub perm: Permission,
}

/// The response to [`AuthRoleGrantPermissionRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleGrantPermissionResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Revokes the permission for exactly this range from a role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleRevokePermissionRequest {
    /// The role.
    pub role: String,
    /// The first key.
    pub key: Bytes,
    /// The end of the range, as granted.
    pub range_end: Bytes,
}

/// The response to [`AuthRoleRevokePermissionRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthRoleRevokePermissionResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// The prefix of tokens for a client certificate's common name. HTTP headers cannot contain it, so clients cannot forge
/// such a token.
const OF_CERTIFICATE: char = '\0';

/// The token of a request that is authenticated by its client certificate (etcd: `AuthInfoFromTLS`).
pub fn token_of_certificate(name: &str) -> String {
    format!("{OF_CERTIFICATE}{name}")
}

/// The common name in a token of [`token_of_certificate`].
pub fn certificate_name(token: &str) -> Option<&str> {
    token.strip_prefix(OF_CERTIFICATE)
}
