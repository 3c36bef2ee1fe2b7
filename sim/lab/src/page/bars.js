// The faults on the chart as bars to drag, stretch and remove, with the pointer or with the keyboard.

const UNITS = [["s", 1e9], ["ms", 1e6], ["us", 1e3]];

// A duration as scenario files have it.
function written(nanos) {
  const [unit, size] = UNITS.find(([, size]) => nanos % size === 0) ?? ["ns", 1];
  return `${nanos / size}${unit}`;
}

// A round time near this one: one step for each pixel.
function rounded(time, pixel) {
  const size = 10 ** Math.floor(Math.log10(Math.max(pixel, 1e3)));
  const step = [1, 2, 5, 10].map((factor) => factor * size).find((step) => step >= pixel);
  return Math.max(Math.round(time / step) * step, 0);
}

// The width of a bar in pixels, so that a finger can take it. Only longer ones have room for a button too.
const [SHORTEST, ROOM_FOR_OFF] = [30, 90];

// A bar snaps to an event that is at most so many pixels away.
const REACH = 12;

class Bars {
  // `moments` asks for the events to which the fault with a number snaps.
  constructor(section, change, moments) {
    Object.assign(this, { change, moments, faults: new Map(), bars: new Map(), dragged: null });
    this.layer = html("div", { class: "bars" });
    this.guides = html("div", { class: "guides", "aria-hidden": "true" });
    this.layer.append(this.guides);
    section.querySelector(".player").append(this.layer);
  }

  // `faults`: those of the scenario, by their numbers.
  show(faults) {
    this.faults = new Map(faults.filter((fault) => !fault.is_random).map((fault) => [fault.number, fault]));
  }

  // Puts the bars over those that the chart has drawn.
  place(player) {
    this.player = player;
    const diagram = player.diagrams[0];
    const seen = new Set();
    diagram.run.faults.forEach((fault, place) => {
      const known = this.faults.get(fault.number);
      const box = diagram.faultRows.box(place);
      if (!known || !box) return;
      seen.add(fault.number);
      const bar = this.bars.get(fault.number) ?? this.make(fault.number);
      Object.assign(bar, { fault, known });
      if (this.dragged !== bar) this.lay(bar, box);
    });
    let hadFocus = false;
    for (const [number, bar] of this.bars) {
      // A bar that is being dragged has the pointer, also where the chart does not show its fault.
      if (seen.has(number) || bar === this.dragged) continue;
      hadFocus ||= bar.root.contains(document.activeElement);
      bar.root.remove();
      this.bars.delete(number);
    }
    const [next] = this.bars.values();
    if (hadFocus) (next?.grip ?? document.querySelector("#adding button")).focus({ preventScroll: true });
  }

