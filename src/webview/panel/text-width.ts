const DIGITS = [..."0123456789"];

const context = document.createElement("canvas").getContext("2d");
const widths = new Map<string, number>();

function measureCharacter(character: string): number {
  const { fontSize, fontFamily } = getComputedStyle(document.body);
  if (!context) return Number.parseFloat(fontSize);
  context.font = `${fontSize} ${fontFamily}`;
  // The page has tabular digits, which a canvas cannot select. They are about as wide as the widest digit.
  const width = Math.max(
    ...(DIGITS.includes(character) ? DIGITS : [character]).map((one) => context.measureText(one).width),
  );
  widths.set(character, width);
  return width;
}

/** The pixels of a text in the page's font. Each character is measured once, so this is cheap for thousands of cells. */
export function measureText(text: string): number {
  let width = 0;
  for (const character of text) width += widths.get(character) ?? measureCharacter(character);
  return width;
}
