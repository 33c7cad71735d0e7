//! The cash register beside the members of etcd: whether it sells, and how many sales it has lost.

use crate::element::{Node, el};
use crate::store::words::count;
use protocol::sales::{Reason, Sales};

/// A display on a drawer, in a square of 24 units.
const ICON: &str = "M2 21v-5l3-7h14l3 7v5zM2 16h20M12 9V6M8 2h8v4H8zM8.5 12.5h.1M12 12.5h.1M15.5 12.5h.1";

/// Draws it at the present world time, or at an earlier one that you look at.
pub fn draw(sales: &Sales, now: u64, looked_at: Option<u64>) -> Node {
    let time = looked_at.unwrap_or(now);
    let latest = sales.outages.iter().rfind(|outage| outage.began_at <= time);

    // Only the outages are known of the past, and a sale is always on its way for a moment.
    let lasting = latest.filter(|outage| outage.ended_at.is_none_or(|end| time < end));
    let (class, state) = match lasting {
        Some(outage) => ("is-closed", reason(&outage.reason).to_owned()),
        None if looked_at.is_some() => ("is-selling", "selling".to_owned()),
        None if sales.waiting > 1 => ("is-waiting", format!("{} customers waiting", sales.waiting)),
        None => ("is-selling", format!("{} sold", sales.sold)),
    };
    let lost = (sales.lost > 0 && looked_at.is_none()).then(|| format!("{} lost in all", count(sales.lost, "sale")));

    let icon =
        el("svg", "").with("viewBox", "0 0 24 24").with("aria-hidden", "true").kid(el("path", "").with("d", ICON));
    el("p", &format!("cash-register {class}"))
        .kid(icon)
        .kid(el("b", "").text("Cash register"))
        .kid(el("span", "cash-state").text(&state))
        .kids_after(lost.map(|lost| el("span", "cash-lost").text(&lost)))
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
    use calendar::micros::SECOND;
    use protocol::sales::Outage;

    #[test]
    fn it_says_why_it_is_closed_and_counts_all_lost_sales() {
        let outage = Outage { began_at: 10 * SECOND, ended_at: None, lost: 3, reason: Reason::NoSpace };
        let mut sales = Sales { sold: 20, lost: 7, waiting: 1, outages: vec![outage] };
        let words = |sales: &Sales, second: u64, looked_at: Option<u64>| {
            let texts = draw(sales, second * SECOND, looked_at.map(|it| it * SECOND)).kids.into_iter().skip(2);
            Vec::from_iter(texts.map(|kid| kid.text)).join(", ")
        };
        assert_eq!(words(&sales, 12, None), "database full, 7 sales lost in all");

        sales.outages[0].ended_at = Some(12 * SECOND);
        assert_eq!(words(&sales, 60, None), "20 sold, 7 sales lost in all");
        assert_eq!(words(&sales, 60, Some(11)), "database full");
        assert_eq!(words(&sales, 60, Some(5)), "selling");

        sales.waiting = 3;
        assert_eq!(words(&sales, 60, None), "3 customers waiting, 7 sales lost in all");
    }
}
