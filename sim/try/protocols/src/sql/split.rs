//! Divides a query into its statements. A `;` in parentheses or in the body of a routine ends none.

use super::tokens::{Token, Tokens};

/// Returns no tokens at the end of the query.
pub fn next_statement<'a>(tokens: &mut Tokens<'a>) -> Vec<Token<'a>> {
    let mut statement: Vec<Token<'a>> = Vec::new();
    let (mut parentheses, mut blocks, mut has_body) = (0_usize, 0_usize, false);
    for token in tokens {
        match token.raw {
            ";" if statement.is_empty() => continue,
            ";" if parentheses == 0 && blocks == 0 => break,
            "(" => parentheses += 1,
            ")" => parentheses = parentheses.saturating_sub(1),
            _ if parentheses > 0 => {}
            _ if has_body => {
                // MySQL's `END IF` and the like close no block that counts here.
                if statement.last().is_some_and(|it| it.is("end")) {
                    blocks += usize::from(token.is_any(&["if", "loop", "while", "repeat", "for"]));
                } else if token.is_any(&["begin", "case"]) {
                    blocks += 1;
                }
                blocks = blocks.saturating_sub(token.is("end").into());
            }
            _ => match &statement[..] {
                [first, ..] if first.is("create") => {
                    has_body = token.is_any(&["procedure", "function", "trigger", "event"]);
                }
                // MariaDB's `BEGIN NOT ATOMIC`.
                [first] if first.is("begin") && token.is("not") => (has_body, blocks) = (true, 1),
                _ => {}
            },
        }
        statement.push(token);
    }
    statement
}
