// The address of a state, in words that people can read.

const pack = (text) => encodeURIComponent(text).replaceAll("%20", "+").replace(/%3D|%2C|%3A|%5B|%5D/g, decodeURIComponent);
const unpack = (text) => decodeURIComponent(text.replaceAll("+", " "));

function toAddress({ from, name, text, changes }) {
  const start = from ? [from] : [...(name ? [`name=${name}`] : []), `text=${text}`];
  return `#${[...start, ...changes].map(pack).join("&")}`;
}

// Throws an error for the user if the address ends inside an escape.
function partsOf(address) {
  return address.slice(1).split("&").map((part) => {
    try {
      return unpack(part);
    } catch {
      throw new Error(`The address is incomplete or damaged in its part "${part.length > 40 ? `…${part.slice(-40)}` : part}". Copy the whole address again, or remove that part.`);
    }
  });
}
