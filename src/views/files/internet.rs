//! Files from the real Internet. Only a click on one of these buttons fetches anything.

use super::hub::{Address, Hub, Report};
use super::{scripts, transfers::CloseButton};
use crate::base::button::Button;
use leptos::{either::Either, prelude::*};
use protocol::Input;
use protocol::files::{Bytes, Wanted};
use wasm_bindgen::JsValue;

impl Hub {
    /// Fetches files, and stores them if all have arrived. Then runs the command, if there is one.
    fn fetch(self, all: Vec<Wanted>, command: Option<String>) {
        let work = async move {
            let (script, mut fetched) = (scripts::transfer().await?, Vec::new());
            for Wanted { address, source, .. } in all {
                let gzip = scripts::bytes(script.pack_url(&source.unwrap_or_default(), &self.reporter())).await?;
                fetched.push((address, gzip));
            }
            for (address, gzip) in fetched {
                self.keep(address, gzip).await?;
            }
            let Some(command) = command else {
                return Ok(Some(Report::Done("Commands now get the published file.".to_owned(), None)));
            };
            self.world.run(command);
            crate::views::console::type_on();
            Ok(None)
        };
        self.transfer("Nothing was fetched".to_owned(), Box::pin(work));
    }

    /// Makes a file from the visitor's computer the download of an address.
    pub async fn supply(self, sources: JsValue, address: String) -> Result<Option<Report>, String> {
        let gzip = scripts::bytes(scripts::transfer().await?.pack_one(&sources, &address)).await?;
        let asker = self.offer.with_untracked(|offer| offer.first().map(|wanted| wanted.command));
        let words = format!("Commands now get your file for {address}.");
        self.keep(address, gzip).await?;
        Ok(Some(Report::Done(words, asker.and_then(|id| self.command(id)))))
    }

    async fn keep(self, address: String, gzip: Bytes) -> Result<(), String> {
        self.store(Input::Fetched { address: address.clone(), gzip }).await?;
        self.offer.update(|offer| offer.retain(|wanted| wanted.address != address));
        self.addresses.update(|all| all.iter_mut().for_each(|one| one.is_fetched |= one.wanted.address == address));
        Ok(())
    }
}

/// What the console offers for the addresses that a command has missed.
pub fn offer(hub: Hub, all: Vec<Wanted>) -> Option<impl IntoView> {
    let close = view! { <CloseButton label="Close the offer" on_close=move || hub.offer.set(Vec::new()) /> };

    if let Some(address) = all.iter().find(|wanted| wanted.source.is_none()).map(|wanted| wanted.address.clone()) {
        let chosen = address.clone();
        return Some(Either::Left(view! {
            <div class="transfer asks" data-address=address.clone()>
                <p>
                    "Kubarium cannot fetch "
                    <a href=format!("https://{address}") target="_blank" rel="noopener noreferrer">{address.clone()}</a>
                    " for you. Download the file, and drop it on this message."
                </p>
                <button type="button" class="button small" on:click=move |_| hub.choose(false, Some(chosen.clone()))>
                    "Choose the download"
                </button>
                {close}
            </div>
        }));
    }

    let command = hub.command(all.first()?.command);
    let words = if command.is_some() { "Fetch and run again" } else { "Fetch" };
    let title = command.clone();
    let source = |wanted: &Wanted| view! { <code>{wanted.source.clone().unwrap_or_default()}</code> };
    let sources = all.iter().map(source).collect_view();
    let fetch = move |_| hub.fetch(all.clone(), command.clone());

    Some(Either::Right(view! {
        <div class="transfer asks">
            <p>"Fetch from the Internet? Your browser then asks GitHub for " {sources}</p>
            <Button classes="button small primary" title on_press=fetch>{words}</Button>
            {close}
        </div>
    }))
}

/// The addresses that commands have asked for. Here, a published file can replace a built-in one.
#[component]
pub fn Addresses(hub: Hub) -> impl IntoView {
    let row = move |Address { wanted, is_fetched }: Address| {
        let state = match (is_fetched, wanted.is_built_in) {
            (true, _) => "Stored with this cluster",
            (false, true) => "Built-in adaptation",
            (false, false) => "Not built in",
        };
        let address = wanted.address.clone();
        let action = if wanted.source.is_some() { "Fetch from GitHub" } else { "Choose the download" };
        let act = move |_| match wanted.source {
            Some(_) => hub.fetch(vec![wanted.clone()], None),
            None => hub.choose(false, Some(wanted.address.clone())),
        };
        let label = format!("{action}: {address}");
        view! {
            <li>
                <code>{address}</code>
                <span class="quiet">{state}</span>
                <button type="button" class="button small" hidden=is_fetched aria-label=label on:click=act>
                    {action}
                </button>
            </li>
        }
    };

    view! {
        <Show when=move || !hub.addresses.read().is_empty()>
            <h3>"Addresses in your commands"</h3>
            <ul class="addresses">{move || hub.addresses.get().into_iter().map(row).collect_view()}</ul>
        </Show>
    }
}
