-- `cjson.encode` and `cjson.decode`, with the default settings of lua-cjson 2.1.0, which Redis has.
-- Source of the rules and of the messages: `deps/lua/src/lua_cjson.c`.
--
-- It is written in Lua, so that tables are filled and walked by Lua's own functions. The fields of an
-- object then come in the same order as in Redis.
--
-- The chunk gets `cjson.null`. Its two functions return true and a result, or false and a message.

local null = ...

local error, next, pcall, rawget, tonumber, type = error, next, pcall, rawget, tonumber, type
local byte, char, find, format, gsub, lower, match, sub =
  string.byte, string.char, string.find, string.format, string.gsub, string.lower, string.match,
  string.sub
local concat, floor, huge = table.concat, math.floor, math.huge

-- `DEFAULT_ENCODE_MAX_DEPTH` and `DEFAULT_DECODE_MAX_DEPTH`
local DEPTH_MAX = 1000
-- `DEFAULT_SPARSE_RATIO` and `DEFAULT_SPARSE_SAFE`
local SPARSE_RATIO, SPARSE_SAFE = 2, 10

local function fail(...)
  error({ format(...) })
end

-- Other errors, such as the end of a script's time, pass through.
local function guarded(work)
  return function(argument)
    local ok, result = pcall(work, argument)
    if ok then return true, result end
    if type(result) ~= "table" then error(result, 0) end
    return false, result[1]
  end
end

local UNESCAPED = {
  ['"'] = '"', ["\\"] = "\\", ["/"] = "/", b = "\b", f = "\f", n = "\n", r = "\r", t = "\t",
}

-- Encoding ------------------------------------------------------------------------------------

local ESCAPED = { ["\127"] = "\\u007f" }
for code = 0, 31 do ESCAPED[char(code)] = format("\\u%04x", code) end
for letter, character in next, UNESCAPED do ESCAPED[character] = "\\" .. letter end

local function refuse(value, why)
  fail("Cannot serialise %s: %s", type(value), why)
end

local function quoted(text)
  return '"' .. gsub(text, '[%z\1-\31\127"\\/]', ESCAPED) .. '"'
end

-- Fourteen digits: a longer order number loses its end.
local function digits(number)
  if number ~= number or number == huge or number == -huge then
    refuse(number, "must not be NaN or Inf")
  end
  return format("%.14g", number)
end

-- The length of a table whose keys are all positive integers. It is 0 for any other table.
local function array_length(value)
  local length, count = 0, 0
  for key in next, value do
    if type(key) ~= "number" or key < 1 or floor(key) ~= key then return 0 end
    count = count + 1
    if key > length then length = key end
  end
  if length > SPARSE_SAFE and length > count * SPARSE_RATIO then
    refuse(value, "excessively sparse array")
  end
  return length
end

local function field_name(key)
  if type(key) == "string" then return quoted(key) end
  if type(key) ~= "number" then refuse(key, "table key must be a number or string") end
  return '"' .. digits(key) .. '"'
end

