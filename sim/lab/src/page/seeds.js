// The same settings under other seeds, as a strip of cells.

const OTHERS = 200;
// So many seeds of the worst level have a button.
const EXAMPLES = 5;
// A slow scenario gets a part of the seeds: those that run in this time, in milliseconds.
const PATIENCE = 8000;

// Runs seeds until a time, and calls `seen` after each answer. Returns all of them, or `null` if `isCurrent` says that the
// page has moved on.
async function runSeeds(state, from, to, isCurrent, until, seen = () => {}) {
  const all = [];
  for (let next = from; next < to && performance.now() < until;) {
    const answer = await (await ask("seeds", { ...state, seeds: [next, to] })).json();
    if (!isCurrent()) return null;
    all.push(...answer.seeds);
    next = answer.next;
    seen(all);
  }
  return all;
}

class Others {
  constructor(change) {
    [this.text, this.count, this.examples, this.cells] = ["others", "count", "examples", "cells"].map((id) => document.getElementById(id));
    const open = (event) => {
      const { seed } = event.target.dataset;
      if (!seed || this.isKept) return;
      // The button goes away with its run.
      if (event.target.matches("button")) this.text.focus();
      change(`seed=${seed}`);
    };
    for (const place of [this.examples, this.cells]) place.addEventListener("click", open);
  }

  refuse(error) {
    this.say(`No other seeds: ${error.message}`);
  }

  // The cells of the state before would look like those of this one.
  dim(isOld) {
    for (const part of [this.text, this.cells]) part.classList.toggle("old", isOld);
  }

  say(text) {
    this.dim(false);
    this.count.textContent = text;
    this.cells.replaceChildren();
    this.examples.hidden = true;
  }

  // Returns the runs of the other seeds. `own`: the seed and the level of the page's run, and whether it has no fault. `isKept`: the task needs the seed as it is.
  async show(state, own, isKept, isCurrent) {
    this.isKept = isKept;
    this.cells.classList.toggle("kept", isKept);
    this.examples.replaceChildren();
    this.examples.hidden = true;
    // One seed more, because the strip leaves out the run's own.
    const others = (all) => all.filter(({ seed }) => String(seed) !== own.seed).slice(0, OTHERS);
    const draw = (all) => {
      // The run of the page comes first, so that the strip agrees with the headline.
      const seen = [own, ...others(all)];
      // "0 lose data" is good news only if a run could have lost some.
      const isJudged = seen.some(({ level }) => level !== "not-judged");
      if (!isJudged && own.isCalm) return this.say("Add a fault. This line then says what it does under other seeds.");
      this.dim(false);
      const counts = tally(seen).filter(({ count }) => count > 0 || isJudged);
      const said = counts.map(({ level, count, does }) => html("span", { class: count > 0 ? "" : "none", "data-level": level }, html("strong", {}, String(count)), ` ${does}`));
      this.count.replaceChildren(`This run and ${seen.length - 1} with other seeds, which change the delays of messages and the pace of buyers: `, ...said.flatMap((one, place) => (place > 0 ? [", ", one] : one)), ".");
      this.cells.replaceChildren(...seen.map(({ seed, level, wrong, failure }) => html("i", { "data-level": level, "data-seed": seed, title: [`seed ${seed}`, level, wrong || failure].filter(Boolean).join(": ") })));
      const worst = counts.find(({ count, level }) => count > 0 && level !== "holds")?.level;
      if (worst !== this.worst) this.examples.replaceChildren();
      this.worst = worst;
      this.examples.hidden = isKept || !seen.slice(1).some(({ level }) => level === worst);
      // Only new ones are added, so that the button in focus stays.
      for (const { seed } of isKept ? [] : seen.slice(1).filter(({ level }) => level === worst).slice(this.examples.children.length, EXAMPLES)) {
        this.examples.append(html("button", { type: "button", class: "link", "data-seed": seed, "aria-label": `show seed ${seed}` }, String(seed)));
      }
    };
    const all = await runSeeds(state, 0, OTHERS + 1, isCurrent, performance.now() + PATIENCE, draw);
    return all && others(all);
  }
}
