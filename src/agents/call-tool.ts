import { isDeepStrictEqual } from "node:util";
import { formatAddress, SCHEME, splitUri } from "../core/address";
import { getOrCreate } from "../core/collections/group-by";
import { isRecord } from "../core/collections/is-record";
import { errorMessage, type FailureCode, isFailure } from "../core/failure";
import { withoutSecrets } from "../core/secrets/known-secrets";
import { noteUnexpected } from "../core/unexpected-errors";
import type { Observer } from "../observer/observer";
import { admitAgent } from "../observer/operations/agent-gate";
import type { FrontEnd } from "../observer/operations/call";
import { InvalidOption, parseInput, wholeNumber } from "../observer/operations/input";
import { OPERATIONS } from "../observer/operations/operations";
import { resolveLink, runOperation } from "../observer/operations/run";
import { dataLine, findPageEnd, formatAnswer, roomAfter } from "./answer";
import type { ToolAnswer } from "./bridge/protocol";
import { checkDepth } from "./check-depth";
import { Pager, type RunQuery } from "./pager";
import { isProfileLink, REPORTS } from "./reports";
import { isToolName, TOOLS, type ToolName, toolOperation } from "./tools";

const MAX_INPUT_BYTES = 64 * 1024;
/** The lines that `limit` allows stay in memory until they are read. */
const MAX_LIMIT = 10_000;

const AGENT: FrontEnd<string> = {
  toLink: formatAddress,
  toParts: splitUri,
  isAgent: true,
  writesJson: true,
  // Clients give up on a call after 60 s.
  maxSearchMs: 20_000,
};

const CHECK_SERVER = "Call again later, or ask the user to check that the server is running and reachable.";
const CHECK_LOGIN = "Calling again will not help. Ask the user to correct the connection's login or certificates.";

/** What an agent can do. The failure's own advice is addressed to the user, and may quote a server. */
const ADVICE: Readonly<Record<FailureCode, string>> = {
  refused: CHECK_SERVER,
  unresolvable: CHECK_SERVER,
  unreachable: CHECK_SERVER,
  timeout: CHECK_SERVER,
  closed: CHECK_SERVER,
  unavailable: CHECK_SERVER,
  tls: CHECK_LOGIN,
  authentication: CHECK_LOGIN,
  denied: "The connection's account lacks a permission. Use another address, or tell the user.",
  forbidden: "Only the user can allow this: tell them. Call list without an address for the allowed connections.",
  notFound: "Use an address from list or search, or an id from mark.",
  protocol: "Ask the user to check the connection's system and port.",
  tooLarge: "Request less: a narrower address, a filter or a lower limit.",
  unsupported: "Use another tool or address.",
  invalid: "Correct the arguments, and call again.",
  changed: "The data has changed meanwhile. Call again without a cursor.",
  cancelled: "Call again if you still need the result.",
  unknown: "If it happens again, tell the user.",
};

/** By the loaded profiles: after a change of the settings, no cursor leads to lines that were read under the old ones. */
const pagers = new WeakMap<object, Pager>();

/** Runs a tool where the observer lives. Never rejects. */
export async function callTool(
  observer: Observer,
  name: string,
  input: unknown,
  signal: AbortSignal,
): Promise<ToolAnswer> {
  try {
    if (!isToolName(name))
      throw new InvalidOption(`The tool must be one of ${TOOLS.map((tool) => tool.name).join(", ")}`);
    return { text: await answer(observer, name, checkInput(name, input ?? {}), signal), isError: false };
  } catch (error) {
    return { text: formatError(error), isError: true };
  }
}

async function answer(
  observer: Observer,
  tool: ToolName,
  { cursor, ...input }: Readonly<Record<string, unknown>>,
  signal: AbortSignal,
): Promise<string> {
  const pager = getOrCreate(pagers, observer.profiles.all, () => new Pager());
  const run: RunQuery = ({ input: { address: given, ...options } }, ownCursor) => {
    const address = tool === "changes" ? undefined : checkAddress(observer, tool, given);
    if (tool === "compare") checkAddress(observer, tool, options.other, "other");
    return REPORTS[tool]({
      address,
      // What prepares the first page of a list would shift the following ones.
      options: ownCursor === undefined ? options : { ...options, refresh: false, resume: false, cursor: ownCursor },
      run: (name, own) => runOperation(observer, AGENT, name, address, { ...own, signal }),
    });
  };
  if (cursor === undefined) {
    // The mark is chosen once, so that a later one does not change what the cursors continue.
    const first = tool === "changes" ? { ...input, ...(await chooseMark(observer, input)) } : input;
    return pager.begin({ tool, input: first }, run);
  }
  const position = typeof cursor === "string" ? pager.find(cursor) : undefined;
  if (!position) throw new InvalidOption("The cursor is invalid or has expired. Repeat the first call without it");
  const { query } = position.report;
  if (query.tool !== tool) throw new InvalidOption(`The cursor belongs to the tool ${query.tool}`);
  const changed = Object.keys(input).find((name) => !isDeepStrictEqual(input[name], query.input[name]));
  if (changed)
    throw new InvalidOption(`${changed} differs from the first call. Pass only the cursor, or start without it`);
  return pager.continue(position, run);
}

