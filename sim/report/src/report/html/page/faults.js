// The faults above the lanes of a diagram, as bars in rows.

class FaultRows {
  // Faults that overlap lie one under the other.
  constructor(diagram, rowHeight) {
    Object.assign(this, { diagram, rowHeight });
    const ends = [];
    this.rows = diagram.run.faults.map((fault) => {
      let row = ends.findIndex((end) => end <= fault.from);
      if (row < 0) row = ends.length < 5 ? ends.push(0) - 1 : 4;
      ends[row] = Math.max(ends[row], fault.to);
      return row;
    });
    this.height = ends.length * rowHeight;
  }

  // Where a fault is drawn, if it is in view.
  box(place) {
    const { diagram } = this;
    const fault = diagram.run.faults[place];
    if (!diagram.inView(fault.from, fault.to)) return null;
    const { x, width } = diagram.box(fault.from, fault.to);
    const left = Math.max(x, diagram.gutter);
    const y = 3 + diagram.curveHeight + this.rows[place] * this.rowHeight;
    return { x: left, y, width: Math.max(x + width - left, 2), height: this.rowHeight - 3 };
  }

  draw() {
    const { run, width } = this.diagram;
    const group = svg("g", {});
    run.faults.forEach((fault, place) => {
      const box = this.box(place);
      if (!box) return;
      const { x: left, y } = box;
      const one = svg("g", { class: fault.fired ? "fault" : "fault idle", "data-record": fault.record });
      one.append(svg("rect", { ...box, rx: 3 }));
      const space = width - left;
      const text = fault.text.length * 6 < space ? fault.text : fault.kind;
      const fits = text.length * 6 < space;
      one.append(svg("text", { x: fits ? left + 4 : width - 4, y: y + box.height / 2 + 4, "text-anchor": fits ? "start" : "end" }, text));
      one.append(svg("title", {}, fault.text));
      group.append(one);
    });
    return group;
  }
}
