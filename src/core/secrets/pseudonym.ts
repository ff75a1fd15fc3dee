import { hash, randomBytes } from "node:crypto";

/** The key of this process. Without it, nobody can compute the pseudonym of a guess. */
const KEY = randomBytes(32).toString("hex");
/** Letters, since digits could be taken for a number or for hex. 14 of them have 65 bits. */
const LETTERS = 14;

export const PSEUDONYM_PREFIX = "masked-";
/** A pseudonym in a text, as the source of a regular expression. */
export const PSEUDONYM = `${PSEUDONYM_PREFIX}[a-z]{${LETTERS}}`;
const WHOLE = new RegExp(`^${PSEUDONYM}(?:\\(exp [\\w:.-]+\\))?$`);

/** The name that stands for a hidden value while this process runs. That of a pseudonym is the pseudonym itself. */
export function pseudonym(value: string): string {
  if (WHOLE.test(value)) return value;
  // A digest that is cut cannot be extended, so a key before the value suffices. An HMAC takes three times as long.
  const digest = hash("sha256", KEY + value, "buffer");
  let name = PSEUDONYM_PREFIX;
  for (let at = 0; at < LETTERS; at++) name += String.fromCharCode(0x61 + (digest.readUInt16LE(2 * at) % 26));
  return name;
}
