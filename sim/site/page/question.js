// The question of the form, and its address: `#redis-py&on=sentinel&lease=10s&work=2s&set=clients=3&assume=pause=4s`.

// A question has a text for each of these, and for `lock`. The text of `set` has a line for each setting.
const FIELDS = ["on", "lease", "work", "set", "assume", "beside"];

const lines = (text) => text.split("\n").map((line) => line.trim()).filter(Boolean);

function addressOf(question) {
  const parts = FIELDS.flatMap((field) => lines(question[field]).map((value) => `${field}=${value}`));
  return `#${[question.lock, ...parts].map(pack).join("&")}`;
}

// Throws an error for the user. No part is left out in silence, since the rest would be another question.
function questionOf(address) {
  const [lock, ...parts] = partsOf(address);
  const question = { lock, ...Object.fromEntries(FIELDS.map((field) => [field, ""])) };
  for (const part of parts) {
    const [, field, value] = /^([^=]*)=(.*)$/.exec(part) ?? [];
    if (!FIELDS.includes(field)) throw new Error(`The address has the part "${part}". It accepts: ${FIELDS.map((one) => `${one}=…`).join(", ")}.`);
    if (question[field] && field !== "set") throw new Error(`The address has ${field}= twice. ${field === "assume" ? "Join them with a comma" : "Remove one of them"}.`);
    question[field] = lines(`${question[field]}\n${value}`).join("\n");
  }
  return question;
}

// The arguments of `fencepost check`.
function requestOf({ lock, on, lease, work, set, assume, beside }) {
  return { lock, on, assume, beside: beside.split(/[\s,]+/).filter(Boolean), set: [lease && `lease=${lease}`, work && `work=${work}`, ...lines(set)].filter(Boolean) };
}
