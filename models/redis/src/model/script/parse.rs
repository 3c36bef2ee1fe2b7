//! Parses the part of Lua that `native.rs` runs: `local`, `if`, `return`, `redis.call` and simple expressions.
//!
//! Lua has compiled the script before, so its syntax is valid. The parser gives up at the first token that it does not know.

use std::cell::RefCell;

use bytes::Bytes;

use super::native::{Call, Expression, Operator, Statement, Value};
use super::strings::owned;

/// The limit bounds the depth of the tree, and with it the stack. The scripts of locks are shorter.
const SOURCE_MAX_BYTES: usize = 2048;

/// The priority of `not`, which binds more tightly than each binary operator here.
const UNARY: u8 = 6;

/// Returns the statements of a script, or `None` if the script needs Lua.
pub(super) fn parse(source: &[u8]) -> Option<Vec<Statement>> {
    let rest = str::from_utf8(source).ok().filter(|_| source.len() <= SOURCE_MAX_BYTES)?;
    let mut parser = Parser { rest, locals: Vec::new() };
    parser.block().filter(|_| parser.peek().is_empty())
}

struct Parser<'a> {
    rest: &'a str,
    /// The names of the locals in scope, in the order of their declarations.
    locals: Vec<&'a str>,
}

impl<'a> Parser<'a> {
    /// Returns the next token. It is empty at the end of the script.
    fn peek(&self) -> &'a str {
        let rest = self.rest.trim_ascii_start();
        let is_word = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
        let length = match rest.chars().next() {
            Some(quote @ ('\'' | '"')) => rest[1..].find(quote).map(|end| end + 2),
            Some(first) if is_word(first) => rest.find(|letter| !is_word(letter)),
            _ if matches!(rest.get(..2), Some("==" | "~=" | ".." | "--")) => Some(2),
            first => first.map(char::len_utf8),
        };
        &rest[..length.unwrap_or(rest.len())]
    }

    fn next(&mut self) -> &'a str {
        let token = self.peek();
        self.rest = &self.rest.trim_ascii_start()[token.len()..];
        token
    }

    fn expect(&mut self, tokens: &[&str]) -> Option<()> {
        tokens.iter().all(|token| self.next() == *token).then_some(())
    }

    fn skip(&mut self, token: &str) -> bool {
        self.peek() == token && self.next() == token
    }

    fn block(&mut self) -> Option<Vec<Statement>> {
        let (mut block, outer) = (Vec::new(), self.locals.len());
        while !matches!(self.peek(), "" | "end" | "else" | "elseif") {
            block.push(self.statement()?);
        }
        self.locals.truncate(outer);
        Some(block)
    }

    fn statement(&mut self) -> Option<Statement> {
        Some(match self.peek() {
            "redis" => Statement::Call(self.call()?),
            _ => match self.next() {
                "if" => self.branches()?,
                "return" if self.skip("{") => Statement::ReturnList(self.list("}")?),
                "return" => Statement::Return(self.expression(0)?),
                "local" => {
                    let name = self.next();
                    self.expect(&["="]).filter(|()| name != "redis")?;
                    let value = self.expression(0)?;
                    self.locals.push(name);
                    Statement::Local(value)
                }
                _ => return None,
            },
        })
    }

    /// Parses what follows `if` or `elseif`.
    fn branches(&mut self) -> Option<Statement> {
        let condition = self.expression(0)?;
        self.expect(&["then"])?;
        let then = self.block()?;
        let otherwise = match self.next() {
            "elseif" => vec![self.branches()?],
            "else" => self.block().filter(|_| self.skip("end"))?,
            _ => Vec::new(),
        };
        Some(Statement::If(condition, then, otherwise))
    }

    /// Parses operands and the operators whose priority is higher than `above`.
    fn expression(&mut self, above: u8) -> Option<Expression> {
        let mut left = self.operand()?;
        loop {
            let (operator, priority) = match self.peek() {
                "or" => (Operator::Or, 1),
                "and" => (Operator::And, 2),
                "==" => (Operator::Equal, 3),
                "~=" => (Operator::Unequal, 3),
                "<" => (Operator::Less, 3),
                ">" => (Operator::Greater, 3),
                ".." => (Operator::Concatenate, 4),
                "+" => (Operator::Add, 5),
                "-" => (Operator::Subtract, 5),
                _ => return Some(left),
            };
            if priority <= above {
                return Some(left);
            }
            self.next();
            left = Expression::Binary(operator, Box::new([left, self.expression(priority)?]));
        }
    }

    fn operand(&mut self) -> Option<Expression> {
        if self.peek() == "redis" {
            return self.call().map(Expression::Call);
        }
        let token = self.next();
        if let Some(place) = self.locals.iter().rposition(|name| *name == token) {
            return Some(Expression::Local(place));
        }
        Some(match token {
            "nil" => Expression::Constant(Value::Nil),
            "true" | "false" => Expression::Constant(Value::Boolean(token == "true")),
            "not" => Expression::Not(Box::new(self.expression(UNARY)?)),
            "(" => self.expression(0).filter(|_| self.skip(")"))?,
            "KEYS" => Expression::Key(self.index()?),
            "ARGV" => Expression::Argument(self.index()?),
            "tonumber" if self.skip("(") => {
                let [text] = self.list(")")?.try_into().ok()?;
                Expression::ToNumber(Box::new(text))
            }
            "math" => {
                self.expect(&[".", "max", "("])?;
                Expression::Binary(Operator::Max, Box::new(self.list(")")?.try_into().ok()?))
            }
            // Lua has a negative zero.
            "-" => constant(-self.next().parse().ok().filter(|number: &i64| *number > 0)?)?,
            _ if token.starts_with(['\'', '"']) && !token.contains('\\') => {
                Expression::Text(owned(token.get(1..token.len() - 1)?.as_bytes()))
            }
            _ => constant(token.parse().ok()?)?,
        })
    }

    /// Parses `[n]`, and returns the place of that item.
    fn index(&mut self) -> Option<usize> {
        self.expect(&["["])?;
        self.next().parse::<u16>().ok().filter(|_| self.skip("]"))?.checked_sub(1).map(usize::from)
    }

    fn call(&mut self) -> Option<Call> {
        self.expect(&["redis", ".", "call", "("])?;
        let (mut words, mut computed) = (Vec::new(), Vec::new());
        for (place, word) in self.list(")")?.into_iter().enumerate() {
            words.push(match word {
                Expression::Text(text) => text,
                word => {
                    computed.push((place, word));
                    Bytes::new()
                }
            });
        }
        Some(Call { computed, last: RefCell::new((words, None)) })
    }

    /// Parses one or more expressions with commas between them, and the token after them.
    fn list(&mut self, end: &str) -> Option<Vec<Expression>> {
        let mut list = vec![self.expression(0)?];
        while self.skip(",") {
            list.push(self.expression(0)?);
        }
        self.skip(end).then_some(list)
    }
}

fn constant(number: i64) -> Option<Expression> {
    Value::integer(number).map(Expression::Constant)
}
