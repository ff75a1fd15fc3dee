import { type Address, formatAddress } from "../../core/address";
import type { ValueDecoder } from "../../core/contract/decoding";
import type {
  Answers,
  Departure,
  Edit,
  EditInput,
  EditOutcome,
  EditPlan,
  EditSource,
  EditStep,
  InputProblem,
  KeptDocument,
  Template,
  ValuePreview,
} from "../../core/contract/edit";
import type { RestoreComparison, RestoreInput } from "../../core/contract/restore";
import type { SideLossKind } from "../../core/contract/side-loss";
import type { Access } from "../../core/contract/system";
import type { ImportInput, ImportOptions } from "../../core/contract/transfer";
import type { SavedEdit, StateDocument, UndoCopy } from "../../core/contract/undo";
import { TimeSlice } from "../../core/deadline";
import { reviewChanges } from "../../core/edits/edit-plan";
import { ServerChanged } from "../../core/edits/server-changed";
import { CopyFailure, noUndo } from "../../core/edits/undo";
import { Failure, type FailureCode, isFailure, isOutcomeUnknown, isUnanswered } from "../../core/failure";
import { type Argument, count, type Text, text } from "../../core/text";
import { UNDECODED } from "./decoded-value";
import { readBack, type WrittenBytes } from "./read-back";
import { type ComparedBytes, compareFormats } from "./usual-format";

/**
 * One kind of edit. `Context` contains what the edits of a system need: a client, and the signal that ends the call.
 * Neither method changes anything.
 */
export interface EditKind<Context> {
  /**
   * True if `draft` may begin before the server's identity has arrived. Its first request must then follow that of
   * `identify` on the same connection.
   */
  readonly plansWithIdentity?: boolean;
  form(context: Context, targets: readonly Address[]): Promise<readonly EditInput[]>;
  draft(context: Context, targets: readonly Address[], answers: Answers): Promise<EditDraft<Context>>;
}

/** A plan that holds no connection: `run` gets a new context when the plan is applied. */
export interface EditDraft<Context> extends Omit<EditPlan, "apply" | "writes" | "server"> {
  /**
   * The values to write. Bytes are read back before the plan is shown; a ready preview is for a value that no rule or
   * schema applies to.
   */
  readonly writes: readonly (WrittenBytes | ValuePreview)[];
  /** further bytes whose format is compared like that of `writes`, without a preview: names of fields, for example */
  readonly compared?: readonly ComparedBytes[];
  /** Begins to open the connections of `run` while the server's identity is checked. It must change nothing. */
  connect?(context: Context): void;
  /**
   * Applies the edit. Rejects only if no change was confirmed by the server.
   * @param copy gets what `undo` has announced; absent if the edit goes without Undo
   * @param accepted See `EditPlan.apply`.
   */
  run(
    context: Context,
    progress: (step: EditStep) => void,
    copy?: UndoCopy,
    accepted?: readonly SideLossKind[],
  ): Promise<DraftOutcome<Context>>;
}

/** A draft whose values have been read back. */
export type CheckedDraft<Context> = Omit<EditDraft<Context>, "writes" | "compared"> & Pick<EditPlan, "writes">;

export interface DraftOutcome<Context> extends EditOutcome {
  /** The plan for the remaining work. It holds only previews, so that a failed read-back cannot hide what was done. */
  readonly rest?: CheckedDraft<Context>;
}

/** The list behind “Show Details”, one line per item; undefined if there is only one line. */
export const reviewList = (title: Text, lines: readonly string[]): EditPlan["review"] =>
  lines.length > 1 ? { title, text: lines.join("\n") } : undefined;

/** The same for a list of names, of which the confirmation shows the first few. */
export const reviewNames = (title: Text, names: readonly string[]): EditPlan["review"] =>
  names.length > 1 ? { title, text: names.join("\n"), names } : undefined;

export const allDone = (done: Text, changed: readonly Address[], reveal?: Address): EditOutcome => ({
  done: [done],
  failed: [],
  left: [],
  changed,
  ...(reveal && { reveal }),
});