/** Returns the arguments that are set. */
function checkInput(tool: ToolName, given: unknown): Readonly<Record<string, unknown>> {
  if (!isRecord(given)) throw new InvalidOption("The arguments must be an object");
  // Gemini CLI adds this argument to every tool, to order its own calls.
  const { wait_for_previous: _ofClient, ...input } = given;
  checkDepth(input);
  if (Buffer.byteLength(JSON.stringify(input, refuseRounded)) > MAX_INPUT_BYTES)
    throw new InvalidOption(`The arguments must not exceed ${MAX_INPUT_BYTES} bytes`);
  const known = Object.keys(TOOLS.find(({ name }) => name === tool)?.inputSchema.properties ?? {});
  const unknown = Object.keys(input).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new InvalidOption(`${tool} takes ${known.join(", ")}, but not ${unknown.slice(0, 100)}`);
  if (typeof input.limit === "number" && input.limit > MAX_LIMIT)
    throw new InvalidOption(`limit must not exceed ${MAX_LIMIT}`);
  // The tools whose operations have no pages would not check it.
  if (input.limit !== undefined && !isUnused(input.limit))
    parseInput({ limit: wholeNumber(tool === "count" ? 0 : 1) }, input);
  return Object.fromEntries(Object.entries(input).filter(([, value]) => !isUnused(value)));
}

/** Whether an argument is one of the empty values with which models and clients fill those that they do not use. */
const isUnused = (value: unknown): boolean =>
  value === null || value === "" || (typeof value === "object" && Object.keys(value).length === 0);

/** A condition with a rounded number would match another item. */
function refuseRounded(name: string, value: unknown): unknown {
  if (!Number.isInteger(value) || Number.isSafeInteger(value)) return value;
  throw new InvalidOption(`${name} is beyond 2^53, where JSON loses digits. Write it as a string, or in expression`);
}

/** The message does not repeat the address, since a connection string may contain a password. */
function checkAddress(observer: Observer, tool: ToolName, address: unknown, name = "address"): string | undefined {
  if (address === undefined && tool === "list") return undefined;
  if (typeof address !== "string" || !address.startsWith(`${SCHEME}://`))
    throw new InvalidOption(
      `${name} must begin with ${SCHEME}://, as those from list do. Connection strings and local files are not allowed`,
    );
  if (!isProfileLink(address)) return address;
  admitAgent(observer, resolveLink(address, "profile", AGENT).profile);
  if (tool === "list" || OPERATIONS[toolOperation(tool)].target !== "address") return address;
  throw new InvalidOption(`${tool} does not take a whole profile. Call list with this address for its connections`);
}

/** `changes` takes a mark by its ID, as `id` or as `address`, or by the marked address. */
async function chooseMark(
  observer: Observer,
  { address, id, within }: Readonly<Record<string, unknown>>,
): Promise<{ readonly id: unknown; readonly within?: unknown }> {
  if (address === undefined) return { id };
  if (typeof address === "string" && /^\w+$/.test(address)) {
    if (id === undefined || id === address) return { id: address };
    throw new InvalidOption("address and id name different marks. Pass only one of them");
  }
  const marked = resolveLink(checkAddress(observer, "changes", address), "profile", AGENT);
  admitAgent(observer, marked.profile);
  const { findLastMarkId, findMarkedAddress } = await import("../observer/operations/changes");
  if (typeof id === "string" && findMarkedAddress(observer, id).profile !== marked.profile)
    throw new InvalidOption("The mark with this id belongs to another profile than address. Pass only id");
  if (id !== undefined) return { id };
  const found = findLastMarkId(observer, marked);
  if (found === undefined)
    throw new InvalidOption("No mark covers this address. Call mark, run the program, and then call changes");
  // A mark of a whole profile is narrowed to the address. Any other is reported whole, unless `within` is given.
  const narrows = marked.connection && !findMarkedAddress(observer, found).connection;
  return { id: found, within: within ?? (narrows ? address : undefined) };
}

export function formatError(error: unknown): string {
  const code = isFailure(error) || error instanceof InvalidOption ? error.code : "unknown";
  if (code === "unknown") noteUnexpected(error);
  const head = [`Error: ${code}. ${ADVICE[code]}`];
  const line = dataLine("message", withoutSecrets(errorMessage(error)));
  const shortened = [...head, "The message is shortened."];
  const end = findPageEnd(line, 0, roomAfter(shortened));
  return formatAnswer(end < line.length ? shortened : head, line.slice(0, end));
}
