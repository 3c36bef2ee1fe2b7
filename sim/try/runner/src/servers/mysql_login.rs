//! Lets MySQL accept any user and any password.
//!
//! Its option for that, `--skip-grant-tables`, also turns TCP off, and no client tells its password. So the server reads
//! each login as that of one account without a password. Source: "Client/Server Protocol", `HandshakeV10` and `HandshakeResponse41`.

/// `presets.toml` creates this account. Its name fits in the place of any other.
const ACCOUNT: &[u8] = b"_\0";

/// The account's method. For another one, the server would ask for the password again.
const METHOD: &[u8] = b"caching_sha2_password\0";

/// The method that the greeting names. With the account's own, libmariadb takes the server's OK for a question.
const ANNOUNCED: &[u8] = b"mysql_native_password\0";

const CONNECT_WITH_DB: u32 = 0x8;
const PROTOCOL_41: u32 = 0x200;
const PLUGIN_AUTH: u32 = 0x8_0000;

/// Changes bytes that are the server's greeting or a client's login. Their number stays.
pub fn rewrite(packet: &mut [u8]) {
    if matches!(packet, [_, 0, 0, 0, 10, ..]) && packet.ends_with(METHOD) {
        let start = packet.len() - METHOD.len();
        packet[start..].copy_from_slice(ANNOUNCED);
    } else if let Some(mut login) = of_account(packet).filter(|it| it.len() <= packet.len()) {
        // The server ignores what follows the last field.
        login.resize(packet.len(), 0);
        packet.copy_from_slice(&login);
    }
}

fn of_account(packet: &[u8]) -> Option<Vec<u8>> {
    let (head, rest) = packet.split_at_checked(32)?;
    let flags = u32::from_le_bytes(*head.first_chunk()?);
    if flags & PROTOCOL_41 == 0 || head[9..28] != [0; 19] {
        return None;
    }
    let (_user, rest) = text(rest)?;
    let (&length, rest) = rest.split_first().filter(|it| *it.0 <= 250)?;
    let rest = rest.get(length.into()..)?;
    let (database, rest) = if flags & CONNECT_WITH_DB == 0 { (&[][..], rest) } else { text(rest)? };
    let (method, rest) =
        if flags & PLUGIN_AUTH == 0 { (&[][..], rest) } else { (METHOD, text(rest)?.1) };
    Some([head, ACCOUNT, &[0], database, method, rest].concat())
}

/// Splits the bytes after the zero that ends a text.
fn text(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    bytes.split_at_checked(bytes.iter().position(|it| *it == 0)? + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_login_keeps_its_database_and_other_bytes_stay() {
        let head =
            [&(CONNECT_WITH_DB | PROTOCOL_41 | PLUGIN_AUTH).to_le_bytes()[..], &[0; 28]].concat();
        let login = [&head[..], b"app\0\x03a\0cshop\0mysql_native_password\0\x02ab"].concat();
        let mut packet = login.clone();
        rewrite(&mut packet);
        assert_eq!(packet[32..], *b"_\0\0shop\0caching_sha2_password\0\x02ab\0\0\0\0\0");
        for length in 0..login.len() - 3 {
            let mut part = login[..length].to_vec();
            rewrite(&mut part);
            assert_eq!(part, login[..length]);
        }
    }
}