export interface EditSourceOptions<Context> {
  /** the system's name, for messages */
  readonly system: string;
  readonly access: Access;
  /** the decoder that the session reads values with */
  readonly decoder?: ValueDecoder;
  /** the same list as `System.edits` */
  readonly edits: readonly Edit[];
  /** the implementations of `edits`, by id */
  readonly kinds: Readonly<Record<string, EditKind<Context>>>;
  /** Opens a context, runs the edit, and closes the context. Only `apply` may change something. */
  withContext<T>(use: EditUse, signal: AbortSignal, run: (context: Context) => Promise<T>): Promise<T>;
  /** What the server calls itself, for `EditPlan.server`. Undefined if it does not tell this user. */
  identify?(context: Context): Promise<string | undefined>;
  /** See `EditSource.planUndo`. The `run` of its draft gets the same copy, to note what it has done. */
  readonly undo?: (context: Context, at: Address, saved: SavedEdit) => Promise<EditDraft<Context>>;
  /** Loads the code for the other uses of an edit's copy. */
  readonly savedEdits?: () => Promise<SavedEditSupport<Context>>;
  /** Adds the advice that depends on the connection to each failure of a form, a plan or an outcome. */
  advise?(failure: Failure): Failure;
  /** Discards cached information about changed nodes. */
  forget?(changed: readonly Address[]): void;
  /** Plans the saving of a document, if the system supports that. */
  readonly save?: (
    context: Context,
    address: Address,
    content: Uint8Array,
    loaded: Uint8Array,
  ) => Promise<EditDraft<Context>>;
  readonly import?: (
    context: Context,
    target: Address,
    input: ImportInput,
    options: ImportOptions,
  ) => Promise<EditDraft<Context>>;
  /** Loads the code of restores, in a system that has checkpoints. */
  readonly restore?: () => Promise<RestoreSupport<Context>>;
  /** Provides the template and the validation for edits that open a draft. */
  readonly editor?: EditorSupport<Context>;
}

/** The parts of a `SavedEditSource`. */
export interface SavedEditSupport<Context> {
  readPresent(context: Context, at: Address, saved: SavedEdit): Promise<StateDocument | undefined>;
  locateKept?(context: Context, at: Address, saved: SavedEdit): Promise<KeptDocument | undefined>;
  draftUnderName(context: Context, at: Address, saved: SavedEdit, name: string): Promise<EditDraft<Context>>;
}

/** The parts of a `RestoreSource`. */
export interface RestoreSupport<Context> {
  identifyServer(context: Context): Promise<string | undefined>;
  draftRestore(context: Context, input: RestoreInput): Promise<RestoreDraft<Context>>;
}

export type RestoreDraft<Context> = RestoreComparison & Pick<EditDraft<Context>, "run">;

export interface EditorSupport<Context> {
  template(context: Context, target: Address): Promise<Template>;
  validate(context: Context, target: Address, document: string): Promise<readonly InputProblem[]>;
}

export interface EditUse {
  readonly step: "plan" | "apply";
  /** true for an edit that changes nothing on the server, such as a download */
  readonly reads: boolean;
  /** See `EditPlan.apply`. */
  readonly accepted?: readonly SideLossKind[];
}

/** Where a plan may be applied. */
interface PlannedFor<Context> extends Pick<EditUse, "reads">, Pick<EditSourceOptions<Context>, "identify"> {
  readonly server: string | undefined;
  readonly connect?: EditDraft<Context>["connect"];
}

