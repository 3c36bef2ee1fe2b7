//! Runs simple scripts without Lua, which takes several times as long for them as their commands do.
//!
//! Most scripts of locks have no loop and compute only with small integers and strings. This interpreter stops at all
//! else: an error, a list, a fraction. Lua then runs the script from its start, and gets the replies to the commands that
//! have run already. So each command runs once, and only Lua has to know its rare rules and its error messages.

use std::borrow::Cow;
use std::cell::RefCell;

use bytes::Bytes;
use smallvec::SmallVec;

use super::convert::one_line;
use crate::model::commands::{DataCommand, find_for_script};
use crate::model::engine::Data;
use crate::model::number::{Decimal, parse_i64};
use crate::model::resp::Reply;

pub(super) enum Statement {
    Local(Expression),
    Call(Call),
    If(Expression, Vec<Self>, Vec<Self>),
    Return(Expression),
    ReturnList(Vec<Expression>),
}

pub(super) enum Expression {
    Constant(Value<'static>),
    Text(Bytes),
    /// A place among the locals in scope. Places count from 0, also in `KEYS` and `ARGV`.
    Local(usize),
    Key(usize),
    Argument(usize),
    Call(Call),
    Not(Box<Self>),
    ToNumber(Box<Self>),
    Binary(Operator, Box<[Self; 2]>),
}

#[derive(Clone, Copy)]
pub(super) enum Operator {
    Or,
    And,
    Equal,
    Unequal,
    Less,
    Greater,
    Concatenate,
    Add,
    Subtract,
    Max,
}

/// A call of `redis.call`.
pub(super) struct Call {
    /// The words that are no literals, each with its place in the command.
    pub(super) computed: Vec<(usize, Expression)>,
    /// The words and the command of the last run. Most words are the same in the next one.
    pub(super) last: RefCell<(Vec<Bytes>, Option<DataCommand>)>,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Value<'a> {
    Nil,
    Boolean(bool),
    Integer(i64),
    Text(Cow<'a, Bytes>),
    /// The table for a status, by the place of its reply. A table equals only itself.
    Status(usize),
}

impl Value<'_> {
    /// Lua's numbers are floating, and it prints 14 digits of them.
    pub(super) fn integer(number: i64) -> Option<Self> {
        (number.unsigned_abs() < 100_000_000_000_000).then_some(Self::Integer(number))
    }

    const fn is_true(&self) -> bool {
        !matches!(self, Self::Nil | Self::Boolean(false))
    }

    /// Lua converts a string where it needs a number.
    fn to_integer(&self) -> Option<i64> {
        match self {
            Self::Integer(number) => Some(*number),
            Self::Text(text) => Self::integer(parse_i64(text)?)?.to_integer(),
            _ => None,
        }
    }

    /// Lua converts a number where it needs a string.
    #[inline(always)]
    fn to_text(&self) -> Option<Cow<'_, Bytes>> {
        match self {
            Self::Integer(number) => Some(Cow::Owned(Decimal::new(*number).to_bytes())),
            Self::Text(text) => Some(Cow::Borrowed(text)),
            _ => None,
        }
    }
}

/// Runs a script. If Lua has to finish it, the error has the replies so far.
pub(super) fn run(
    script: &[Statement],
    data: &mut Data,
    keys: usize,
    arguments: &[Bytes],
) -> Result<Reply, Vec<Reply>> {
    let (keys, arguments) = arguments.split_at(keys);
    let mut run = Run { data, keys, arguments, locals: SmallVec::new(), replies: SmallVec::new() };
    match run.block(script) {
        Some(returned) => Ok(returned.unwrap_or(Reply::Nil)),
        None => Err(run.replies.into_vec()),
    }
}

/// One run of a script. Each method returns `None` if Lua has to finish the run.
struct Run<'a> {
    data: &'a mut Data,
    keys: &'a [Bytes],
    arguments: &'a [Bytes],
    locals: SmallVec<[Value<'a>; 12]>,
    replies: SmallVec<[Reply; 6]>,
}

impl<'a> Run<'a> {
    /// Returns the script's reply if the block has reached a `return`.
    fn block(&mut self, block: &'a [Statement]) -> Option<Option<Reply>> {
        let outer = self.locals.len();
        for statement in block {
            match statement {
                Statement::Local(value) => {
                    let value = self.value(value)?;
                    self.locals.push(value);
                }
                Statement::Call(call) => _ = self.call(call)?,
                Statement::If(condition, then, otherwise) => {
                    let branch = if self.value(condition)?.is_true() { then } else { otherwise };
                    if !branch.is_empty()
                        && let Some(reply) = self.block(branch)?
                    {
                        return Some(Some(reply));
                    }
                }
                Statement::Return(value) => {
                    let value = self.value(value)?;
                    return self.reply(value).map(Some);
                }
                Statement::ReturnList(items) => {
                    let mut replies = Vec::with_capacity(items.len());
                    for item in items {
                        // A `nil` ends a list.
                        let value = self.value(item).filter(|value| *value != Value::Nil)?;
                        replies.push(self.reply(value)?);
                    }
                    return Some(Some(Reply::Array(replies)));
                }
            }
        }
        self.locals.truncate(outer);
        Some(None)
    }

