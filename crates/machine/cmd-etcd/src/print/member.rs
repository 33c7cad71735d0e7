//! Responses about members: the list, changes, alarms.

use etcd::rpc::{AlarmResponse, MemberAddResponse, MemberListResponse};
use protowire::ToWire;

use super::json::quote;
use super::{Printable, Style, Table, header_fields, line, message_formats};

use crate::invocation::Exit;
use program::Feature;

impl Printable for MemberListResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        out.extend_from_slice(member_table(self, style).lines().as_bytes());
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.header, out);
        for m in &self.members {
            line(out, format!("\"ID\" : {}", style.id(m.id)));
            line(out, format!("\"Name\" : {}", go_compat::quote(&m.name)));
            m.peer_urls.iter().for_each(|u| line(out, format!("\"PeerURL\" : {}", go_compat::quote(u))));
            m.client_urls.iter().for_each(|u| line(out, format!("\"ClientURL\" : {}", go_compat::quote(u))));
            if style.has(Feature::Learners) {
                line(out, format!("\"IsLearner\" : {}", m.is_learner));
            }
            line(out, "");
        }
        Some(())
    }

    fn json(&self, style: Style) -> Option<String> {
        let has_own_format = style.hex && style.has(Feature::HexMemberList) && !style.has(Feature::HexMembers);
        Some(if has_own_format { hex_json(self, style) } else { style.json(self) })
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        Some(Ok(self.encode()))
    }

    fn table(&self, style: Style) -> Option<Table> {
        Some(member_table(self, style))
    }
}

fn member_table(response: &MemberListResponse, style: Style) -> Table {
    let columns = if style.has(Feature::Learners) { 6 } else { 5 };
    let row = |m: &etcd::rpc::Member| {
        let cells = [
            format!("{:x}", m.id),
            if m.name.is_empty() { "unstarted" } else { "started" }.to_owned(),
            m.name.clone(),
            m.peer_urls.join(","),
            m.client_urls.join(","),
            m.is_learner.to_string(),
        ];
        cells.into_iter().take(columns).collect()
    };
    Table {
        header: ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"][..columns].to_vec(),
        rows: response.members.iter().map(row).collect(),
    }
}

/// `-w json --hex` in 3.5 and 3.6: ids in hexadecimal. A few names differ from the usual JSON.
fn hex_json(response: &MemberListResponse, style: Style) -> String {
    let urls = |urls: &[String]| match urls {
        [] => "null".to_owned(),
        urls => super::array(urls.iter().map(|u| quote(u))),
    };
    let (h, clients_name) =
        (&response.header, if style.has(Feature::HexClientUrls) { "clientURLs" } else { "clientURLS" });
    let members: Vec<String> = response
        .members
        .iter()
        .map(|m| {
            let (peers, clients) = (urls(&m.peer_urls), urls(&m.client_urls));
            format!(
                "{{\"ID\":\"{:x}\",\"name\":\"{}\",\"peerURLs\":{peers},\"{clients_name}\":{clients}}}",
                m.id, m.name
            )
        })
        .collect();
    let list = if members.is_empty() { String::new() } else { format!(",\"members\":[{}]", members.join(",")) };
    format!(
        "{{\"header\":{{\"cluster_id\":\"{:x}\",\"member_id\":\"{:x}\",\"raft_term\":{}}}{list}}}",
        h.cluster_id, h.member_id, h.raft_term
    )
}

impl Printable for MemberAddResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        let role = if style.has(Feature::AddedAsLearner) && self.member.is_learner { " as learner" } else { "" };
        line(out, format!("Member {:16x} added{role} to cluster {:16x}", self.member.id, self.header.cluster_id));
    }

    message_formats!();
}

impl Printable for AlarmResponse {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        for alarm in &self.alarms {
            line(out, alarm.text(style.series));
        }
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        header_fields(style, &self.header, out);
        for alarm in &self.alarms {
            line(out, format!("\"MemberID\" : {}", style.id(alarm.member_id)));
            line(out, format!("\"AlarmType\" : {}", alarm.alarm.name()));
            line(out, "");
        }
        Some(())
    }

    message_formats!();
}
