//! Finds the site of a mutant: the smallest piece of code around it that a switch can replace.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{
    Arm, Block, Expr, ExprMatch, ImplItemFn, ItemFn, Pat, PatGuard, PatIdent, ReturnType, Signature, TraitItemFn,
};

use crate::listing::Genre;

/// The kind of code at a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Form {
    /// The body of a function, with its braces.
    Body,
    Expression,
    /// The pattern of a match arm without a guard.
    Pattern,
}

/// A piece of a source file, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Site {
    pub(crate) start: usize,
    pub(crate) end: usize,
    pub(crate) form: Form,
}

/// The possible sites in a file. Constants have none, because a switch is read at run time.
#[derive(Default)]
pub(crate) struct Sites {
    /// Each site with the code in which a mutant must lie, and with the genre that it is for.
    found: Vec<(Genre, Range<usize>, Site)>,
}

impl Sites {
    pub(crate) fn of(text: &str) -> syn::Result<Sites> {
        let mut sites = Sites::default();
        sites.visit_file(&syn::parse_file(text)?);
        Ok(sites)
    }

    /// The site of the mutant that replaces the bytes in `span`.
    pub(crate) fn find(&self, genre: Genre, span: &Range<usize>) -> Option<Site> {
        let around = self.found.iter().filter(|(of, code, _)| *of == genre && code.contains(&span.start));
        let (_, code, site) =
            around.filter(|(_, code, _)| span.end <= code.end).min_by_key(|(_, code, _)| code.len())?;
        (genre != Genre::MatchArm || code.start == span.start).then_some(*site)
    }

    fn add(&mut self, genre: Genre, form: Form, code: &impl Spanned) {
        let code = code.span().byte_range();
        self.found.push((genre, code.clone(), Site { start: code.start, end: code.end, form }));
    }

    fn function(&mut self, signature: &Signature, body: &Block) {
        if signature.constness.is_some() {
            return;
        }
        // All variants of a body must have the same type.
        if !is_opaque(&signature.output) {
            self.add(Genre::FnValue, Form::Body, body);
        }
        self.visit_block(body);
    }

    /// Visits the operands of a chain such as `a + b * c`. Another operator may bind in another way, so the whole chain
    /// is one site.
    fn operands(&mut self, chain: &Expr) {
        match chain {
            Expr::Binary(binary) => {
                self.operands(&binary.left);
                self.operands(&binary.right);
            }
            operand => self.visit_expr(operand),
        }
    }
}

impl Visit<'_> for Sites {
    fn visit_item_fn(&mut self, function: &ItemFn) {
        self.function(&function.sig, &function.block);
    }

    fn visit_impl_item_fn(&mut self, function: &ImplItemFn) {
        self.function(&function.sig, &function.block);
    }

    fn visit_trait_item_fn(&mut self, function: &TraitItemFn) {
        if let Some(body) = &function.default {
            self.function(&function.sig, body);
        }
    }

    fn visit_expr(&mut self, expression: &Expr) {
        match expression {
            Expr::Binary(_) if !binds(expression) => {
                self.add(Genre::BinaryOperator, Form::Expression, expression);
                return self.operands(expression);
            }
            Expr::Unary(_) => self.add(Genre::UnaryOperator, Form::Expression, expression),
            Expr::Struct(_) => self.add(Genre::StructField, Form::Expression, expression),
            Expr::Repeat(repeat) => return self.visit_expr(&repeat.expr),
            Expr::Const(_) => return,
            _ => {}
        }
        visit::visit_expr(self, expression);
    }

    fn visit_expr_match(&mut self, choice: &ExprMatch) {
        // An arm can only be skipped if another one covers its values.
        let is_covered = choice.arms.iter().any(catches_all);
        for arm in &choice.arms {
            match &arm.pat {
                Pat::Guard(PatGuard { guard, .. }) if !binds(guard) => {
                    self.add(Genre::MatchArmGuard, Form::Expression, guard)
                }
                Pat::Guard(_) => {}
                _ if is_covered && !catches_all(arm) => {
                    let Range { start, end } = arm.pat.span().byte_range();
                    self.found.push((
                        Genre::MatchArm,
                        arm.span().byte_range(),
                        Site { start, end, form: Form::Pattern },
                    ));
                }
                _ => {}
            }
        }
        visit::visit_expr_match(self, choice);
    }

    fn visit_item_const(&mut self, _: &syn::ItemConst) {}
    fn visit_impl_item_const(&mut self, _: &syn::ImplItemConst) {}
    fn visit_item_static(&mut self, _: &syn::ItemStatic) {}
    fn visit_variant(&mut self, _: &syn::Variant) {}
    fn visit_pat(&mut self, _: &Pat) {}
    fn visit_type(&mut self, _: &syn::Type) {}
}

/// Whether a condition contains `let`, whose variables would not be visible outside of a switch.
fn binds(condition: &Expr) -> bool {
    match condition {
        Expr::Binary(binary) => binds(&binary.left) || binds(&binary.right),
        other => matches!(other, Expr::Let(_)),
    }
}

/// Whether an arm is `_` or a variable, without a guard. `None` is an identifier, too.
fn catches_all(arm: &Arm) -> bool {
    let is_variable =
        |name: &PatIdent| name.subpat.is_none() && !name.ident.to_string().starts_with(char::is_uppercase);
    matches!(&arm.pat, Pat::Wild(_)) || matches!(&arm.pat, Pat::Ident(name) if is_variable(name))
}

/// Whether a return type contains `impl Trait`.
fn is_opaque(output: &ReturnType) -> bool {
    struct Search(bool);
    impl Visit<'_> for Search {
        fn visit_type_impl_trait(&mut self, _: &syn::TypeImplTrait) {
            self.0 = true;
        }
    }
    let mut search = Search(false);
    search.visit_return_type(output);
    search.0
}
