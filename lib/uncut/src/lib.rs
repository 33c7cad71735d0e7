//! Takes the place of `wasm_split_helpers::wasm_split` in a module that is not cut into parts.
//!
//! The real attribute names each function after its position in the source of the whole crate. One more character in
//! any file then renames the later ones, and the compiler has to generate most of the crate's code again.

#![forbid(unsafe_code)]

use proc_macro::{Ident, Span, TokenStream, TokenTree};

/// Makes a function `async`, as the real attribute does. With `preload(NAME)`, it also defines that function, which has
/// nothing to load. It ignores the other arguments.
#[proc_macro_attribute]
pub fn wasm_split(arguments: TokenStream, function: TokenStream) -> TokenStream {
    let mut tokens: Vec<TokenTree> = function.into_iter().collect();
    let keyword = tokens.iter().position(|token| is_word(token, "fn")).expect("#[wasm_split] belongs on a function");
    tokens.insert(keyword, Ident::new("async", Span::call_site()).into());

    tokens.into_iter().chain(preload_function(arguments).into_iter().flatten()).collect()
}

fn preload_function(arguments: TokenStream) -> Option<TokenStream> {
    let TokenTree::Group(name) = arguments.into_iter().skip_while(|token| !is_word(token, "preload")).nth(1)? else {
        return None;
    };
    let signature = format!("pub async fn {}() -> Result<(), wasm_split_helpers::SplitLoaderError>", name.stream());

    format!("{signature} {{ Ok(()) }}").parse().ok()
}

fn is_word(token: &TokenTree, word: &str) -> bool {
    matches!(token, TokenTree::Ident(ident) if ident.to_string() == word)
}
