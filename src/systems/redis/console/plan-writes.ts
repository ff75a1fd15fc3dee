import { type Address, child } from "../../../core/address";
import type { ConsoleLine, ConsolePlan } from "../../../core/contract/console";
import type { EditPlan } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { noUndo } from "../../../core/edits/undo";
import { Failure } from "../../../core/failure";
import { count, inEnglish, joinSentences, plural, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { changedBy, shownKey } from "../../kit/keys/edited-key";
import { badLine } from "../../kit/transfer/lines";
import { planDraft } from "../edits/source";
import type { RedisEditContext } from "../keys/edit-context";
import type { RedisTree } from "../tree/redis-tree";
import { fromLatin1 } from "../values/entries";
import { KeyReader } from "../values/key-reader";
import { formatSyntax } from "./call";
import type { ConsoleConnection } from "./connection";
import { findLosses, type KeyLoss } from "./key-losses";
import { parseLine } from "./parse-line";
import { allowConsoleWrites, type LineCall, sendWrites, type WriteTarget } from "./send-writes";
import { checkSize } from "./size-check";

const INPUT = { name: "Redis Console" };
const MAX_LINES = 10_000;
const MAX_NAMED_LOSSES = 5;
/** Above this number of keys, the whole database is refreshed. */
const MAX_REFRESHED_KEYS = 1_000;

const PARTS_ONLY = text("No whole key is deleted or overwritten. Parts of keys may be.");

export interface WriteConsole extends WriteTarget {
  readonly tree: RedisTree;
  /** for the reads of the plan */
  readonly connection: ConsoleConnection;
}

/** Plans to send lines as they are. It reads only what says whether they destroy a whole key or stall the server. */
export async function planWrites(
  target: WriteConsole,
  lines: readonly ConsoleLine[],
  signal: AbortSignal,
): Promise<ConsolePlan> {
  let destroysKeys = false;
  const plan = await planDraft(target.tree, allowConsoleWrites, signal, async () => {
    if (lines.length > MAX_LINES)
      throw invalid(text("These are too many writes for the console. Import them as a file."));
    const calls = lines.map(parseCall);
    const losses = await inspect(target, calls, signal);
    const unknown = calls.filter(({ call }) => !call.fits);
    destroysKeys = losses.length > 0 || unknown.length > 0;
    return {
      question: plural(lines.length, "Run 1 command in {1}?", "Run {0} commands in {1}?", `db${target.db}`),
      undo: noUndo(text("The console sends your lines as they are, and keeps no copy.")),
      ...describeLosses(losses, unknown),
      sideEffects: [],
      writes: lines.map((line) => ({ label: text("Line {0}", `${line.number}`), text: line.text.trim() })),
      warnings: losses.length ? [text("What other clients add to these keys meanwhile is lost too.")] : [],
      detail: [],
      button: text("Run"),
      async run(context, progress) {
        // The confirmation may have been open for long.
        const planned = new Set(losses.map(({ key }) => key));
        const unplanned = (await inspect(target, calls, context.signal)).find(({ key }) => !planned.has(key));
        if (unplanned) throw changedSincePlan(unplanned);
        const failed = await sendWrites(target, context, calls, progress);
        return { done: [], failed, left: [], changed: listChanged(context, target.database, calls) };
      },
    };
  });
  return { ...plan, destroysKeys };
}

function parseCall(line: ConsoleLine): LineCall {
  const parsed = parseLine(line.text);
  if (!("call" in parsed))
    throw badLine(INPUT, line.number, parsed.kind === "refused" ? parsed.problem.message : text("It is empty."));
  const { name } = parsed.call;
  // The console itself answers these two.
  if (name === "KEYS" || name === "SELECT")
    throw badLine(INPUT, line.number, text("{0} cannot be part of a transaction.", name));
  return { line, call: parsed.call };
}

/** Returns the losses. Rejects if a read of a transaction is too large. */
function inspect(
  { connection, db }: WriteConsole,
  calls: readonly LineCall[],
  signal: AbortSignal,
): Promise<KeyLoss[]> {
  return connection.use(signal, async ({ deployment }) => {
    const read = (key: Buffer) => new KeyReader(deployment, db, key, signal);
    for (const { line, call } of calls) {
      const oversized = await checkSize(call, call.keys.map(read));
      if (oversized) throw badLine(INPUT, line.number, oversized.why);
    }
    return findLosses(
      calls.map(({ call }) => call),
      read,
    );
  });
}

/** @param unknown the writes that do not match their syntax */
function describeLosses(
  losses: readonly KeyLoss[],
  unknown: readonly LineCall[],
): Pick<EditPlan, "destroys" | "review"> {
  const lines = losses.map(({ what }) => what);
  const keys = new Set(losses.map(({ key }) => key)).size;
  const isLong = keys > MAX_NAMED_LOSSES;
  const named = isLong ? [text("Deletes or overwrites {0} keys.", count(keys))] : lines;
  const title = text("Keys that are deleted or overwritten");
  const review = isLong ? { title, text: lines.map(inEnglish).join("\n"), lines } : undefined;
  if (!unknown[0]) return { destroys: named.length ? knownLoss(...named) : knownLoss(PARTS_ONLY), review };
  const [{ line, call }] = unknown;
  const what = plural(
    unknown.length,
    "The console cannot tell what 1 line destroys.",
    "The console cannot tell what {0} lines destroy.",
  );
  const syntax = `${call.name} ${formatSyntax(call.spec)}`.trim();
  const why = text("Line {0} has an unknown option, or does not match the syntax “{1}”.", `${line.number}`, syntax);
  return { destroys: unknownLoss([...named, what].reduce(joinSentences), why), review };
}

const changedSincePlan = ({ key }: KeyLoss): Failure =>
  new Failure({
    code: "changed",
    what: text("Another client has written {0} meanwhile, so nothing was sent.", shownKey(fromLatin1(key))),
    fix: text("Run the lines again to see what they would destroy."),
  });

function listChanged(context: RedisEditContext, database: Address, calls: readonly LineCall[]): readonly Address[] {
  const keys = calls.flatMap(({ call }) => call.keys);
  const connection = { ...database, path: [] };
  const others = calls.flatMap(({ call }) => {
    const index = call.get("database");
    return index && /^\d{1,9}$/.test(index) ? [child(connection, index)] : [];
  });
  return [...others, ...(keys.length > MAX_REFRESHED_KEYS ? [database] : changedBy(context, database, keys))];
}
