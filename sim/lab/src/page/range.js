// A slider over one setting. Above it are two lines: how many runs lose data, and how long buyers wait.

const SEEDS_FOR_A_POINT = 60;

// Each line has its own scale, and shares the axis with the slider.
const LINES = [
  { name: "wrong", title: "Runs that lose data", share: (point) => shareOf(point, "loses-data"), said: ({ counts, of }) => `${counts[0].count} of ${of}` },
  { name: "waited", title: "Longest wait for the lock", share: ({ waited }, longest) => waited / longest, said: ({ waited }) => inShort(waited) },
];
const [TITLE, LINE] = [18, 46];
// These levels have a thin line beside that of lost data.
const MILDER = ["overlaps", "gets-stuck"];

const shareOf = ({ counts, of }, level) => (counts.find((one) => one.level === level)?.count ?? 0) / of;

// The levels of a point's runs, but for those that hold.
function inLevels({ counts: [lost, ...others], of }) {
  const rest = others.filter(({ level }) => level !== "holds").map(({ count, does }) => `, ${count} ${does}`);
  return `${lost.count} of ${of} runs ${lost.does}${rest.join("")}`;
}

// A wait in milliseconds, as exactly as people tell it.
function inShort(wait) {
  return wait < 1000 ? `${Math.round(wait)} ms` : `${+(wait / 1000).toFixed(1)} s`;
}

class Range {
  constructor(change) {
    [this.select, this.place, this.slider, this.output, this.kept] = ["slid", "curves", "slider", "point", "kept"].map((id) => document.getElementById(id));
    Object.assign(this, { change, sliders: [], points: new Map(), width: 300 });
    new ResizeObserver(([{ contentRect: { width } }]) => {
      if (width === this.width || width === 0) return;
      this.width = width;
      if (this.sliders.length > 0) this.draw();
    }).observe(this.place);
    this.select.addEventListener("change", () => {
      this.showValue(this.sliders, this.controls);
      this.again?.();
    });
    this.slider.addEventListener("input", () => this.slide(true));
    this.slider.addEventListener("change", () => this.slide(false));
  }

  get chosen() { return this.sliders.find(({ key }) => key === this.select.value) ?? this.sliders[0]; }

  // If the task keeps the setting, the slider only leads along the lines.
  slide(isStill) {
    const { key, unit, is_kept } = this.chosen;
    this.value = Number(this.slider.value);
    this.draw();
    if (!is_kept) this.change(`${key}=${this.slider.value}${unit}`, isStill);
  }

  // The slider stands where the setting is. `isStill`: the reader may be moving it.
  showValue(sliders, controls, isStill = false) {
    const shape = JSON.stringify(sliders);
    if (shape !== this.shape) {
      const before = this.select.value;
      this.select.replaceChildren(...sliders.map(({ key, label }) => html("option", { value: key }, label)));
      if (sliders.some(({ key }) => key === before)) this.select.value = before;
      Object.assign(this, { shape, sliders });
    }
    this.controls = controls;
    const { key, least, most, unit, is_kept } = this.chosen;
    Object.assign(this.slider, { min: least, max: most, step: 1, disabled: false });
    this.kept.hidden = !is_kept;
    this.text = controls.find((control) => control.key === key)?.value ?? "";
    if (!isStill || document.activeElement !== this.slider) {
      this.value = Range.number(this.text, unit);
      this.slider.value = this.value;
    }
    this.slider.setAttribute("aria-valuetext", this.text);
    this.draw();
  }

  // A value in the slider's unit: the middle of a range.
  static number(value, unit) {
    if (unit === "") return Number(value);
    const size = { s: 1, ms: 1e-3, us: 1e-6, m: 60, h: 3600 };
    const ends = value.split("..").map((end) => parseFloat(end) * (size[/[a-z]+$/.exec(end)?.[0]] ?? 1));
    return ends.reduce((sum, end) => sum + end, 0) / ends.length;
  }

  // First both ends, then every second value: if the time is over early, the lines still show the whole range.
  values() {
    const { least, most } = this.chosen;
    const steps = most > 40 ? [1, 2, 4, 6, 8, 10, 12, 15, 20, 25, 30, 40, 50, 60] : Array.from({ length: 11 }, (_, place) => least + Math.round(((most - least) * place) / 10));
    const all = [...new Set(steps)];
    const half = (odd) => all.filter((_, place) => place % 2 === odd);
    return [...new Set([all[0], all[all.length - 1], ...half(0), ...half(1)])];
  }