local function encoded(value, depth)
  local kind = type(value)
  if kind == "string" then return quoted(value) end
  if kind == "number" then return digits(value) end
  if kind == "boolean" then return value and "true" or "false" end
  if value == nil or value == null then return "null" end
  if kind ~= "table" then refuse(value, "type not supported") end
  if depth > DEPTH_MAX then fail("Cannot serialise, excessive nesting (%d)", depth) end
  local parts, length = {}, array_length(value)
  if length > 0 then
    for index = 1, length do parts[index] = encoded(rawget(value, index), depth + 1) end
    return "[" .. concat(parts, ",") .. "]"
  end
  for key, field in next, value do
    parts[#parts + 1] = field_name(key) .. ":" .. encoded(field, depth + 1)
  end
  return "{" .. concat(parts, ",") .. "}"
end

-- Decoding ------------------------------------------------------------------------------------

local PUNCTUATION = {
  ["{"] = "T_OBJ_BEGIN", ["}"] = "T_OBJ_END", ["["] = "T_ARR_BEGIN", ["]"] = "T_ARR_END",
  [":"] = "T_COLON", [","] = "T_COMMA", [""] = "T_END", ["\0"] = "T_END",
}
local LITERALS = {
  t = { "true", "T_BOOLEAN", true }, f = { "false", "T_BOOLEAN", false },
  n = { "null", "T_NULL", null },
}

local function utf8(code)
  if code < 0x80 then return char(code) end
  local tail, room = "", 0x40
  repeat
    tail, code, room = char(0x80 + code % 0x40) .. tail, floor(code / 0x40), room / 2
  until code < room
  return char(0x100 - 2 * room + code) .. tail
end

local function code_unit(text, at)
  local hex = match(text, "^\\u(%x%x%x%x)", at)
  return hex and tonumber(hex, 16)
end

-- The character that `\u` stands for, and the place after it. Two surrogates are one character.
local function unicode_escape(text, at)
  local high = code_unit(text, at)
  if not high then return nil end
  if high < 0xD800 or high > 0xDFFF then return utf8(high), at + 6 end
  local low = code_unit(text, at + 6)
  if high > 0xDBFF or not low or low < 0xDC00 or low > 0xDFFF then return nil end
  return utf8(0x10000 + (high - 0xD800) * 0x400 + low - 0xDC00), at + 12
end

-- A token is its kind, its place, the place after it, and its value. The kind of a broken token
-- says what is wrong with it.
local function string_token(text, start)
  local parts, at = {}, start + 1
  while true do
    local stop = find(text, '[%z"\\]', at) or #text + 1
    parts[#parts + 1] = sub(text, at, stop - 1)
    local found, letter = sub(text, stop, stop), sub(text, stop + 1, stop + 1)
    if found == '"' then return "T_STRING", start, stop + 1, concat(parts) end
    if found ~= "\\" then return "unexpected end of string", stop end
    local character
    if letter == "u" then
      character, at = unicode_escape(text, stop)
      if not character then return "invalid unicode escape code", stop end
    else
      character, at = UNESCAPED[letter], stop + 2
      if not character then return "invalid escape code", stop end
    end
    parts[#parts + 1] = character
  end
end

-- The longest beginning that C's `strtod` reads. That is more than JSON allows.
local function number_text(text, at)
  local hex = match(text, "^[+-]?0[xX]%x+%.?%x*", at)
  if hex then return hex .. (match(text, "^[pP][+-]?%d+", at + #hex) or "") end
  local decimal = match(text, "^[+-]?%d+%.?%d*", at) or match(text, "^[+-]%.%d+", at)
  if decimal then return decimal .. (match(text, "^[eE][+-]?%d+", at + #decimal) or "") end
  local word = lower(sub(text, at, at + 8))
  return match(word, "^[+-]?infinity") or match(word, "^[+-]?inf") or match(word, "^[+-]?nan")
end

local function token(text, at)
  at = find(text, "[^ \t\n\r]", at) or #text + 1
  local first = sub(text, at, at)
  if PUNCTUATION[first] then return PUNCTUATION[first], at, at + 1 end
  if first == '"' then return string_token(text, at) end
  local literal = LITERALS[first]
  if literal and sub(text, at, at + #literal[1] - 1) == literal[1] then
    return literal[2], at, at + #literal[1], literal[3]
  end
  local number = number_text(text, at)
  if number then return "T_NUMBER", at, at + #number, tonumber(number) end
  return (first == "-" or first == "+") and "invalid number" or "invalid token", at
end

local function decoded(text)
  if #text >= 2 and (byte(text, 1) == 0 or byte(text, 2) == 0) then
    fail("JSON parser does not support UTF-16 or UTF-32")
  end
  local kind, place, after, scalar = nil, nil, 1, nil

  local function advance()
    kind, place, after, scalar = token(text, after)
  end

  local function expect(is_there, what)
    if not is_there then fail("Expected %s but found %s at character %d", what, kind, place) end
  end

  -- Reads the value that begins with the present token, up to its last token.
  local function value(depth)
    local is_object = kind == "T_OBJ_BEGIN"
    if not is_object and kind ~= "T_ARR_BEGIN" then
      expect(scalar ~= nil, "value")
      return scalar
    end
    if depth > DEPTH_MAX then
      fail("Found too many nested data structures (%d) at character %d", depth, place)
    end
    local result, count, closing = {}, 0, is_object and "T_OBJ_END" or "T_ARR_END"
    advance()
    if kind == closing then return result end
    while true do
      count = count + 1
      local key = count
      if is_object then
        expect(kind == "T_STRING", "object key string")
        key = scalar
        advance()
        expect(kind == "T_COLON", "colon")
        advance()
      end
      result[key] = value(depth + 1)
      advance()
      if kind == closing then return result end
      expect(kind == "T_COMMA", is_object and "comma or object end" or "comma or array end")
      advance()
    end
  end

  advance()
  local result = value(1)
  advance()
  expect(kind == "T_END", "the end")
  return result
end

return guarded(function(value) return encoded(value, 1) end), guarded(decoded)
