//! Changes of the membership and of the leader.

use super::{connection, is_refused, query};
use crate::declared::Call;
use crate::finding::{Finding, say};
use cmd_etcd::facts::Reply;
use etcd_api::rpc::{Status, errors};
use protocol::Role;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let &word = operands.first().filter(|_| call.has_failed() && call.path != ["member", "list"])?;
    if call.path != ["member", "add"]
        && let Some(finding) = identity(call, word)
    {
        return Some(finding.at(word));
    }

    let urls = call.flags.text("peer-urls");
    match operands[..] {
        [_, url] if call.flag("peer-urls").is_some() && urls.is_empty() => call.offer(
            say!("The address of the member needs the flag `--peer-urls`.").at(url),
            call.args.replace(url, &[&format!("--peer-urls={url}")]),
        ),
        _ if call.flag("peer-urls").is_some() && urls.is_empty() => {
            Some(say!("`{}` needs `--peer-urls`, the address at which the other members reach this one.", call.title()))
        }
        _ if !urls.is_empty() && !urls.contains("://") => {
            Some(say!("A peer URL begins with `http://` or `https://`.").at(urls))
        }
        _ if let Some(url) = urls.split(',').find(|url| lacks_port(url)) => call.offer_target(
            say!("A peer URL needs a port, because etcd adds no default. Members usually talk to each other on 2380.")
                .at(url),
            call.with_flag("peer-urls", &urls.replacen(url, &format!("{}:2380", url.trim_end_matches('/')), 1)),
        ),
        _ if is_refused(call, errors::peer_url_exist()) || is_taken(call, urls) => Some(
            say!("Another member already has this peer URL. `etcdctl member list` shows the URLs in use.").at(urls),
        ),
        _ if is_refused(call, errors::member_not_learner()) => {
            Some(say!("This member already votes. You only promote one that you have added with `--learner`."))
        }
        _ if is_refused(call, errors::learner_not_ready()) => {
            Some(say!("The learner has not caught up with the leader. Start it, and try again a moment later."))
        }
        _ if is_refused(call, errors::unhealthy()) || is_refused(call, errors::member_not_enough_started()) => {
            Some(say!(
                "etcd refuses this change, because too few members might be running afterward. Its members have to \
                 be running, and connected for five seconds."
            ))
        }
        _ if call.verb() == "move-leader" && call.run.fact::<Status>().is_none() => {
            let leader = call.search.evidence.inquiry.members.iter().find(|member| member.view.role == Role::Leader)?;
            let (host, port) = leader.clients.last()?;
            let finding = say!(
                "Only the leader can hand over its role, so `--endpoints` has to include it. The leader is `{}`.",
                leader.view.name
            );
            connection::offer_setting(call, finding, "endpoints", &format!("{host}:{port}"))
                .filter(|finding| finding.command.is_some())
        }
        _ => None,
    }
}

fn lacks_port(url: &str) -> bool {
    let is_valid = |url: &str| etcd_api::flags::urls::check(url).is_ok();
    !is_valid(url) && is_valid(&format!("{}:2380", url.trim_end_matches('/')))
}

/// Whether a new member has the URL of another. etcd only tests this while the cluster is healthy.
fn is_taken(call: &Call<'_>, url: &str) -> bool {
    if call.path != ["member", "add"] || !is_refused(call, errors::unhealthy()) {
        return false;
    }

    let reply = query(call, &["member", "list"]);
    let Some(Reply::Members(members)) = reply.as_deref() else { return false };
    members.iter().flat_map(|member| &member.peer_urls).any(|taken| taken == url)
}

/// Something else in place of a member's ID.
fn identity(call: &Call<'_>, word: &str) -> Option<Finding> {
    let Reply::Members(members) = &*query(call, &["member", "list"])? else { return None };
    if members.iter().any(|member| u64::from_str_radix(word, 16) == Ok(member.id)) {
        return None;
    }

    let title = call.path.join(" ");
    let is_meant = |member: &&etcd_api::rpc::Member| {
        member.name == word || word.parse() == Ok(member.id) || word == format!("{:x},", member.id)
    };
    let Some(member) = members.iter().find(is_meant) else {
        return Some(say!(
            "`{title}` needs the hexadecimal ID of a member, and none has the ID `{word}`. `etcdctl member list` \
             shows the IDs in its first column."
        ));
    };

    let id = format!("{:x}", member.id);
    let given = if member.name == word {
        "not its name"
    } else if word.ends_with(',') {
        "without the comma"
    } else {
        "not the decimal one"
    };
    call.offer_target(
        say!("`{title}` needs the hexadecimal ID of a member, {given}. `{}` has the ID `{id}`.", member.name),
        call.args.replace(word, &[&id]),
    )
}
