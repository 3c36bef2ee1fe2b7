// The picture of a run: its machines as boxes, step by step. The simulator has drawn the parts, and this shows those of a step.

// The time for which a step stays while the picture plays, in milliseconds.
const STEP_TIME = 3500;

class Picture {
  // `choose` is called with the number of a step's record.
  constructor(choose) {
    Object.assign(this, { choose, timer: 0 });
    const button = (text, name, act) => {
      const made = html("button", { type: "button", name }, text);
      made.addEventListener("click", act);
      return made;
    };
    this.play = button("Play", "play", () => (this.timer ? this.stop() : this.start()));
    const [back, next] = [["Back", "back", -1], ["Next", "next", 1]].map(([text, name, by]) => button(text, name, () => this.ask(this.step + by)));
    this.count = html("span", { class: "dim" });
    this.heading = html("figcaption", {});
    this.drawing = svg("svg", { class: "machines", role: "img" });
    this.sentence = html("p", { class: "sentence", "aria-live": "polite" });
    this.list = html("ol", { class: "story" });
    const buttons = html("div", { class: "buttons" }, this.play, back, next, this.count);
    this.root = html("figure", { class: "scene", tabindex: 0, "aria-label": "the run in steps" }, this.heading, html("div", {}, buttons, this.sentence, this.drawing), this.list);
    this.root.addEventListener("keydown", (event) => this.key(event));
  }

  load({ steps, parts, width, height }, level, heading) {
    this.stop();
    Object.assign(this, { steps, parts, step: -1, reached: 0 });
    this.root.hidden = steps.length === 0;
    this.root.dataset.level = level;
    this.heading.textContent = heading;
    this.drawing.setAttribute("viewBox", `0 0 ${width} ${height}`);
    this.list.replaceChildren(...steps.map(({ text, tone }, step) => {
      const item = html("li", { "data-tone": tone }, html("span", {}, text));
      item.addEventListener("click", () => this.ask(step));
      return item;
    }));
    this.show(0);
  }

  key(event) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const step = { ArrowLeft: this.step - 1, ArrowRight: this.step + 1, PageUp: this.step - 1, PageDown: this.step + 1, Home: 0, End: this.steps.length - 1 }[event.key];
    if (step !== undefined) this.ask(step);
    else if (event.key === " " && event.target === this.root) this.play.click();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  start() {
    if (this.step === this.steps.length - 1) this.go(0);
    this.play.textContent = "Stop";
    this.timer = setInterval(() => {
      this.go(this.step + 1);
      if (this.step === this.steps.length - 1) this.stop();
    }, STEP_TIME);
  }

  stop() {
    clearInterval(this.timer);
    this.timer = 0;
    this.play.textContent = "Play";
  }

  ask(step) {
    this.stop();
    this.go(step);
  }

  go(step) {
    if (!this.steps[step]) return;
    this.show(step);
    this.choose(this.steps[step].record);
  }

  // Shows the last step up to a record of the chart.
  follow(number) {
    this.stop();
    this.show(Math.max(this.steps.findLastIndex(({ record }) => record <= number), 0));
  }

  show(step) {
    if (step === this.step || !this.steps[step]) return;
    this.step = step;
    const { at, text, tone } = this.steps[step];
    // The simulator has escaped all names in the parts.
    this.drawing.innerHTML = this.parts.filter(([steps]) => steps.includes(step)).map(([, part]) => part).join("");
    const boxes = [...this.drawing.querySelectorAll(".machine")].map((box) => [...box.querySelectorAll("text")].map((line) => line.textContent).join(" "));
    this.drawing.setAttribute("aria-label", boxes.join(". "));
    this.sentence.textContent = text;
    this.sentence.dataset.tone = tone;
    this.count.textContent = `step ${step + 1} of ${this.steps.length}, at ${seconds(at, 2)}`;
    // A lesson does not tell what the reader has not seen yet.
    this.reached = this.root.closest("[data-told]") ? this.steps.length : Math.max(this.reached, step);
    [...this.list.children].forEach((item, place) => {
      item.setAttribute("aria-current", place === step);
      item.classList.toggle("ahead", place > this.reached);
    });
    if (step === this.steps.length - 1) this.root.dispatchEvent(new Event("played", { bubbles: true }));
  }
}