  // `others`: the runs of the current value, which has more of them than the other values.
  async show(state, isCurrent, others) {
    this.again = () => this.show(state, isCurrent, others);
    const { key, unit } = this.chosen;
    const isWanted = () => isCurrent() && this.chosen.key === key;
    // The lines are the same for all values of their own setting.
    const basis = JSON.stringify([key, { ...state, changes: state.changes.filter((change) => !change.startsWith(`${key}=`)) }]);
    if (basis !== this.basis) Object.assign(this, { basis, points: new Map(), isWhole: false });
    if (isCurrent()) this.add(Range.number(this.text, unit), this.text.replace("..", " to ").replace(/(\d)([a-z])/g, "$1 $2").replace(/ m\b/g, " min"), others);
    if (this.isWhole) return;
    const until = performance.now() + PATIENCE;
    for (const value of this.values().filter((value) => !this.points.has(value))) {
      const runs = await runSeeds(changed(state, `${key}=${value}${unit}`), 0, SEEDS_FOR_A_POINT, isWanted, until).catch(() => []);
      if (runs === null) return;
      this.add(value, `${value}${unit && ` ${unit}`}`, runs);
    }
    this.isWhole = true;
  }

  clear() {
    Object.assign(this, { basis: null, again: null, points: new Map() });
    this.draw();
  }

  add(value, text, runs) {
    if (runs.length === 0 || !Number.isFinite(value)) return;
    const waited = Math.max(...runs.map((one) => one.waited_ms));
    this.points.set(value, { value, text, counts: tally(runs), of: runs.length, waited });
    this.draw();
  }

  draw() {
    const points = [...this.points.values()].sort((one, other) => one.value - other.value);
    const distance = (point) => Math.abs(point.value - this.value);
    const here = points.reduce((best, point) => (best && distance(best) <= distance(point) ? best : point), null);
    const { least, most, label, said, unit } = this.chosen;
    const [width, height, edge] = [this.width, 2 * (TITLE + LINE + 6) + 12, 8];
    const x = ({ value }) => edge + ((Math.min(Math.max(value, least), most) - least) / (most - least)) * (width - 2 * edge);
    const longest = Math.max(...points.map((point) => point.waited), 1);
    const spoken = points.map((point) => `${point.text}: ${inLevels(point)}, longest wait ${inShort(point.waited)}`);
    const root = svg("svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": `${label}: ${spoken.join("; ")}` });
    if (here) root.append(svg("line", { class: "here", x1: x(here), x2: x(here), y1: TITLE, y2: height - 12 }));
    LINES.forEach((line, place) => {
      const top = place * (TITLE + LINE + 6) + TITLE;
      const bottom = top + LINE;
      const y = (point) => bottom - line.share(point, longest) * (LINE - 6);
      const way = points.map((point) => `${x(point)},${y(point)}`);
      const group = svg("g", { class: line.name }, svg("line", { class: "rule", x1: edge, x2: width - edge, y1: bottom, y2: bottom }));
      if (points.length > 0) group.append(svg("polygon", { points: [`${x(points[0])},${bottom}`, ...way, `${x(points[points.length - 1])},${bottom}`].join(" ") }));
      group.append(svg("polyline", { points: way.join(" ") }));
      for (const level of MILDER.filter((level) => line.name === "wrong" && points.some((point) => shareOf(point, level) > 0))) {
        const thin = points.map((point) => `${x(point)},${bottom - shareOf(point, level) * (LINE - 6)}`);
        group.append(svg("polyline", { "data-level": level, points: thin.join(" ") }, svg("title", {}, level)));
      }
      if (here) group.append(svg("circle", { cx: x(here), cy: y(here), r: 5 }));
      group.append(svg("text", { x: edge, y: top - 6 }, `${line.title}${here ? ": " : ""}`, svg("tspan", {}, here ? line.said(here) : "")));
      root.append(group);
    });
    const end = (value, at, anchor) => svg("text", { class: "end", x: at, y: height - 1, "text-anchor": anchor }, `${value}${unit && ` ${unit}`}`);
    root.append(end(least, edge, "start"), end(most, width - edge, "end"));
    this.place.replaceChildren(root);
    this.output.textContent = here ? `${said.replace("#", here.text)}, ${inLevels(here)}, and ${here.waited === 0 ? "no buyer waits" : `a buyer waits up to ${inShort(here.waited)}`}.` : "";
  }
}