  // `box`: the part of the fault that is in view.
  lay(bar, box) {
    const { x, y, height } = box;
    const width = Math.max(box.width, SHORTEST);
    Object.assign(bar.root.style, { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` });
    Object.assign(bar, { x, width });
    bar.off.hidden = width < ROOM_FOR_OFF;
    const { text, at, when, length, can_last } = bar.known;
    const begin = at ? `begins at ${at}` : `begins ${when}`;
    const attributes = {
      "aria-label": text, "aria-valuemin": 0, "aria-valuemax": Math.round(this.player.runs[0].end / 1e6), "aria-valuenow": Math.round(bar.fault.from / 1e6),
      "aria-valuetext": `${begin}${length ? `, lasts ${length}` : ""}`, title: `${text}. Drag it to move it${can_last ? ", and its right end to stretch it" : ""}. Delete removes it.`,
    };
    for (const [name, value] of Object.entries(attributes)) bar.grip.setAttribute(name, value);
    bar.end.hidden = !can_last;
  }

  make(number) {
    const end = html("span", { class: "end" });
    const grip = html("div", { class: "grip", role: "slider", tabindex: 0 }, end);
    const off = html("button", { type: "button", "aria-label": "remove this fault", tabindex: -1 }, "×");
    const bar = { number, end, grip, off, root: html("div", { class: "bar" }, grip, off) };
    off.addEventListener("click", () => this.change(`remove=faults.${number}`));
    grip.addEventListener("pointerdown", (event) => this.grab(bar, event));
    grip.addEventListener("keydown", (event) => this.key(bar, event));
    this.bars.set(number, bar);
    this.layer.append(bar.root);
    return bar;
  }

  // The time at a place of the chart, and how much time a pixel stands for there.
  at(x) {
    const { scale, diagrams: [{ gutter }] } = this.player;
    const time = (x) => scale.timeOf(x - gutter);
    return [time(x), Math.abs(time(x + 1) - time(x - 1)) / 2];
  }

  // Where a fault begins and ends on the chart, also if that is out of view.
  ends({ fault }) {
    const [diagram] = this.player.diagrams;
    return [diagram.x(fault.from), diagram.x(fault.to)];
  }

  // The change that puts the begin or the end of a bar at a place.
  moved(bar, x, isEnd) {
    const [time, pixel] = this.at(x);
    if (!isEnd) return `faults.${bar.number}.at=${written(rounded(time, pixel))}`;
    return `faults.${bar.number}.for=${written(Math.max(rounded(time - bar.fault.from, pixel), 1e6))}`;
  }

  // The moments with their places on the chart.
  placed(moments) {
    return moments.map((moment) => ({ ...moment, x: this.player.diagrams[0].x(moment.at) }));
  }

  // Of moments that are equally near, the later one is the step that the reader sees.
  nearest(moments, x) {
    const near = this.placed(moments).filter((moment) => Math.abs(moment.x - x) <= REACH);
    return near.reduce((best, moment) => (best && Math.abs(best.x - x) < Math.abs(moment.x - x) ? best : moment), null);
  }

  // A line for each event in view, and the name of the one that the bar is at.
  guide(moments, snapped) {
    const [{ gutter, width, bottom }] = this.player.diagrams;
    const line = ({ x, when, text }) => html("i", { style: `left: ${x}px; height: ${bottom}px` }, when === snapped?.when ? html("b", {}, text) : "");
    this.guides.replaceChildren(...this.placed(moments).filter(({ x }) => x >= gutter && x <= width).map(line));
  }

  grab(bar, event) {
    if (event.button > 0) return;
    event.preventDefault();
    const { grip } = bar;
    grip.focus({ preventScroll: true });
    grip.setPointerCapture(event.pointerId);
    const isEnd = event.target === bar.end;
    const [begin, { x, width }, place] = [event.clientX, bar, this.ends(bar)[isEnd ? 1 : 0]];
    let [last, by, moments] = [null, 0, []];
    const loading = isEnd ? null : this.moments(bar.number).then((found) => { moments = found; });
    const changeAt = (snapped) => (snapped ? `faults.${bar.number}.when=${snapped.when}` : this.moved(bar, place + by, isEnd));
    const move = ({ clientX }) => {
      by = clientX - begin;
      if (last === null && Math.abs(by) < 3) return;
      this.dragged = bar;
      const snapped = this.nearest(moments, place + by);
      this.guide(moments, snapped);
      if (isEnd) bar.root.style.width = `${Math.max(width + by, 4)}px`;
      else bar.root.style.left = `${x + (snapped ? snapped.x - place : by)}px`;
      const change = changeAt(snapped);
      if (change !== last) this.change(change, true);
      last = change;
    };
    const ends = ["pointerup", "pointercancel", "lostpointercapture"];
    const over = async () => {
      grip.removeEventListener("pointermove", move);
      for (const end of ends) grip.removeEventListener(end, over);
      if (last !== null) await loading;
      this.dragged = null;
      this.guide([], null);
      if (last === null) this.player.select(0, bar.fault.record, true);
      else this.change(changeAt(this.nearest(moments, place + by)));
    };
    grip.addEventListener("pointermove", move);
    for (const end of ends) grip.addEventListener(end, over);
  }

  key(bar, event) {
    const by = { ArrowLeft: -10, ArrowRight: 10 }[event.key];
    const [from, to] = this.ends(bar);
    if (event.key === "Delete" || event.key === "Backspace") this.change(`remove=faults.${bar.number}`);
    else if (by && event.shiftKey && bar.known.can_last) this.change(this.moved(bar, to + by, true));
    else if (by) this.step(bar, from, by);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  // Moves a bar by some pixels, or to the first event on the way.
  async step(bar, from, by) {
    const onTheWay = this.placed(await this.moments(bar.number)).filter(({ x }) => (x - from) / by > 0.05 && (x - from) / by <= 1);
    const first = onTheWay.at(by > 0 ? 0 : -1);
    this.change(first ? `faults.${bar.number}.when=${first.when}` : this.moved(bar, from + by, false));
  }
}
