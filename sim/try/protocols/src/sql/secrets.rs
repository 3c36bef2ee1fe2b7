//! Finds the values of a statement that belong to a column with secrets. In doubt, a value does.

use super::Syntax;
use super::tokens::{Kind, Token, Tokens};
use crate::secrecy::Secrecy;

/// These end the expression in which a column stands.
const ENDS: [&str; 11] =
    [",", ";", "and", "or", "from", "where", "set", "values", "on", "limit", "returning"];

/// Returns the secrecy that each token has if it is a value.
pub fn of_tokens(tokens: &[Token<'_>], table: &str, syntax: Syntax) -> Vec<Secrecy> {
    let names = Vec::from_iter((0..tokens.len()).map(|at| of_name(tokens, at, table)));
    let mut all = vec![Secrecy::None; tokens.len()];
    // Each open parenthesis has the secrecy of its items so far. The first entry stands for the whole statement.
    let mut open = vec![vec![Secrecy::None]];
    // The columns of `(a, b) VALUES (…)`, and the depth of their values.
    let mut columns = (Vec::new(), 0);
    // The values of `INSERT … (a, b) SELECT` can stand anywhere.
    let mut anywhere = Secrecy::None;
    for (at, token) in tokens.iter().enumerate() {
        let is_before = |words: &[&str]| tokens.get(at + 1).is_some_and(|it| it.is_any(words));
        if token.is("(") {
            let around = open.last().and_then(|it| it.last()).copied().unwrap_or_default();
            open.push(vec![around]);
        } else if token.is(")") && open.len() > 1 {
            let items = open.pop().unwrap_or_default();
            let most = items.iter().copied().max().unwrap_or_default();
            if is_before(&["values", "value"]) {
                columns = (items, open.len());
            } else if is_before(&["select", "with", "overriding", "("]) {
                anywhere = anywhere.max(most);
            } else {
                raise(&mut open, most);
            }
        } else if token.is_any(&ENDS) {
            let around = open.iter().nth_back(1).and_then(|it| it.last()).copied();
            open.last_mut().into_iter().for_each(|it| it.push(around.unwrap_or_default()));
        }
        raise(&mut open, names[at]);
        let own = open.last().and_then(|it| it.last());
        let listed = open.get(columns.1).and_then(|row| columns.0.get(row.len() - 1));
        let mirrored = names.get(at + 2).filter(|_| is_before(&["="]));
        all[at] = [own, listed, mirrored].into_iter().flatten().copied().fold(anywhere, Ord::max);
    }
    // The body of `DO` is a string with SQL in it.
    if tokens.first().is_some_and(|it| it.is("do")) {
        for (token, secrecy) in
            tokens.iter().zip(&mut all).filter(|it| matches!(it.0.kind, Kind::Text(_)))
        {
            let body = token.content();
            let inner = Vec::from_iter(Tokens::new(&body, syntax).skip_while(|it| it.is("do")));
            let mut values = inner.iter().zip(of_tokens(&inner, table, syntax));
            if values.any(|(it, secrecy)| {
                matches!(it.kind, Kind::Text(_)) && secrecy.covers(&it.content())
            }) {
                *secrecy = Secrecy::Certain;
            }
        }
    }
    all
}

fn raise(open: &mut [Vec<Secrecy>], secrecy: Secrecy) {
    if let Some(item) = open.last_mut().and_then(|it| it.last_mut()) {
        *item = secrecy.max(*item);
    }
}

fn of_name(tokens: &[Token<'_>], at: usize, table: &str) -> Secrecy {
    // A table and the keyword `KEY` are no columns.
    let is_other = at > 0
        && tokens[at - 1].is_any(&["from", "into", "join", "table", "duplicate", "primary", "no"])
        || tokens.get(at + 1).is_some_and(|it| it.is("."));
    match tokens[at].kind {
        Kind::Word if tokens[at].is("identified") => Secrecy::Certain,
        Kind::Word | Kind::QuotedName if !is_other => Secrecy::of_column(table, tokens[at].raw),
        _ => Secrecy::None,
    }
}
