// The form for `check`. The page shows only the answer to the question that the form shows.

const [form, status, refusal, answer, options] = ["question", "status", "refusal", "answer", "options"].map((id) => document.getElementById(id));
const fields = form.elements;
const simulator = new Simulator();
// The question that runs or has its answer on the page.
let current = null;

// An address may have a name that the menu lacks. The simulator knows other names, or says what is wrong.
function choose(menu, value) {
  if (![...menu.options].some((option) => option.value === value)) menu.add(new Option(value, value));
  menu.value = value;
}

function fill(question) {
  choose(fields.lock, question.lock);
  const known = fields.lock.selectedOptions[0].dataset;
  const servers = JSON.parse(known.on ?? "[]");
  fields.on.replaceChildren(...servers.map((name) => new Option(name, name)));
  if (servers.length === 0) fields.on.add(new Option("the most usual", ""));
  const long = `redis-${question.on}`;
  choose(fields.on, servers.includes(long) ? long : question.on || fields.on.value);
  for (const field of FIELDS.filter((field) => field !== "on")) fields[field].value = question[field];
  const names = [known.options, "clients", "keys of a scenario file such as shop.fencing=reads-and-writes"];
  options.textContent = `Times have a unit, as in 10s or 200ms. More settings are: ${names.filter(Boolean).join(", ")}.`;
}

const read = () => Object.fromEntries(["lock", ...FIELDS].map((field) => [field, fields[field].value.trim()]));

// Ends the check that runs, and takes its answer away.
function clear(words, isBusy = false) {
  current = null;
  if (simulator.waiting.length > 0) simulator.stop(new Error("A newer question has replaced this one."));
  answer.replaceChildren();
  refusal.hidden = true;
  say(words, isBusy);
}

function say(words, isBusy) {
  status.textContent = words;
  answer.setAttribute("aria-busy", String(isBusy));
}

function refuse(error) {
  clear("");
  refusal.textContent = error.message;
  refusal.hidden = false;
}

function show({ html, runs, command }) {
  const focused = [...answer.querySelectorAll("a")].indexOf(document.activeElement);
  // The simulator has escaped every text in it.
  answer.innerHTML = html;
  const links = answer.querySelectorAll("a");
  for (const link of links) {
    link.href = `lab.html${toAddress({ ...runs[link.getAttribute("href")], changes: [] })}`;
    link.title = "Open this run in the lab";
  }
  links[focused]?.focus();
  const element = (name, className, textContent) => Object.assign(document.createElement(name), { className, textContent });
  const hint = "The name of a margin or a case opens its run in the lab. That run is timed for these settings, so check other settings here.";
  if (links.length > 0) links[0].closest("table, p").before(element("p", "dim", hint));
  answer.append(element("p", "dim", "This command gives the same answer:"), element("pre", "command", command));
}

async function check(question) {
  const address = addressOf(question);
  if (current?.address === address) return;
  clear("Checking…", true);
  const own = (current = { address });
  document.title = `Is ${question.lock} safe? · fencepost`;
  const since = performance.now();
  try {
    const whole = await simulator.ask("check", requestOf(question), (early) => {
      show(JSON.parse(early));
      say("Trying fixes…", true);
    }).then((response) => response.json());
    if (current !== own) return;
    show(whole);
    say(`Checked in ${((performance.now() - since) / 1000).toFixed(1)} s.`, false);
  } catch (error) {
    if (current === own) refuse(error);
  }
}

function submit() {
  const question = read();
  if (addressOf(question) !== location.hash) history.pushState(null, "", addressOf(question));
  check(question);
}

function follow() {
  try {
    fill(questionOf(location.hash.length > 1 ? location.hash : `#${pack(fields.lock.options[0].value)}`));
    check(read());
  } catch (error) {
    refuse(error);
  }
}

form.addEventListener("input", () => clear("Press Check for the new answer."));
form.addEventListener("change", ({ target }) => {
  if (target === fields.lock) {
    // The settings stay, and the simulator refuses those that the new library does not have.
    const servers = JSON.parse(target.selectedOptions[0].dataset.on ?? "[]");
    fill({ ...read(), on: servers.includes(fields.on.value) ? fields.on.value : "" });
  }
  submit();
});
form.addEventListener("submit", (event) => {
  event.preventDefault();
  submit();
});
addEventListener("hashchange", follow);
fill(questionOf(`#${pack(fields.lock.value)}`));
follow();
