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

function boxOf(element) {
  const { x, y, width, height } = element.getBBox();
  return { left: x, right: x + width + GAP, top: y + EMPTY, bottom: y + height - EMPTY };
}

const meet = (one, other) => other.left < one.right && one.left < other.right && other.top < one.bottom && one.top < other.bottom;

// Moves the label of a span to the right until it covers no sign. Returns whether it is still on its span.
function moveBehind(signs, label, box) {
  for (const sign of signs) {
    if (meet(box, sign)) Object.assign(box, { left: sign.right, right: sign.right + box.right - box.left });
  }
  label.setAttribute("x", box.left);
  return box.right - GAP <= Number(label.dataset.end);
}

function separateLabels(root) {
  const labels = new Set(LABELS.flatMap((selector) => [...root.querySelectorAll(selector)]));
  // All are measured before one goes, so that the browser lays the chart out once.
  const measured = [...labels].map((label) => [label, boxOf(label)]);
  const signs = [...root.querySelectorAll(".mark :is(circle, path)")].map(boxOf).sort((one, other) => one.left - other.left);
  const kept = [];
  for (const [label, box] of measured) {
    const hasRoom = !label.dataset.end || moveBehind(signs, label, box);
    if (hasRoom && !kept.some((other) => meet(box, other))) kept.push(box);
    else label.remove();
  }
}
