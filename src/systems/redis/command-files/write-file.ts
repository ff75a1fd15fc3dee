import type { ImportInput } from "../../../core/contract/transfer";
import type { KeyDraft, KeyWriter } from "../transfer/key-writer";
import { readCommands } from "./command-reader";
import { parseCommand } from "./commands";
import type { FileKeys } from "./file-keys";
import type { ByteString } from "./split-line";
import type { ChangeStep, KeyExpiry, SetStep } from "./steps";

/** What is still to do for a key; 0 is nothing. */
export const [ADD, REPLACE] = [1, 2];

/** Keys that are built at the same time. If a file interleaves more, the others wait for another pass. */
const MAX_DRAFTS = 100_000;

export interface PlannedCommands {
  readonly input: ImportInput;
  /** the database that is selected at first */
  readonly db: number;
  readonly keys: FileKeys;
  /** for each of `keys`; writing clears them */
  readonly actions: Uint8Array;
}

export async function writeCommandFile(
  planned: PlannedCommands,
  writer: KeyWriter,
  flush: () => Promise<void>,
  signal: AbortSignal,
  maxDrafts = MAX_DRAFTS,
): Promise<void> {
  const { input, actions } = planned;
  while (actions.includes(ADD) || actions.includes(REPLACE)) {
    const pass = new WritePass(planned, writer, maxDrafts);
    await readCommands(input, signal, (words) => pass.add(words), flush);
  }
}

/** Queues the steps that make up final values. The check has already settled conditions, deletions and expiries. */
class WritePass {
  private readonly drafts = new Map<number, KeyDraft>();
  private db: number;
  private steps = 0;
  private next = 0;

  constructor(
    private readonly planned: PlannedCommands,
    private readonly writer: KeyWriter,
    private readonly maxDrafts: number,
  ) {
    this.db = planned.db;
  }

  add(words: ByteString[]): void {
    for (const step of parseCommand(words)) {
      this.steps++;
      if (step.kind === "select") this.db = step.db;
      else if (step.kind === "set" || step.kind === "change") this.write(step, words);
    }
  }

  private write(step: SetStep | ChangeStep, words: ByteString[]): void {
    const { writer, drafts } = this;
    const { keys } = this.planned;
    // Mostly, a step begins the next key, which saves the lookup.
    const index = keys.firstSteps[this.next] === this.steps ? this.next : keys.locate(this.db, step.key);
    this.next = Math.max(this.next, index + 1);
    const isLast = keys.lastSteps[index] === this.steps;
    const isFirst = keys.firstSteps[index] === this.steps;
    // Any other SET is overwritten later, or its condition does not hold.
    if (step.kind === "set" && !isFirst) return;
    const draft = isFirst ? this.begin(index, step, isLast) : drafts.get(index);
    if (!draft) return;
    if (step.kind === "change") words[step.keyAt] = draft.name;
    writer.build(draft, step.kind === "set" ? ["SET", draft.name, step.value] : (words as [string, ...string[]]));
    if (isLast) {
      // Otherwise a short TTL could run out between the first and the last line of a key.
      if (drafts.delete(index)) Object.assign(draft.write, { expiresAt: toDeadline(keys.expiry(index)) });
      writer.commit(draft);
    } else if (isFirst) drafts.set(index, draft);
  }

  /** Undefined if the key needs no draft, or none in this pass. */
  private begin(index: number, step: SetStep | ChangeStep, isLast: boolean): KeyDraft | undefined {
    const { writer, db } = this;
    const { keys, actions } = this.planned;
    if (!actions[index] || (!isLast && this.drafts.size >= this.maxDrafts)) return undefined;
    const expiry = keys.expiry(index);
    const expiresAt = toDeadline(expiry);
    // The word would keep its page of the file in memory for as long as the draft.
    const write = { db, key: isLast ? step.key : keys.name(index), replaces: actions[index] === REPLACE, expiresAt };
    actions[index] = 0;
    if (expiry?.isAbsolute && expiry.ms <= Date.now()) writer.report.expired++;
    else if (step.kind === "set" && isLast) writer.set(write, step.value);
    else return writer.begin(write);
    return undefined;
  }
}

const toDeadline = (expiry: KeyExpiry | undefined) => expiry && expiry.ms + (expiry.isAbsolute ? 0 : Date.now());
