// Tells a typing error from a different name that happens to be similar.
import { editDistance, MAX_NAME_LENGTH } from "../../../core/names/nearest-name";

/** Common words of names, many of them a letter or two from another one. Such a word is never taken for a typo. */
const WORDS: ReadonlySet<string> = new Set(
  `accept access account action adapter address admin alert archive article asset auction audit author backup badge
  basket batch billing block board booking branch broker browser bucket budget build cache call cancel card cart
  case cast catalog cause cell change channel charge chart chat check checkin checkout class click client clock
  cloud cluster code collection command comment commerce commit complaint compliant config confirm connect
  connection consent consumer contact contain content contest context contract convention convert count country
  county coupon course create credit custom customer daily data date dead deal debit debt decline define delegation
  delete deletion deliver deploy detail detect device draft driver email entity entry error event expert expire
  expiry export failure feature feed field file filter flag float flow folder follow followee follower food form
  format from grant graph group guest health host image import index input insert internal interval invite invoice
  item label lead leader lease ledger like line link list load local locale place lock log login logon
  logout market match media member merge message meter metric modal mode model module monitor mount node note notice
  notify offer older order other output owner package packet page paint panel parent parse part partner party patch
  patent path patient pause payload payment payout peak pick place plan plane plant play player point policy poll
  pool port post price prime print prize process produce producer product profile project promo prompt protect
  provider proxy query queue quota quote range rank rate rating read ready reason receipt receive recent recipe record
  refund region reject release reload remote remove rename render renew repeat replace replay replica reply report
  repost request reserve reset resolve resource response rest restart restore result resume retry return reverse
  review revision role room round route router routing rule sale sample scale scan schedule schema scheme scope
  score search season secret section sector sender sensor series serve server service session setting shape shard
  share shift ship shipment shipping shop shopping short signal signin signup site size slot socket sort source
  space spam span spring stack staff stage staging stale star start stat state static station status stock stop
  storage store story stream string student table task team tenant test thread threat ticket tier time timer token
  topic total trace track trade trail train transfer trial type unload unlock update upload usage user value vendor
  version video view visit wait wallet watch weather worker write`.split(/\s+/),
);

const isWord = (word: string): boolean =>
  [word, word.replace(/s$|(?<=e)d$/, ""), word.replace(/ed$|ing$/, ""), word.replace(/ie[sd]$/, "y")].some((form) =>
    WORDS.has(form),
  );

/** Endings that make another word of the same stem: `created`, `consumer`. */
const ENDING = /(?:e?[dr]s?|ors?|ees?|ing|al|ly|e?s|e)$/;

export interface Evidence {
  /** true: the names below both have the same pattern and type, or nothing is below them */
  readonly hasSameStructure: boolean;
  /** true: there are so many names at this level that short ones are similar by chance */
  readonly isCrowded: boolean;
}

/** A name in small letters, without separators. */
export const toLetters = (name: string): string => name.toLowerCase().replace(/[^\p{L}*]/gu, "");

/** Whether a name is probably a misspelling of another. In both, `*` stands for numbers and identifiers. */
export function isTypo(name: string, meant: string, { hasSameStructure, isCrowded }: Evidence): boolean {
  if (name.length > MAX_NAME_LENGTH || Math.abs(name.length - meant.length) > 2) return false;
  const [letters, meantLetters] = [toLetters(name), toLetters(meant)];
  if (letters.split("*").length !== meantLetters.split("*").length) return false;
  // `_orders`, `.orders` and `{orders}` are deliberate, unlike `Orders` and `order_events` beside `order-events`.
  if (letters === meantLetters)
    return letters.replaceAll("*", "").length >= (isCrowded ? 7 : 3) && findEdges(name) === findEdges(meant);
  const [word, meantWord] = findDifference(splitWords(name), splitWords(meant));
  const length = Math.max(word.length, meantWord.length);
  if (Math.min(word.length, meantWord.length) < 3 || (isCrowded && length < 7)) return false;
  if (isPlural(word, meantWord) || isPlural(meantWord, word)) return hasSameStructure && !isCrowded;
  if (isWord(word) || isInflection(word, meantWord)) return false;
  const distance = editDistance(word, meantWord);
  const isReordered = [...word].sort().join() === [...meantWord].sort().join();
  const hasSameStart = word[0] === meantWord[0];
  if (distance === 1) {
    if (isReordered) return length >= 4;
    if (!hasSameStart) return length >= 7 || (length >= 5 && isWord(meantWord) && word.length < meantWord.length);
    if (length >= 6) return true;
    return hasSameStructure && (word.length === meantWord.length ? length === 5 && isWord(meantWord) : length >= 4);
  }
  // Two more letters at either end make another word: `inactive`, `config`.
  if (distance > 2 || !hasSameStart || word.startsWith(meantWord) || meantWord.startsWith(word)) return false;
  if (isCrowded) return length >= 8 && isWord(meantWord);
  // Words that differ by two replaced letters are common: `expanded`, `extended`.
  if (isReordered || isContained(word, meantWord) || isContained(meantWord, word))
    return length >= 8 || (length >= 6 && hasSameStructure && (isReordered || isWord(meantWord)));
  return length >= (isWord(meantWord) ? 8 : 11);
}

/** Whether leaving out letters of the longer word gives the shorter. */
function isContained(shorter: string, longer: string): boolean {
  let at = 0;
  for (const letter of longer) if (shorter.startsWith(letter, at)) at += letter.length;
  return at === shorter.length;
}

/** The separators before the first letter and after the last. */
const findEdges = (name: string): string => name.replace(/[\p{L}*](?:.*[\p{L}*])?/su, " ");

const splitWords = (name: string): readonly string[] =>
  name
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .toLowerCase()
    .match(/\p{L}+/gu) ?? [];

/** Two names without the words that both begin and end with, so that `orders-eu` and `orders-us` count as short. */
function findDifference(one: readonly string[], other: readonly string[]): readonly [string, string] {
  const shorter = Math.min(one.length, other.length);
  let [start, end] = [0, 0];
  while (start < shorter && one[start] === other[start]) start++;
  while (start + end < shorter && one.at(-1 - end) === other.at(-1 - end)) end++;
  return [one.slice(start, one.length - end).join(""), other.slice(start, other.length - end).join("")];
}

const isPlural = (plural: string, singular: string): boolean =>
  plural === (/(?:s|x|ch|sh)$/.test(singular) ? `${singular}es` : `${singular}s`);

/** Whether a word is another form of the same stem. A known word with a letter missing, as in `ordes`, is not. */
function isInflection(word: string, meant: string): boolean {
  if (isWord(meant) && word.length === meant.length - 1) return false;
  const stem = word.replace(ENDING, "");
  const isDoubled = /([^e])\1s?$/.test(word) && word.length > meant.length;
  return !isDoubled && [meant, meant.replace(/s$/, ""), meant.replace(ENDING, "")].includes(stem);
}
