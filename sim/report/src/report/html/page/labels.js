// Keeps the labels of a chart apart. A label that gives way stays in the tooltip of its sign.

// The first of these stay if two labels meet.
const LABELS = [
  ".names text", ".axis .scale", ".violation text", ".mark.refused text", ".mark .sign", ".fault text", ".overlap text", ".parting text", ".note", ".mark.taken text",
  ".mark text", ".span.paused text, .span.down text, .span.oversold text", ".span text", ".obstacle", "text",
];

// The box of a text has room for accents, which these labels leave empty.
const EMPTY = 1;
// Two labels in a line need this gap, or they read as one.
const GAP = 3;

function separateLabels(root) {
  const labels = new Set(LABELS.flatMap((selector) => [...root.querySelectorAll(selector)]));
  // All are measured before one goes, so that the browser lays the chart out once.
  const measured = [...labels].map((label) => [label, label.getBBox()]);
  const kept = [];
  for (const [label, { x, y, width, height }] of measured) {
    const box = { left: x, right: x + width + GAP, top: y + EMPTY, bottom: y + height - EMPTY };
    if (kept.some((other) => other.left < box.right && box.left < other.right && other.top < box.bottom && box.top < other.bottom)) label.remove();
    else kept.push(box);
  }
}
