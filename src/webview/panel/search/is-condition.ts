// Tells a condition from a text while the user types. It accepts less than the parser of expressions, for which any
// single word is a test that a field exists. What it rejects can still be run as a condition with one click.

const MAX_LENGTH = 2_000;

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'[^']*'|“[^”]*”`;
const FIELD = String.raw`(?:[\p{L}_$.][\p{L}\d_$.\-[\]]*(?<![-.])|${QUOTED})`;
/** The calls of mongosh. Any other, as in `user=User(id=7)`, is rather copied from a log. */
const CALLED = String.raw`ObjectId|(?:ISO)?Date(?:\.now)?|\w{0,2}UUID|(?:Number)?(?:Long|Int|Double|Decimal)\d*|Timestamp|BinData|Binary\.\w+|MD5|DBRef|M(?:in|ax)Key`;
const CALL = String.raw`(?:new\s+)?(?:${CALLED})\((?:[^()]|\([^()]*\))*\)`;
const VALUE = String.raw`(?:${QUOTED}|${CALL}|[^\s()=<>!&|"']+(?<![,;]))`;
const SIGN = String.raw`\s*(?:={1,3}|!==?|<>|[<>]=?|[≠≤≥])\s*|\s+contains\s+`;
const TYPE_TEST = String.raw`\s+is\s+(?:not\s+)?(?:null|boolean|number|text)`;
const JOINT = String.raw`\s(?:and|or)(?=[\s(])|&&|\|\|`;
/** A field with its comparison, if it has one, and what joins it to the next. */
const TERM = new RegExp(
  String.raw`(?:[\s(!]|not(?=[\s(]))*${FIELD}((?:${SIGN})${VALUE}|${TYPE_TEST})?[\s)]*?(${JOINT}|$)`,
  "giuy",
);

/** Whether a typed text consists of comparisons, such as `total > 100 and city = Osaka`. */
export function isCondition(typed: string): boolean {
  // Chinese input methods write full-width signs.
  const terms = [...typed.slice(0, MAX_LENGTH).normalize("NFKC").matchAll(TERM)];
  // A long list of comparisons is told by its beginning. As a text, it would silently match nothing.
  if (typed.length > MAX_LENGTH) return terms.some(([, comparison, joint]) => comparison && joint);
  return terms.at(-1)?.[2] === "" && terms.some(([, comparison]) => comparison !== undefined);
}