export function editSource<Context>(options: EditSourceOptions<Context>): EditSource {
  const { system, access, decoder = UNDECODED, edits, kinds, forget, save, editor } = options;
  const { import: draftImport, restore, identify, undo, savedEdits, advise = (failure) => failure } = options;

  const withContext: typeof options.withContext = (use, signal, run) =>
    options.withContext(use, signal, run).catch((error: unknown) => {
      throw isFailure(error) ? advise(error) : error;
    });

  const find = (id: string) => {
    const reads = edits.some((edit) => edit.id === id && edit.reads === true);
    if (!reads) assertMayEdit(access, system);
    const kind = Object.hasOwn(kinds, id) ? kinds[id] : undefined;
    if (kind) return { kind, reads };
    throw new Failure({ code: "unsupported", what: text("{0} has no edit “{1}”.", system, id) });
  };

  const toApply = (run: EditDraft<Context>["run"], target: PlannedFor<Context>): EditPlan["apply"] => {
    const { reads, server } = target;
    let begun = false;
    return async (progress, signal, copy, accepted) => {
      if (begun) throw new Failure({ code: "invalid", what: text("This has already been done.") });
      begun = true;
      const applied = await withContext({ step: "apply", reads, accepted }, signal, async (context) => {
        target.connect?.(context);
        // The connection that writes may be a new one, which a tunnel may have led elsewhere.
        return (await target.identify?.(context)) === server ? run(context, progress, copy, accepted) : undefined;
      }).catch((error: unknown) => {
        // The user may go on without the copy.
        begun = !(error instanceof CopyFailure);
        throw error;
      });
      if (!applied) throw new ServerChanged();
      const { rest, ...outcome } = applied;
      forget?.(outcome.changed);
      return { ...outcome, failed: outcome.failed.map(advise), ...(rest && { rest: toPlan(rest, target) }) };
    };
  };

  const toPlan = ({ run, ...plan }: CheckedDraft<Context>, target: PlannedFor<Context>): EditPlan => ({
    ...plan,
    ...(target.server !== undefined && { server: target.server }),
    apply: toApply(run, target),
  });

  type Planner = (context: Context) => Promise<EditDraft<Context>>;

  const checkedPlan = async (
    reads: boolean,
    signal: AbortSignal,
    plan: Planner,
    kind?: EditKind<Context>,
  ): Promise<EditPlan> => {
    const check = reads ? undefined : identify;
    // The identity comes first. If the server changes during the plan, `apply` then notices that.
    const [server, { compared = [], connect, ...draft }] = await withContext(
      { step: "plan", reads },
      signal,
      async (context) => {
        const identity = check?.(context);
        if (!kind?.plansWithIdentity) await identity;
        return Promise.all([identity, plan(context)]);
      },
    );
    const writes: ValuePreview[] = [];
    const slice = new TimeSlice();
    for (const value of draft.writes) {
      if (slice.isOver) await slice.next(signal);
      writes.push("bytes" in value ? await readBack(value, decoder, signal) : value);
    }
    const written = draft.writes.filter((value) => "bytes" in value);
    const warnings = await compareFormats([...compared, ...written], decoder, signal);
    const review = draft.review ?? reviewChanges(writes);
    return toPlan(
      { ...draft, ...(review && { review }), writes, sideEffects: [...warnings, ...draft.sideEffects] },
      { reads, server, connect, identify: server === undefined ? undefined : check },
    );
  };

  /** Where most edits can be undone, a user expects that of all, unless the plan says otherwise. */
  const declareUndo = (draft: EditDraft<Context>): EditDraft<Context> =>
    undo && !draft.undo && draft.destroys.kind !== "nothing"
      ? { ...draft, undo: noUndo(text("No copy is kept for this kind of edit.")) }
      : draft;

  /** Plans a change that has no form, such as saving a document. */
  const planChange = async (signal: AbortSignal, plan: Planner) => {
    assertMayEdit(access, system);
    return checkedPlan(false, signal, (context) => plan(context).then(declareUndo));
  };

  const prepare = async <T>(signal: AbortSignal, run: (context: Context) => Promise<T>): Promise<T> => {
    assertMayEdit(access, system);
    return withContext({ step: "plan", reads: false }, signal, run);
  };

  return {
    async form(id, targets, signal) {
      const { kind, reads } = find(id);
      return withContext({ step: "plan", reads }, signal, (context) => kind.form(context, targets));
    },

    async plan(id, targets, answers, signal) {
      const { kind, reads } = find(id);
      return checkedPlan(reads, signal, (context) => kind.draft(context, targets, answers).then(declareUndo), kind);
    },

    ...(save && {
      write: (address, content, loaded, signal) =>
        planChange(signal, (context) => save(context, address, content, loaded)),
    }),
    ...(draftImport && {
      import: (target, input, chosen, signal) =>
        planChange(signal, (context) => draftImport(context, target, input, chosen)),
    }),
    ...(undo && {
      async planUndo(at, saved, signal) {
        assertMayEdit(access, system);
        return checkedPlan(false, signal, (context) => undo(context, at, saved));
      },
    }),
    ...(savedEdits && {
      savedEdits: {
        readPresent: (at, saved, signal) =>
          prepare(signal, async (context) => (await savedEdits()).readPresent(context, at, saved)),
        async locate(at, saved, signal) {
          const { locateKept } = await savedEdits();
          return locateKept && prepare(signal, (context) => locateKept(context, at, saved));
        },
        planAs: (at, saved, name, signal) =>
          planChange(signal, async (context) => (await savedEdits()).draftUnderName(context, at, saved, name)),
      },
    }),
    ...(restore && {
      restore: {
        // A read-only profile can save checkpoints, which record the identity.
        identify: async (signal) =>
          withContext({ step: "plan", reads: false }, signal, (await restore()).identifyServer),
        async plan(input, signal) {
          const { identifyServer, draftRestore } = await restore();
          const { run, ...plan } = await prepare(signal, (context) => draftRestore(context, input));
          return { ...plan, apply: toApply(run, { reads: false, server: input.identity, identify: identifyServer }) };
        },
      },
    }),
    ...(editor && {
      template: (target, signal) => prepare(signal, (context) => editor.template(context, target)),
      validate: (target, document, signal) => prepare(signal, (context) => editor.validate(context, target, document)),
    }),
  };
}

