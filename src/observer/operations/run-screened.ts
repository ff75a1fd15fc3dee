// Every call of an agent passes through both functions: `runForAgent` around all of it, and `runScreened` once its
// address is resolved.

import type { Address } from "../../core/address";
import { asFailure, isFailure } from "../../core/failure";
import { mapStrings, type Text, text } from "../../core/text";
import type { Mask } from "../../features/masking/mask";
import { hideInBytes, hideInName, toMarker } from "../../features/masking/mask-name";
import { admitAddress, admitOptions, assertWholeLevels } from "../masking/admit-names";
import { assertOwnDatabase, confine } from "../masking/databases";
import { joinNames } from "../masking/hidden-names";
import { refuse, Screen } from "../masking/screen";
import { OutputScreen } from "../masking/screen-output";
import { screenFailure, withoutQuotes, withoutStrings } from "../masking/screen-texts";
import type { Call } from "./call";
import { addHints } from "./completeness";
import { InvalidOption } from "./input";

/** The operations whose results never repeat the address, and so can take a sealed one. */
const TAKES_SEALED: ReadonlySet<string> = new Set(["list", "read", "decode", "describe"]);
/** The operations that read one database at a time. */
const TAKES_ONE_DATABASE: ReadonlySet<string> = new Set(["lag", "jobs", "locks"]);
/** The operations that test each name below a prefix with `Scope.keys` or in `listScreened`. */
const TESTS_NAMES: ReadonlySet<string> = new Set(["list", "search", "count", "fields", "locks", "compare"]);

/** Runs an agent's call with the stored names of its address and options, and hides the secrets in its result or failure. */
export async function runForAgent<Result extends object>(
  name: string,
  { observer, address: given, render }: Pick<Call, "observer" | "address" | "render">,
  givenOptions: unknown,
  mask: Mask,
  run: (address: Address, options: unknown) => Promise<Result>,
): Promise<Result> {
  const output = new OutputScreen(mask);
  const address = admitAddress(given, mask);
  const { options, names } = admitOptions(givenOptions, mask);
  assertOwnDatabase(observer, address);
  // The ID of a group or queue begins with its database.
  for (const id of name === "locks" ? [] : names)
    if (id.includes("/")) assertOwnDatabase(observer, { ...address, path: id.split("/") });
  for (const stored of [joinNames(address), ...names]) output.note(stored);
  const [place = address, ...others] = TAKES_ONE_DATABASE.has(name) ? confine(observer, address) : [];
  try {
    const result = await run(place, options);
    const hint =
      others.length > 0 && text("This covers only the database of the URL. Each other one has its own address.");
    const mayHaveQueried = !address.connection || observer.disclosure(address)?.keyDepth !== undefined;
    return output.screenResult(addHints(render, mayHaveQueried ? withoutNarrowedCount(result) : result, hint));
  } catch (error) {
    if (error instanceof InvalidOption) error.message = output.screenSentence(error.message);
    if (!isFailure(error)) throw error;
    // A message may have cut a stored name, so that its secret is no longer recognized.
    const hide = (part: Text) => mapStrings(part, (written) => output.screenSentence(written));
    throw screenFailure(error, address === given ? hide : withoutStrings);
  }
}

/** The number of items that a server has selected by their stored values would tell whether a guess was right. */
function withoutNarrowedCount<Result extends object>(result: Result): Result {
  const { coverage, hits, total } = result as { coverage?: { isNarrowed?: boolean }; hits?: unknown[]; total?: number };
  if (!coverage?.isNarrowed) return result;
  return { ...result, coverage: { ...coverage, read: hits?.length ?? total ?? 0, of: undefined } };
}

/** Runs an agent's call, with screened addresses and failures. */
export async function runScreened<Link, Result>(
  name: string,
  call: Call<Link>,
  mask: Mask,
  run: (call: Call<Link>) => Promise<Result>,
): Promise<Result> {
  const { observer, frontEnd, signal } = call;
  const screen = new Screen(observer, mask);
  const toLink = (address: Address) => frontEnd.toLink(screen.hide(address));
  const address = await screen.admit(call.address, signal).catch((error: unknown) => {
    throw isFailure(error) ? screenFailure(error, withoutQuotes) : error;
  });
  const isSealed = address !== call.address;
  if (isSealed && !TAKES_SEALED.has(name))
    throw refuse(text("The key of this row is masked."), text("Use the address of its table or collection."));
  if (!TESTS_NAMES.has(name) && screen.isKeyPrefix(address)) assertWholeLevels(address, mask);
  try {
    const selection = screenSelection(call, screen, mask);
    return await run({ ...call, ...selection, address, mask, screen, frontEnd: { ...frontEnd, toLink } });
  } catch (error) {
    if (error instanceof InvalidOption || (signal.aborted && !isFailure(error))) throw error;
    throw screenFailure(asFailure(error), isSealed ? withoutStrings : withoutQuotes);
  }
}

/** A prefix or pattern selects by what is visible of a name, or it could be lengthened letter by letter. */
function screenSelection({ address, keys, paths }: Call, screen: Screen, mask: Mask): Pick<Call, "keys" | "paths"> {
  const hideLevels = (names: readonly string[]) =>
    names.map((name, at) => hideInName(name, mask, toMarker, names[at - 1] ?? address.path.at(-1)));
  const isInPrefix = screen.compilePrefixTest(address);
  const matches = keys && ((name: Uint8Array) => keys(hideInBytes(name, mask, toMarker)));
  return {
    keys: isInPrefix ? (name) => isInPrefix(name) && (matches?.(name) ?? true) : matches,
    paths: paths && ((names, mayLeadToMatch) => paths(hideLevels(names), mayLeadToMatch)),
  };
}
