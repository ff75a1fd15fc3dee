// Better sentences for released messages. The API, the command line and MCP keep returning the released words.
import { type Argument, type Figure, type Message, plural } from "../core/text";

/** Gets the only count of a message, and then its other arguments. */
type Wording = (n: number | bigint, ...rest: Argument[]) => Message;

/** The editor's wording for each released pattern. */
export const EDITOR_WORDING: ReadonlyMap<string, Wording> = new Map(
  Object.entries<Wording>({
    "Records skipped: {0}.": (n) => plural(n, "1 record was skipped.", "{0} records were skipped."),
    "Offsets skipped: {0}.": (n) => plural(n, "1 offset was skipped.", "{0} offsets were skipped."),
    "Rows skipped: {0}.": (n) => plural(n, "1 row was skipped.", "{0} rows were skipped."),
    "Keys skipped: {0}.": (n) => plural(n, "1 key was skipped.", "{0} keys were skipped."),
    "Files skipped: {0}.": (n) => plural(n, "1 file was skipped.", "{0} files were skipped."),
    "Folders skipped: {0}.": (n) => plural(n, "1 folder was skipped.", "{0} folders were skipped."),
    "Items skipped: {0}.": (n) => plural(n, "1 item was skipped.", "{0} items were skipped."),
    "The new name {0} may be a misspelling of {1} (new items: {2}).": (n, ...rest) =>
      plural(
        n,
        "The new name {1} may be a misspelling of {2} (1 new item).",
        "The new name {1} may be a misspelling of {2} ({0} new items).",
        ...rest,
      ),
    "Values that are not numbers are left out of sum, min and max: {0}.": (n) =>
      plural(
        n,
        "1 value that is not a number is left out of sum, min and max.",
        "{0} values that are not numbers are left out of sum, min and max.",
      ),
    "Rows read: {0}": (n) => plural(n, "Read 1 row", "Read {0} rows"),
    "Contents to read: {0} ({1})": (n, ...rest) =>
      plural(
        n,
        "The content of 1 item ({1}) would be read.",
        "The contents of {0} items ({1}) would be read.",
        ...rest,
      ),
    "Contents to read: {0}": (n) =>
      plural(n, "The content of 1 item would be read.", "The contents of {0} items would be read."),
    "Entries searched: {0}": (n) => plural(n, "Searched 1 entry", "Searched {0} entries"),
    "Messages received: {0}, since {1}": (n, ...rest) =>
      plural(n, "Received 1 message since {1}", "Received {0} messages since {1}", ...rest),
    "Servers that did not respond: {0}.": (n) => plural(n, "1 server did not respond.", "{0} servers did not respond."),
    "Blocks with a corrupt replica: {0}.": (n) =>
      plural(n, "1 block has a corrupt replica.", "{0} blocks have a corrupt replica."),
    "Blocks that cannot be read: {0}.": (n) => plural(n, "1 block cannot be read.", "{0} blocks cannot be read."),
    "Under-replicated blocks: {0}.": (n) =>
      plural(n, "1 block is under-replicated.", "{0} blocks are under-replicated."),
    "Blocks without a spare replica: {0}.": (n) =>
      plural(n, "1 block has no spare replica.", "{0} blocks have no spare replica."),
    "Keys evicted by Redis at {0} in the last {1}: {2}.": (n, ...rest) =>
      plural(
        n,
        "Redis at {1} evicted 1 key in the last {2}.",
        "Redis at {1} evicted {0} keys in the last {2}.",
        ...rest,
      ),
    "Keys evicted in the last {0}: {1}.": (n, ...rest) =>
      plural(n, "1 key was evicted in the last {1}.", "{0} keys were evicted in the last {1}.", ...rest),
  }),
);

const isCount = (argument: Argument): argument is Figure =>
  typeof argument === "object" && "as" in argument && argument.as === "count";

export function rewordForEditor(source: Message): Message {
  const wording = EDITOR_WORDING.get(source.message);
  const amount = wording && source.args.find(isCount);
  return amount ? wording(amount.value, ...source.args.filter((argument) => argument !== amount)) : source;
}
