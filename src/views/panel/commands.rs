//! Suggested commands for an object: each button inserts one into the console.

use crate::base::layout::{Layout, Pane};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::Part;

/// The commands that show more about a pod, a Service or a node; none for anything else.
fn commands(part: &Part) -> Vec<String> {
    let (Part::Pod { namespace, name } | Part::Service { namespace, name }) = part else {
        let Part::Node(name) = part else { return Vec::new() };
        return vec![format!("kubectl describe node {name}")];
    };
    let at = crate::views::objects::place(namespace);
    match part {
        Part::Pod { .. } => vec![
            format!("kubectl describe pod {name}{at}"),
            format!("kubectl logs {name}{at}"),
            format!("kubectl exec -it {name}{at} -- sh"),
        ],
        _ => vec![
            format!("kubectl describe service {name}{at}"),
            format!("kubectl get endpointslices -l kubernetes.io/service-name={name}{at}"),
        ],
    }
}

#[component]
pub fn Commands(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();
    let all = if world.has_kubernetes() { commands(&name) } else { Vec::new() };
    let shell = all.iter().find(|line| line.ends_with("-- sh")).cloned();
    let button = move |line: String| {
        // The label is the command without its arguments; the button's accessible name is the whole line.
        let label = line.split(' ').take(2).collect::<Vec<_>>().join(" ");
        let typed = line.clone();
        let put = move |_| {
            layout.reveal(Pane::Console);
            world.draft.set(Some(typed.clone()));
        };
        let title = format!("Put into the console: {line}");
        view! { <button type="button" class="button" aria-label=line title=title on:click=put><code>{label}</code></button> }
    };
    let terminal = shell.map(|line| {
        let open = move |_| {
            layout.reveal(Pane::Console);
            world.open_terminal();
            world.submit(line.clone());
        };
        view! { <button type="button" class="button primary" on:click=open>"Open a terminal here"</button> }
    });
    (!all.is_empty()).then(|| {
        view! {
            <div class="actions" role="group" aria-label="Commands for the console">
                {terminal}
                {all.into_iter().map(button).collect_view()}
            </div>
        }
    })
}

#[cfg(test)]
mod tests {
    use super::commands;

    #[test]
    fn commands_contain_the_namespace_unless_it_is_the_default() {
        assert_eq!(commands(&"pod default/web-1".into())[1], "kubectl logs web-1");
        assert_eq!(commands(&"pod kube-system/dns".into())[0], "kubectl describe pod dns -n kube-system");
        assert_eq!(commands(&"service shop/cart".into())[0], "kubectl describe service cart -n shop");
        assert_eq!(commands(&"kubelet worker1".into()), Vec::<String>::new());
    }
}