function assertMayEdit(access: Access, system: string): void {
  if (access === "edit") return;
  throw new Failure({
    code: "forbidden",
    what: text("Nothing was sent to {0}: this profile is read-only.", system),
    fix: text("Set “access” to “edit” in the profile to make changes."),
  });
}

export function required(answers: Answers, name: string): string {
  const answer = answers[name];
  if (typeof answer === "string" && answer !== "") return answer;
  throw missing(name);
}

/** The trimmed text of an input; "" if it was left out. */
export function typed(answers: Answers, name: string): string {
  const answer = answers[name] ?? "";
  if (typeof answer === "string") return answer.trim();
  throw missing(name);
}

/** The bytes of an input of type "content"; undefined if it was left out. */
export function readContentAnswer(answers: Answers, name: string): Uint8Array | undefined {
  const answer = answers[name];
  if (typeof answer === "string") return Buffer.from(answer);
  if (answer === undefined || answer instanceof Uint8Array) return answer;
  throw missing(name);
}

export function requiredContent(answers: Answers, name: string): Uint8Array {
  const content = readContentAnswer(answers, name);
  if (content) return content;
  throw missing(name);
}

export const invalid = (what: Text, why?: Text): Failure => new Failure({ code: "invalid", what, why });

export const missing = (name: string): Failure => invalid(text("“{0}” is missing.", name));

export const unusable = (answer: string, why: Text): Failure => invalid(text("“{0}” is invalid.", answer), why);

/** Repeats the check of an input, since answers do not always come from a form. */
export function assertUsable(answer: string, problem: Text | undefined): void {
  if (problem) throw unusable(answer, problem);
}

export function checked(answers: Answers, inputs: readonly EditInput[], name: string): string {
  const answer = typed(answers, name);
  const input = inputs.find((candidate) => candidate.name === name);
  const isLeftOut = answer === "" && input?.optional;
  if (input && !isLeftOut) assertUsable(answer, input.check?.(answer));
  return answer;
}

/**
 * Explains a failure that leaves it unknown whether the change was made.
 * @param name the name of the item that may have been changed
 * @param fix the advice, if checking the item is not enough
 */
