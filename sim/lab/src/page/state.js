// The state of the lab: where it began, and what was changed since.

const NO_VALUE = ["add", "remove", "task"];
// What these changes do decides what other keys mean.
const FAR_REACHING = /^(add|remove|task|text|lock|servers|lock\.recipe|backend\.[^=]*|shop\.buyers)=/;

function fromAddress(address) {
  if (address.length < 2) return null;
  const [start, ...changes] = partsOf(address);
  const name = start.startsWith("name=") ? start.slice(5) : undefined;
  const text = name === undefined ? start : changes.shift() ?? "";
  return text.startsWith("text=") ? { name, text: text.slice(5), changes } : { from: text, changes };
}

// The state after a change. A new value of a key takes the place of the old one, unless later changes rest on the old one.
function changed(state, change) {
  const key = change.split("=")[0];
  const changes = [...state.changes];
  const [place, last] = [changes.findLastIndex((one) => one.startsWith(`${key}=`)), changes.length - 1];
  const base = changes.findLastIndex((one) => FAR_REACHING.test(one));
  if (place >= 0 && (place > base || place === last) && !NO_VALUE.includes(key)) changes.splice(place, 1);
  return { ...state, changes: [...changes, change] };
}

// The state after a new fault has taken the place of the fault with this number.
function replaced(state, number, add) {
  const isLast = state.changes.at(-1)?.startsWith("add=");
  const changes = isLast ? state.changes.slice(0, -1) : [...state.changes, `remove=faults.${number}`];
  return changed({ ...state, changes }, add);
}

// A lesson of the class begins with its first task. An address with changes keeps its run.
function begun(state) {
  const changes = new Map(JSON.parse(document.getElementById("start").dataset.openings)).get(state.from);
  return changes && state.changes.length === 0 ? { ...state, changes } : state;
}

// The state after the reader has edited the whole file. What came before the current task stays, because the task compares
// the file with it.
function rewritten(state, { file, task }, text) {
  if (!task) return { name: file, text, changes: [] };
  const begin = state.changes.findLastIndex((change) => change.startsWith("task="));
  return { ...state, changes: [...state.changes.slice(0, begin + 1), `text=${text}`] };
}
