// What all drawings use.

const SVG = "http://www.w3.org/2000/svg";

function svg(name, attributes, ...children) {
  const element = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== null) element.setAttribute(key, value);
  }
  element.append(...children);
  return element;
}

// A tenth of a pixel is exact enough.
const short = (pixels) => Math.round(pixels * 10) / 10;

// What the diagram shows around a moment, and the names of its classes in the style sheet.
const SPAN_CLASS = {
  holds: "holds", doubly: "holds doubly", waits: "waits", reads: "reads", paused: "paused", down: "down",
  owner: "owner", stranger: "owner stranger", leads: "leads", looks: "looks", follows: "follows",
  cut: "cut", clock: "clock", books: "books", oversold: "books oversold",
};