    /// Keys and arguments are most of the expressions, so they need no call.
    #[inline(always)]
    fn value(&mut self, expression: &'a Expression) -> Option<Value<'a>> {
        let text = match expression {
            Expression::Key(place) => self.keys.get(*place),
            Expression::Argument(place) => self.arguments.get(*place),
            _ => return self.computed(expression),
        };
        Some(text.map_or(Value::Nil, |text| Value::Text(Cow::Borrowed(text))))
    }

    fn computed(&mut self, expression: &'a Expression) -> Option<Value<'a>> {
        match expression {
            Expression::Key(_) | Expression::Argument(_) => self.value(expression),
            Expression::Constant(value) => Some(value.clone()),
            Expression::Text(text) => Some(Value::Text(Cow::Borrowed(text))),
            Expression::Local(place) => self.locals.get(*place).cloned(),
            Expression::Call(call) => self.call(call),
            Expression::Not(operand) => Some(Value::Boolean(!self.value(operand)?.is_true())),
            Expression::ToNumber(operand) => self.value(operand)?.to_integer().map(Value::Integer),
            Expression::Binary(operator, operands) => self.binary(*operator, operands),
        }
    }

    fn binary(&mut self, operator: Operator, operands: &'a [Expression; 2]) -> Option<Value<'a>> {
        let left = self.value(&operands[0])?;
        if matches!((operator, left.is_true()), (Operator::Or, true) | (Operator::And, false)) {
            return Some(left);
        }
        let right = self.value(&operands[1])?;
        match (operator, &left, &right) {
            (Operator::Or | Operator::And, ..) => Some(right),
            (Operator::Equal, ..) => Some(Value::Boolean(left == right)),
            (Operator::Unequal, ..) => Some(Value::Boolean(left != right)),
            (Operator::Less, Value::Integer(low), Value::Integer(high))
            | (Operator::Greater, Value::Integer(high), Value::Integer(low)) => {
                Some(Value::Boolean(low < high))
            }
            (Operator::Less | Operator::Greater, ..) => None,
            (Operator::Add, ..) => Value::integer(left.to_integer()? + right.to_integer()?),
            (Operator::Subtract, ..) => Value::integer(left.to_integer()? - right.to_integer()?),
            (Operator::Max, ..) => Value::integer(left.to_integer()?.max(right.to_integer()?)),
            (Operator::Concatenate, ..) => {
                let text = [&left.to_text()?[..], &right.to_text()?[..]].concat();
                Some(Value::Text(Cow::Owned(text.into())))
            }
        }
    }

    fn call(&mut self, call: &'a Call) -> Option<Value<'a>> {
        let (words, command) = &mut *call.last.borrow_mut();
        for (place, word) in &call.computed {
            let word = self.value(word)?;
            let word = word.to_text()?;
            if words[*place] != *word {
                words[*place] = word.into_owned();
                // The first two words name the command and its subcommand.
                command.take_if(|_| *place <= 1);
            }
        }
        if command.is_none() {
            *command = find_for_script(words).ok();
        }
        let reply = self.data.call_for_script((*command)?, words);
        let value = match &reply {
            Reply::Int(number) => Value::integer(*number),
            Reply::Bulk(text) | Reply::Verbatim(text) => {
                Some(Value::Text(Cow::Owned(text.clone())))
            }
            Reply::Nil | Reply::NilArray | Reply::Null => Some(Value::Boolean(false)),
            Reply::Status(_) => Some(Value::Status(self.replies.len())),
            Reply::Error(_) | Reply::Array(_) | Reply::Map(_) | Reply::Push(_) => None,
        };
        self.replies.push(reply);
        value
    }

    fn reply(&self, value: Value<'_>) -> Option<Reply> {
        Some(match value {
            Value::Nil | Value::Boolean(false) => Reply::Nil,
            Value::Boolean(true) => Reply::Int(1),
            Value::Integer(number) => Reply::Int(number),
            Value::Text(text) => Reply::Bulk(text.into_owned()),
            Value::Status(place) => match self.replies.get(place)? {
                Reply::Status(text) => Reply::Status(one_line(text)),
                _ => return None,
            },
        })
    }
}
