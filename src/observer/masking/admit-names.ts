// The first step of an agent's call: it turns the names that the agent was given into stored ones, and refuses those
// whose answer would confirm a guess of a secret.

import type { Address } from "../../core/address";
import { isRecord } from "../../core/collections/is-record";
import { text } from "../../core/text";
import type { Mask } from "../../features/masking/mask";
import { findInName } from "../../features/masking/mask-name";
import { joinNames, revealName } from "./hidden-names";
import { refuse } from "./screen";

/** The options that name groups, queues and locks. */
const NAME_OPTIONS = ["groups", "queue", "patterns"];

/** What would make a whole secret of its beginning: random characters, or the parts of a JWT. */
const ENDINGS = ["Q7".repeat(60), "7a".repeat(32), "aZ".repeat(20), "Q7Q7Q7Q7.a.a", "Q7".repeat(8)];
/** More digits of a card number than its issuer's. */
const CARD_START = /(?<![A-Za-z\d])(?:[3-6]\d\d|2[2-7]\d)\d(?:[ -]?\d){3,11}$/;

const WRITTEN_SECRET = refuseWith(text("This name has the form of a secret, so agents cannot ask for it."));
const PART_OF_SECRET = refuseWith(text("This prefix may end inside a secret, so agents cannot ask for it."));

function refuseWith(what: ReturnType<typeof text>) {
  return () => refuse(what, text("List its folder, and use the name with the pseudonym."));
}

function admitName(given: string, mask: Mask): string {
  const stored = revealName(given);
  if (stored === given && hasSecret(given, mask)) throw WRITTEN_SECRET();
  return stored;
}

const hasSecret = (name: string, mask: Mask): boolean =>
  findInName(name, mask).some(({ start, end }) => !/^masked-[a-z]+$|^[*?]+$/.test(name.slice(start, end)));

/** The stored address; the same object if it has no pseudonym. */
export function admitAddress(given: Address, mask: Mask): Address {
  const path = given.path.map(revealName);
  const own = joinNames({ ...given, path: given.path.map((name, at) => (name === path[at] ? name : "")) });
  if (hasSecret(own, mask)) throw WRITTEN_SECRET();
  return path.some((name, at) => name !== given.path[at]) ? { ...given, path } : given;
}

/** Refuses a prefix of keys that could be lengthened letter by letter, for operations that select keys by it themselves. */
export function assertWholeLevels(address: Address, mask: Mask): void {
  if (address.path.at(-1) !== "") return;
  const prefix = joinNames(address).slice(0, -1);
  const isCut = (ending: string) =>
    findInName(prefix + ending, mask).some(({ start, end }) => start < prefix.length && end > prefix.length);
  const mayBeEmail = mask.hides("email") && /[\w.@+-]$/.test(prefix);
  if (mayBeEmail || CARD_START.test(prefix) || ENDINGS.some(isCut)) throw PART_OF_SECRET();
}

/** The options with stored names, and those names. */
export function admitOptions(options: unknown, mask: Mask): { readonly options: unknown; readonly names: string[] } {
  const names: string[] = [];
  if (!isRecord(options)) return { options, names };
  const admit = (given: unknown): unknown => {
    if (Array.isArray(given)) return given.map(admit);
    if (isRecord(given) && "group" in given) return { ...given, group: admit(given.group) };
    if (typeof given !== "string") return given;
    const stored = admitName(given, mask);
    names.push(stored);
    return stored;
  };
  const named = [...NAME_OPTIONS, "from", "to"].filter((name) => options[name] !== undefined);
  return { options: { ...options, ...Object.fromEntries(named.map((name) => [name, admit(options[name])])) }, names };
}
