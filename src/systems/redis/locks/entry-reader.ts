import type { Entry, EntryRead } from "../../../core/contract/locks";
import { hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { aboutKey } from "../allowed";
import type { Outcome } from "../client/client";
import type { KeyCommand } from "../client/deployment";
import { isCommandRefused } from "../client/refusals";
import { arrayIn } from "../client/replies";
import {
  commandProblem,
  type EntryResult,
  failed,
  type Known,
  questionFor,
  type Refused,
  resultForShortString,
  toEntryResult,
} from "./entry-questions";
import type { Batch, IdleTimes } from "./idle-times";

/** Number of commands per batch, so that other clients of the server and the event loop get their turn. */
const MAX_BATCH_COMMANDS = 250;
/**
 * Number of short strings per MGET. Their times to live are read directly afterwards, so that both belong to the same
 * moment.
 */
const MAX_MGET_KEYS = 50;
/** Number of names that are remembered for each master. */
const MAX_REMEMBERED_NAMES = 100_000;
/**
 * Reading a key of unknown type takes two rounds. There are more if the key changes meanwhile or commands are denied.
 */
const MAX_ROUNDS = 6;
/** After a pause this long, a lock may have got a new holder long ago, so its idle time is read before its value again. */
const MAX_PAUSE_MS = 30_000;

/** An entry to read, prepared once for all masters. */
export interface WantedEntry {
  readonly read: EntryRead;
  readonly key: Buffer;
  /** the key's bytes, one character each */
  readonly name: string;
  /** the key in its cheapest form: a string if possible, because thousands of Buffers are slow */
  readonly sent: string | Buffer;
  /** absent: the master's own database */
  readonly db?: number;
  /** true for the first entry of a lock, whose age is wanted */
  readonly isFirst: boolean;
}

export function wantedEntry(read: EntryRead, database?: string, isFirst = false): WantedEntry {
  const key = Buffer.from(read.key.buffer, read.key.byteOffset, read.key.length);
  const name = key.toString("latin1");
  const db = database === undefined ? {} : { db: Number(database) };
  return { read, key, name, sent: ASCII.test(name) ? name : key, isFirst, ...db };
}

/** Characters that are the same in every encoding. */
const ASCII = /^\p{ASCII}*$/u;

/** The entries that were found so far, in the order of the request. */
interface EntriesRead {
  readonly wants: readonly WantedEntry[];
  readonly entries: (Entry | undefined)[];
}

interface Step {
  readonly commands: readonly KeyCommand[];
  hear(outcomes: readonly Outcome[]): void;
}

/**
 * Reads entries at one master. The first time, this takes two rounds: type, then value. Later, the type is remembered,
 * so that one round is enough, without failed commands that the server would count.
 */
export class EntryReader {
  /** Not a `BoundedMap`, since each round of a read needs all that the round before has learned. */
  private readonly known = new Map<string, Known>();
  /** The types that the scan has read since the last `read`. Each replaces one TYPE. */
  private readonly scannedTypes = new Map<string, string>();
  /** whether MGET may be used: not in a cluster, where the keys may be on different nodes, and not if it is denied */
  private together: boolean;
  private readonly refused: Refused = {};

  private lastReadAt = 0;

  constructor(
    cluster: boolean,
    private readonly idleTimes?: IdleTimes,
  ) {
    this.together = !cluster;
  }

  noteType(key: Buffer, type: string): void {
    if (this.scannedTypes.size < MAX_REMEMBERED_NAMES) this.scannedTypes.set(key.toString("latin1"), type);
  }

  /** Returns an entry for each request, in the same order. */
  async read(wants: readonly WantedEntry[], batch: Batch): Promise<readonly Entry[]> {
    if (this.known.size > MAX_REMEMBERED_NAMES || Date.now() - this.lastReadAt > MAX_PAUSE_MS) this.known.clear();
    const reading: EntriesRead = { wants, entries: new Array<Entry | undefined>(wants.length).fill(undefined) };
    let open = wants.map((_, index) => index);
    const untouched = new Set(wants.filter(({ isFirst, name }) => isFirst && !this.known.has(name)));
    try {
      for (let round = 0; round < MAX_ROUNDS && open.length; round++) {
        // The first round has only asked for the type of new keys, which does not count as a use.
        if (round === 1) {
          const existing = open.flatMap((index) => wants[index] ?? []).filter((want) => untouched.has(want));
          await this.idleTimes?.read(
            existing.map(({ key }) => ({ name: key })),
            batch,
          );
        }
        await this.ask(reading, open, batch);
        if (round === 0) this.scannedTypes.clear();
        open = open.filter((index) => !reading.entries[index]);
      }
    } catch (error) {
      // A short string has grown, so that the answer was too large: check all keys again before they are read together.
      if (hasCode(error, "tooLarge")) this.known.clear();
      throw error;
    }
    this.lastReadAt = Date.now();
    return reading.entries.map((entry) => entry ?? UNSTEADY);
  }

  private async ask(reading: EntriesRead, open: readonly number[], batch: Batch): Promise<void> {
    let steps: Step[] = [];
    let size = 0;
    for (const step of this.steps(reading, open)) {
      steps.push(step);
      size += step.commands.length;
      if (size < MAX_BATCH_COMMANDS) continue;
      await send(steps, batch);
      steps = [];
      size = 0;
    }
    await send(steps, batch);
  }

  private *steps(reading: EntriesRead, open: readonly number[]): Generator<Step> {
    let short: number[] = [];
    for (const index of open) {
      const want = reading.wants[index];
      if (!want) continue;
      const known = this.known.get(want.name);
      if (this.together && known?.is === "shortString" && isString(want.read.as)) {
        short.push(index);
        if (short.length < MAX_MGET_KEYS) continue;
        yield this.askTogether(reading, short);
        short = [];
      } else {
        const question = questionFor(want.read, known, this.refused, this.scannedTypes.get(want.name));
        yield {
          commands: question.commands.map((command) => ({ key: want.key, command: aboutKey(want.key, command) })),
          hear: (outcomes) => this.learn(reading, index, toEntryResult(question, outcomes, this.refused)),
        };
      }
    }
    if (short.length) yield this.askTogether(reading, short);
  }

  private askTogether(reading: EntriesRead, indices: readonly number[]): Step {
    const wants = indices.flatMap((index) => reading.wants[index] ?? []);
    const [first] = wants;
    return {
      commands: [
        { key: first?.key ?? Buffer.alloc(0), command: ["MGET", ...wants.map(({ sent }) => sent)] },
        ...wants.map(({ key, sent }): KeyCommand => ({ key, command: ["PTTL", sent] })),
      ],
      hear: (outcomes) => {
        const [values] = outcomes;
        if (values === undefined || isFailure(values)) {
          this.together = false;
          if (isFailure(values) && isCommandRefused(values)) this.refused.value = commandProblem(["MGET"], values);
          return;
        }
        const read = arrayIn(values);
        for (let at = 0; at < indices.length; at++) {
          const index = indices[at] ?? 0;
          const ttl = outcomes[at + 1];
          // PTTL is denied for the key. Read alone, the answer says so.
          if (isFailure(ttl)) this.together = false;
          else this.learn(reading, index, resultForShortString(read[at], ttl));
        }
      },
    };
  }

  private learn({ wants, entries }: EntriesRead, index: number, { entry, known }: EntryResult): void {
    const name = wants[index]?.name ?? "";
    const before = this.known.get(name);
    if (known === undefined) this.known.delete(name);
    else if (known !== before) this.known.set(name, known);
    entries[index] = entry;
  }
}

async function send(steps: readonly Step[], batch: Batch): Promise<void> {
  if (!steps.length) return;
  const outcomes = await batch(steps.flatMap(({ commands }) => commands));
  let at = 0;
  for (const { commands, hear } of steps) {
    hear(outcomes.slice(at, at + commands.length));
    at += commands.length;
  }
}

const isString = (as: EntryRead["as"]): boolean => as === "string" || as === "any";

const UNSTEADY: Entry = failed({
  kind: "failed",
  why: text("It kept changing while it was being read."),
}).entry ?? { type: "none" };
