//! The table `cjson`. `cjson.lua` does the work.
//!
//! Scripts call it through Rust, as they call C in Redis. After `return cjson.decode(…)`, a function
//! in Lua could not name the script's line in an error.

use mlua::{Function, Lua, MultiValue, Table, Value};

use super::library::{bad_argument, message};
use super::vm::PRELUDE_NAME;

pub(super) fn library(lua: &Lua) -> mlua::Result<Table> {
    let chunk = lua.load(include_str!("cjson.lua")).set_name(PRELUDE_NAME);
    let (encode, decode): (Function, Function) = chunk.call(Value::NULL)?;
    let encode = move |lua: &Lua, arguments| call(lua, &encode, only(lua, arguments, "encode")?);
    let decode = move |lua: &Lua, arguments| {
        let argument = only(lua, arguments, "decode")?;
        let kind = if argument.is_null() { "userdata" } else { argument.type_name() };
        let Some(text) = lua.coerce_string(argument)? else {
            return Err(bad_argument(lua, 0, "decode", &format!("string expected, got {kind}")));
        };
        call(lua, &decode, Value::String(text))
    };
    let cjson = lua.create_table()?;
    cjson.set("encode", lua.create_function(encode)?)?;
    cjson.set("decode", lua.create_function(decode)?)?;
    cjson.set("null", Value::NULL)?;
    // Source: `lua_cjson.c`, `CJSON_MODNAME` and `CJSON_VERSION`.
    cjson.set("_NAME", "cjson")?;
    cjson.set("_VERSION", "2.1.0")?;
    Ok(cjson)
}

fn only(lua: &Lua, mut arguments: MultiValue, name: &str) -> mlua::Result<Value> {
    let argument = arguments.pop_front().filter(|_| arguments.is_empty());
    argument.ok_or_else(|| bad_argument(lua, 0, name, "expected 1 argument"))
}

fn call(lua: &Lua, function: &Function, argument: Value) -> mlua::Result<Value> {
    match function.call(argument)? {
        (true, result) => Ok(result),
        (false, text) => Err(message(lua, &Value::to_string(&text)?)),
    }
}