export function unsure(error: unknown, name: Argument, fix?: Text): Failure {
  if (!isFailure(error)) throw error;
  if (!isOutcomeUnknown(error)) return error;
  const { code, what, why } = error;
  return new Failure({
    code,
    what,
    why: why ?? text("No response was received."),
    fix: fix ?? text("It is not known whether {0} was changed: check it before you try again.", name),
    unconfirmed: true,
    cause: error,
  });
}

/** number of failures that are listed individually */
const MAX_FAILURES = 20;

/** Counts the results of an edit with many items, and ends the edit if the rest would fail as well. */
export class Tally {
  private readonly failures: Failure[] = [];
  private readonly left: Text[] = [];
  private readonly warnings: Text[] = [];
  private readonly changed = new Map<string, Address>();
  private readonly departures: Departure[] = [];
  private unlisted = 0;
  succeeded = 0;

  change(...addresses: readonly Address[]): void {
    for (const address of addresses) this.changed.set(formatAddress(address), address);
  }

  depart(departure: Departure): void {
    this.departures.push(departure);
  }

  fail(failure: Failure): void {
    if (this.failures.length < MAX_FAILURES || failure.unconfirmed || endsAll(failure)) this.failures.push(failure);
    else this.unlisted++;
  }

  warn(...texts: readonly Text[]): void {
    this.warnings.push(...texts);
  }

  leave(...texts: readonly Text[]): void {
    this.left.push(...texts);
  }

  /**
   * Processes the items in sequence. A failure counts for its item, and also stops the remaining items if `ends`
   * returns true, for example because the server is down.
   * @param ends gets the failure and the number of consecutive failures
   */
  async each<T>(
    items: readonly T[],
    signal: AbortSignal,
    one: (item: T, index: number) => Promise<void>,
    failed: (error: unknown, item: T) => Failure,
    notBegun: (items: readonly T[]) => Text,
    ends: (failure: Failure, row: number) => boolean = endsAll,
  ): Promise<void> {
    let row = 0;
    for (const [index, item] of items.entries()) {
      if (signal.aborted) return this.leave(notBegun(items.slice(index)));
      try {
        await one(item, index);
        this.succeeded++;
        row = 0;
      } catch (error) {
        const failure = failed(error, item);
        this.fail(failure);
        row++;
        if (!ends(failure, row) || index + 1 === items.length) continue;
        return this.leave(notBegun(items.slice(index + 1)));
      }
    }
  }

  outcome(done: readonly Text[], reveal?: Address): EditOutcome {
    const more = this.unlisted ? [text("{0} more failed.", count(this.unlisted))] : [];
    return {
      done,
      ...(this.warnings.length ? { warnings: this.warnings } : {}),
      failed: this.failures,
      left: [...this.left, ...more],
      changed: [...this.changed.values()],
      ...(this.departures.length ? { departures: this.departures } : {}),
      ...(reveal && this.failures.length === 0 ? { reveal } : {}),
    };
  }
}

/** Whether the next items would fail as well: the server does not respond, or the edit was cancelled. */
export const endsAll = (failure: Failure): boolean => isUnanswered(failure) || ENDS_ALL.has(failure.code);

const ENDS_ALL: ReadonlySet<FailureCode> = new Set(["authentication", "unavailable", "forbidden", "cancelled"]);

/** Reports progress at most every 100 ms. */
export class Meter {
  private reportedAt = Number.NEGATIVE_INFINITY;
  private done = 0;

  constructor(
    private readonly progress: (step: EditStep) => void,
    private readonly total: number,
  ) {}

  /** Adds `amount` to the work done, and reports the new fraction if a report is due. */
  add(amount: number, words: () => Text): void {
    this.done += amount;
    const now = performance.now();
    if (now - this.reportedAt < 100 && this.done < this.total) return;
    this.reportedAt = now;
    const fraction = this.total > 0 ? Math.max(0, Math.min(1, this.done / this.total)) : undefined;
    this.progress({ text: words(), ...(fraction === undefined ? {} : { fraction }) });
  }
}
