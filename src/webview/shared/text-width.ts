/** The page has tabular digits, which a canvas cannot select. In many fonts they and their punctuation are wider. */
const TABULAR = [..."0123456789+-:.,"];

const context = document.createElement("canvas").getContext("2d");
const widths = new Map<string, number>();

function readFont(): void {
  const line = document.body.appendChild(document.createElement("div"));
  line.className = "hidden";
  line.append(...TABULAR.map((textContent) => Object.assign(document.createElement("span"), { textContent })));
  const { fontWeight, fontSize, fontFamily } = getComputedStyle(line);
  if (context) context.font = `${fontWeight} ${fontSize} ${fontFamily}`;
  TABULAR.forEach((character, at) => {
    // A hidden page has no layout.
    widths.set(character, line.children[at]?.getBoundingClientRect().width || measureCharacter(character));
  });
  line.remove();
}

function measureCharacter(character: string): number {
  const width = context?.measureText(character).width ?? widths.get("0") ?? 0;
  widths.set(character, width);
  return width;
}

/** The pixels of a text in the page's font. Each character is measured once, so this is cheap for thousands of cells. */
export function measureText(text: string): number {
  if (widths.size === 0) readFont();
  let width = 0;
  for (const character of text) width += widths.get(character) ?? measureCharacter(character);
  return width;
}
