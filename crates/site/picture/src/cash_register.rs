//! The cash register beside the members of etcd: whether it sells, and what the latest outage has cost.

use crate::element::{Node, el};
use crate::store::words::count;
use calendar::micros::SECOND;
use protocol::sales::{Outage, Reason, Sales};

/// For how long it mentions an outage that is over, in microseconds.
const AFTERMATH: u64 = 30 * SECOND;
/// A display on a drawer, in a square of 24 units.
const ICON: &str = "M2 21v-5l3-7h14l3 7v5zM2 16h20M12 9V6M8 2h8v4H8zM8.5 12.5h.1M12 12.5h.1M15.5 12.5h.1";

/// Draws it at the present world time, or at an earlier one that you look at.
pub fn draw(sales: &Sales, now: u64, looked_at: Option<u64>) -> Node {
    let time = looked_at.unwrap_or(now);
    let latest = sales.outages.iter().rfind(|outage| outage.began_at <= time);
    let is_within = |outage: &&Outage, margin: u64| outage.ended_at.is_none_or(|end| time < end + margin);
    let lost = |outage: &Outage| format!("{} lost", count(outage.lost, "sale"));

    // Only the outages are known of the past, and a sale is always on its way for a moment.
    let lasting = latest.filter(|outage| is_within(outage, 0));
    let (class, state) = match lasting {
        Some(outage) => ("is-closed", reason(&outage.reason).to_owned()),
        None if looked_at.is_some() => ("is-selling", "selling".to_owned()),
        None if sales.waiting > 1 => ("is-waiting", format!("{} customers waiting", sales.waiting)),
        None => ("is-selling", format!("{} sold", sales.sold)),
    };
    let recent = latest.filter(|outage| is_within(outage, AFTERMATH) && (looked_at.is_none() || lasting.is_none()));

    let icon =
        el("svg", "").with("viewBox", "0 0 24 24").with("aria-hidden", "true").kid(el("path", "").with("d", ICON));
    el("p", &format!("cash-register {class}"))
        .kid(icon)
        .kid(el("b", "").text("Cash register"))
        .kid(el("span", "cash-state").text(&state))
        .kids_after(recent.map(|outage| el("span", "cash-lost").text(&lost(outage))))
}

fn reason(reason: &Reason) -> &'static str {
    match reason {
        Reason::MembersDown => "too few members",
        Reason::NoSpace => "database full",
        Reason::TimedOut => "no answer",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_says_what_an_outage_costs_and_forgets_it_later() {
        let outage = Outage { began_at: 10 * SECOND, ended_at: None, lost: 3, reason: Reason::NoSpace };
        let mut sales = Sales { sold: 20, lost: 3, waiting: 1, outages: vec![outage] };
        let words = |sales: &Sales, second: u64, looked_at: Option<u64>| {
            let texts = draw(sales, second * SECOND, looked_at.map(|it| it * SECOND)).kids.into_iter().skip(2);
            Vec::from_iter(texts.map(|kid| kid.text)).join(", ")
        };
        assert_eq!(words(&sales, 12, None), "database full, 3 sales lost");

        sales.outages[0].ended_at = Some(12 * SECOND);
        assert_eq!(words(&sales, 20, None), "20 sold, 3 sales lost");
        assert_eq!(words(&sales, 60, None), "20 sold");
        assert_eq!(words(&sales, 60, Some(11)), "database full");
        assert_eq!(words(&sales, 60, Some(5)), "selling");

        sales.waiting = 3;
        assert_eq!(words(&sales, 60, None), "3 customers waiting");
    }
}
