//! Nests the tokens of a statement by their parentheses, and joins the parts of each name.

use super::tokens::{Kind, Token};
use super::{Dialect, Term};
use crate::text;

/// This bounds the recursion of all that read a tree.
const MOST_DEPTH: usize = 32;
/// A list of values or rows loses its items beyond this length.
const LONG_LIST: usize = 4096;

/// Words and names are in lower case.
pub enum Node<'a> {
    /// A keyword, or a name without quotes and without a qualifier.
    Word(String),
    /// The last two parts of any other name.
    Name(Option<String>, String),
    /// MySQL's `@name` and `@@name`.
    Variable(String),
    Value(Term),
    Symbol(&'a str),
    Group(Vec<Node<'a>>),
}

impl Node<'_> {
    /// Returns a keyword or a symbol, and an empty text for any other node.
    pub fn key(&self) -> &str {
        match self {
            Self::Word(word) => word,
            Self::Symbol(symbol) => symbol,
            _ => "",
        }
    }

    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Word(name) | Self::Name(_, name) => Some(name),
            _ => None,
        }
    }

    pub fn group(&self) -> Option<&[Self]> {
        if let Self::Group(nodes) = self { Some(nodes) } else { None }
    }
}

pub fn key_at<'a>(nodes: &'a [Node<'_>], at: usize) -> &'a str {
    nodes.get(at).map_or("", Node::key)
}

/// Returns the nodes after the keywords of this kind at their start.
pub fn skip<'a, 'b>(nodes: &'a [Node<'b>], keys: &[&str]) -> &'a [Node<'b>] {
    &nodes[nodes.iter().take_while(|it| keys.contains(&it.key())).count()..]
}

/// Calls `visit` for each node in the order of the text, and gives it the nodes from there on.
pub fn walk<'a, 'b>(nodes: &'a [Node<'b>], visit: &mut dyn FnMut(&'a [Node<'b>])) {
    for (at, node) in nodes.iter().enumerate() {
        visit(&nodes[at..]);
        walk(node.group().unwrap_or_default(), visit);
    }
}

pub fn tree<'a>(mut tokens: &[Token<'a>], dialect: Dialect) -> Vec<Node<'a>> {
    group(&mut tokens, dialect, 0)
}

fn group<'a>(tokens: &mut &[Token<'a>], dialect: Dialect, depth: usize) -> Vec<Node<'a>> {
    let (mut nodes, mut too_deep) = (Vec::new(), 0_usize);
    while let Some(token) = tokens.split_off_first() {
        let node = match (token.kind, token.raw) {
            (Kind::Word | Kind::QuotedName, _) => name(token, tokens),
            (Kind::Text(_), _) => {
                Node::Value(Term::Literal(text::value(token.content().as_bytes())))
            }
            (Kind::Number, raw) => Node::Value(Term::Literal(text::value(raw.as_bytes()))),
            (Kind::Parameter(at), _) => Node::Value(Term::Parameter(at.into())),
            (_, "@") if dialect == Dialect::Mysql => {
                *tokens = &tokens[tokens.iter().take_while(|it| it.raw == "@").count()..];
                let Some(first) = tokens.split_off_first() else { break };
                let name =
                    if first.kind == Kind::Word { name(first, tokens) } else { Node::Symbol("") };
                Node::Variable(name.name().unwrap_or("@").to_owned())
            }
            (_, "(") if depth < MOST_DEPTH => Node::Group(group(tokens, dialect, depth + 1)),
            (_, ")") if depth > 0 && too_deep == 0 => break,
            (_, symbol) => {
                too_deep =
                    (too_deep + usize::from(symbol == "(")).saturating_sub((symbol == ")").into());
                Node::Symbol(symbol)
            }
        };
        match (&nodes[..], &node) {
            ([.., Node::Group(_), Node::Symbol(",")], Node::Group(_))
            | ([.., Node::Value(_), Node::Symbol(",")], Node::Value(_))
                if nodes.len() > LONG_LIST =>
            {
                nodes.pop();
            }
            _ => nodes.push(node),
        }
    }
    nodes
}

fn name<'a>(first: &Token<'a>, tokens: &mut &[Token<'a>]) -> Node<'a> {
    let plain = |token: &Token<'_>| match token.kind {
        Kind::Word if token.raw.is_ascii() && token.raw.len() <= text::MOST_CHARACTERS => {
            token.raw.to_ascii_lowercase()
        }
        _ => text::line(&token.content()).to_lowercase(),
    };
    let (mut qualifier, mut name) = (None, plain(first));
    while let [dot, part, rest @ ..] = tokens
        && dot.raw == "."
        && (matches!(part.kind, Kind::Word | Kind::QuotedName) || part.raw == "*")
    {
        qualifier = Some(std::mem::replace(&mut name, plain(part)));
        *tokens = rest;
    }
    match (first.kind, qualifier) {
        (Kind::Word, None) => Node::Word(name),
        (_, qualifier) => Node::Name(qualifier, name),
    }
}
