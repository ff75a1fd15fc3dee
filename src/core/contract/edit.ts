import type { Address } from "../address";
import type { Failure } from "../failure";
import type { Text } from "../text";
import type { MatchEdit, MatchTest } from "./match-edits";
import type { RestoreComparison, RestoreInput } from "./restore";
import type { SideLoss, SideLossKind } from "./side-loss";
import type { ImportInput, ImportOptions } from "./transfer";
import type { SavedDocument, SavedEdit, StateDocument, UndoCopy, UndoNeed } from "./undo";

/**
 * The declaration of an edit, which is known before a session is open. Its palette command, its entry in the rows' menu
 * and its handling of dropped files are generated from it.
 */
export interface Edit {
  /** The last part of the command's ID, such as `upload` in `clusterObserver.hdfs.upload`. */
  readonly id: string;
  /** The title that a menu shows, such as "Upload…". */
  readonly title: Text;
  /** The kinds of nodes (`Node.kind`) that the edit works on. "connection" stands for the connection's own row. */
  readonly on: readonly string[];
  /** True if only nodes with `isTrashed` have the edit in their menu. */
  readonly onlyInTrash?: boolean;
  /** True if the edit accepts several nodes at a time. */
  readonly many?: boolean;
  readonly onMatches?: MatchEdit;
  /**
   * What the edit opens in the editor instead of asking for its inputs.
   * - "document": It opens the value itself. If that cannot be saved, the edit is offered under `replaceTitle`.
   * - "draft": It opens a draft, which becomes its only input, `document`. See `EditSource.template`.
   */
  readonly opens?: "document" | "draft";
  /** The title under which a document that cannot be saved is replaced as a whole. The default is “Replace Value…”. */
  readonly replaceTitle?: Text;
  /** Labels the link that sends a draft, as in "Insert into shop.orders…". The default is for producing a record. */
  labelDraft?(connection: string, target: Address): Text;
  /** True if the draft may use syntax beyond JSON, which the editor must not mark as an error. */
  readonly extendsJson?: boolean;
  /** True if the edit changes nothing on the server, as with a download. Read-only profiles then offer it too. */
  readonly reads?: boolean;
  /** The ID of the `GoTo` with which the palette asks for the node. By default, it asks only for a connection. */
  readonly goTo?: string;
  /** True if the edit needs no `goTo`, because its form lists the suitable nodes when the target is the connection. */
  readonly asksNode?: boolean;
  /** The section of the menu. Sections appear in the order of this type. */
  readonly group: "create" | "change" | "transfer" | "remove";
  /** The key that starts the edit on a row of a tree. "delete" is Delete, and "rename" is F2. */
  readonly key?: "delete" | "rename";
  /** True if only the menus of rows offer the edit, as when the palette has another edit for the same job. */
  readonly isMenuOnly?: boolean;
  /** The name of the input of the type "files" that receives files which are dropped onto a row. */
  readonly drop?: string;
}

/**
 * The edits of one connection. A read-only profile has only the edits that read: for any other, `form` and `plan`
 * reject with a failure "forbidden", and the client refuses to send its requests.
 */
export interface EditSource {
  /** The inputs to ask the user for before `plan`. */
  form(id: string, targets: readonly Address[], signal: AbortSignal): Promise<readonly EditInput[]>;
  /** Plans an edit without changing anything. If an answer is invalid, rejects with a `Failure` that names it. */
  plan(id: string, targets: readonly Address[], answers: Answers, signal: AbortSignal): Promise<EditPlan>;
  /**
   * Plans to save a document whose `DocumentPart` is `writable`. Rejects with "changed" if the server's value no longer
   * equals `loaded`; with `savesByField`, only if that concerns a field that is written.
   */
  write?(address: Address, content: Uint8Array, loaded: Uint8Array, signal: AbortSignal): Promise<EditPlan>;
  /** Checks the whole input, and plans to write its items to a place. A failure names the first bad line. */
  import?(target: Address, input: ImportInput, options: ImportOptions, signal: AbortSignal): Promise<EditPlan>;
  /** Returns a source for the edits with `onMatches`, which tests and changes each item in one atomic step. */
  ifMatching?(test: MatchTest): EditSource;
  /**
   * Plans to undo an edit from the copy that it saved. The undo never overwrites what was written since, and its
   * outcome warns of each part that it left. It notes what it has done, so that another attempt repeats nothing.
   * Rejects with "changed" if nothing can be undone.
   * @param at The first target of the original edit.
   */
  planUndo?(at: Address, saved: SavedEdit, signal: AbortSignal): Promise<EditPlan>;
  /** The other uses of an edit's copy, in a system that has `planUndo`. */
  readonly savedEdits?: SavedEditSource;
  /** Restores checkpoints, in a system that has them. */
  readonly restore?: RestoreSource;
  /** Returns the initial content of a draft, which is JSON with comments. */
  template?(target: Address, signal: AbortSignal): Promise<Template>;
  /**
   * Checks the document of an edit with a draft. Called after each change, so it sends as few requests as possible.
   */
  validate?(target: Address, document: string, signal: AbortSignal): Promise<readonly InputProblem[]>;
}

/** Leads to the data of a copy where its undo cannot. `at` is the first target of the original edit. */
export interface SavedEditSource {
  /** Reads the present state of what `System.showSavedEdit` shows. Returns undefined if none of it exists. */
  readPresent(at: Address, saved: SavedEdit, signal: AbortSignal): Promise<StateDocument | undefined>;
  /** Finds the document with the saved content, if the server keeps that, as the trash of HDFS keeps a file. */
  locate(at: Address, saved: SavedEdit, signal: AbortSignal): Promise<KeptDocument | undefined>;
  /** Plans to bring back what was saved, without overwriting anything. `name` answers `SavedDocument.otherName`. */
  planAs(at: Address, saved: SavedEdit, name: string, signal: AbortSignal): Promise<EditPlan>;
}

export interface KeptDocument {
  readonly kept: Address;
  /** The document that has taken its place, if there is one. */
  readonly present?: Address;
}

/** The copy of one edit, with the calls of `System.showSavedEdit` and `SavedEditSource`. */
export interface SavedCopy {
  /** Returns undefined if all is undone, or the copy was deleted. It contacts no server. */
  show(signal: AbortSignal): Promise<SavedDocument | undefined>;
  /** The file with all saved items, if the copy has one. It is an ordinary export. */
  readonly exportPath?: string;
  locate(signal: AbortSignal): Promise<KeptDocument | undefined>;
  readPresent(signal: AbortSignal): Promise<StateDocument | undefined>;
  planAs(name: string, signal: AbortSignal): Promise<EditPlan>;
}

/** Compares a connection with a checkpoint, and restores the checkpoint's state. */
export interface RestoreSource {
  /**
   * Reads the server's identity, such as its cluster ID, to tell apart two servers that respond at one address. Returns
   * undefined if the server does not reveal it to this user.
   */
  identify(signal: AbortSignal): Promise<string | undefined>;
  /** Plans a restore, and changes nothing. It runs for the confirmation, for the writes, and to check the result. */
  plan(input: RestoreInput, signal: AbortSignal): Promise<RestorePlan>;
}

export interface RestorePlan extends RestoreComparison {
  /** Runs the restore like an edit. The outcome's `changed` is empty only if nothing can have been written. */
  readonly apply: EditPlan["apply"];
}

export interface Template {
  /** The notes that are shown as comments above the content. */
  readonly notes: readonly Text[];
  readonly content: string;
  /** True if the content is a copy of existing data. The user is then told if an earlier draft opens instead. */
  readonly isCopy: boolean;
}

/** A problem at a position in a document, in UTF-16 code units. */
export interface InputProblem {
  readonly offset: number;
  readonly length: number;
  readonly message: Text;
  /** True if the problem does not block the edit. */
  readonly isWarning?: boolean;
  /** The types that all fit the key or value at this position. An editor asks for one, and writes it into `format`. */
  readonly choices?: readonly FormatChoice[];
}

export interface FormatChoice {
  /** The name of the type, such as `shop.Order`. */
  readonly name: string;
  /** The JSON that selects it in the `format` of a record. */
  readonly format: string;
}

export interface EditInput {
  readonly name: string;
  /**
   * The kind of answer that the input takes.
   * - "text" and "number" take a text as it is typed.
   * - "choice" takes one of `options`.
   * - "content" takes bytes that are typed, or come from a file or the editor.
   * - "files", "folder", "saveFile" and "saveFolder" take paths on the machine that the extension runs on.
   */
  readonly type: "text" | "number" | "choice" | "content" | "files" | "folder" | "saveFile" | "saveFolder";
  readonly label: Text;
  /** One sentence that says what to enter. */
  readonly help?: Text;
  /** The default answer, such as the initial text of the box or the preselected option. */
  readonly fallback?: string;
  readonly optional?: boolean;
  /**
   * True for an optional input that is not asked for, but offered in a list of all inputs. An edit of the group
   * "create" opens that list, and any other has “Options…” in its confirmation.
   */
  readonly isAdvanced?: boolean;
  readonly options?: readonly { readonly value: string; readonly label: Text; readonly detail?: Text }[];
  /** Returns why a typed text is invalid, or undefined. Never asks the server. */
  check?(typed: string): Text | undefined;
  /** Whether to ask for this input, given the answers so far. */
  onlyIf?(answers: Answers): boolean;
}

/** The user's answers, by input name. `content` gives bytes, `files` a list; a skipped optional input is absent. */
export type Answers = Readonly<Record<string, string | readonly string[] | Uint8Array | undefined>>;

/**
 * What an edit deletes or overwrites, with numbers read from the server: "Deletes 49,999 of 50,000 fields."
 * `statedBy` names the part of the confirmation that already says it, so that it is not repeated:
 * - "question": the question counts what is deleted, or plainly creates something.
 * - "changes": only the old value of what is written is lost, which a line such as “a → b” shows.
 */
export type Loss =
  | { readonly kind: "nothing"; readonly statedBy?: "question" }
  | { readonly kind: "known"; readonly what: readonly [Text, ...Text[]]; readonly statedBy?: "question" | "changes" }
  | { readonly kind: "unknown"; readonly what: Text; readonly why: Text };

/** A value that an edit writes, as the views will show it. */
export interface ValuePreview {
  /** The heading of the value, such as "Value (12 B)". */
  readonly label: Text;
  /** The value as text. It may be long, since the confirmation truncates it. */
  readonly text: string;
  /** The differences from the stored value. The confirmation shows them instead of `text`. */
  readonly changes?: readonly ValueChange[];
}

/** A value, or a field of its JSON, before and after an edit. A side is absent if it does not exist there. */
export interface ValueChange {
  readonly path?: string;
  readonly before?: string;
  readonly after?: string;
}

export interface EditPlan {
  /** The confirmation's question, which names the target: "Delete 3 files?" The editor adds the profile's name. */
  readonly question: Text;
  /** One sentence on the effect, if the question does not state it: "They return to the queue “mail”." */
  readonly summary?: Text;
  readonly destroys: Loss;
  /** The losses elsewhere that the plan predicts. It is applied only if the user accepts each kind by name. */
  readonly sideLosses?: readonly SideLoss[];
  /**
   * True if the server cannot compare and write in one step. `apply` then compares in its last request before the
   * write, and another client's change between the two goes unnoticed.
   */
  readonly lacksConditionalWrite?: boolean;
  /** The changes that the user did not ask for, but that the protocol cannot avoid. */
  readonly sideEffects: readonly Text[];
  readonly writes: readonly ValuePreview[];
  /**
   * Further facts that the decision depends on, such as risks, old and new settings, or what is left out. The
   * confirmation always shows them, like the members above.
   */
  readonly warnings?: readonly Text[];
  /** The sentences that a reader can safely skip. They appear behind “Show Details”. */
  readonly detail: readonly Text[];
  /** The label of the button that confirms the edit, such as "Delete". */
  readonly button: Text;
  /** True if an edit that only reads still needs a confirmation, because it would replace a local file. */
  readonly asks?: boolean;
  /** What an undo of this edit needs. It is absent if the edit destroys nothing, or if its system has no Undo. */
  readonly undo?: UndoNeed;
  /**
   * The identity of the server that the plan was made for, if the server tells one. If another one responds to `apply`,
   * that rejects with a `ServerChanged`.
   */
  readonly server?: string;
  /** True if an import skips existing items, which the option `replace` would overwrite. */
  readonly skipsExisting?: boolean;
  /** True if an import has records older than the retention, which the option `newTimestamps` would keep. */
  readonly hasExpiredRecords?: boolean;
  /**
   * How many records of a replay were sent before, if any; "single" if it has only that one. The `summary` then warns of
   * it, and the option `skipsSent` would leave them out.
   */
  readonly repeats?: "some" | "all" | "single";
  /** A list that “Show Details” opens as a document, such as the matching keys or the new offsets. */
  readonly review?: {
    readonly title: Text;
    readonly text: string;
    /** The lines of `text` in translatable form, if they have words besides names and values. */
    readonly lines?: readonly Text[];
    /** The names of the items that the question only counts. The confirmation shows the first few. */
    readonly names?: readonly string[];
  };
  /**
   * Runs the edit, at most once. Each server call has a deadline, but the edit as a whole has none: it ends when it is
   * done or when `signal` is aborted. Rejects only if the server confirmed no change; a failure half-way is part of the
   * outcome. With a `copy`, the edit saves there what its undo needs.
   *
   * It changes only what the plan has shown. An item that differs from what the plan read, or no longer meets the
   * condition that selected it, stays as it is, and the rejection or the outcome names it.
   * @param accepted The side losses that the user has chosen. The edit stops when it meets another one.
   */
  readonly apply: (
    progress: (step: EditStep) => void,
    signal: AbortSignal,
    copy?: UndoCopy,
    accepted?: readonly SideLossKind[],
  ) => Promise<AppliedEdit>;
}

export interface AppliedEdit extends EditOutcome {
  /** A plan for the remaining work, which repeats nothing that is done. */
  readonly rest?: EditPlan;
  /** Plans the undo. The observer adds it if the edit has kept a copy. */
  readonly undo?: PlanUndo;
}

/** Plans to take one edit back: see `EditSource.planUndo`. */
export interface PlanUndo {
  (signal: AbortSignal): Promise<EditPlan>;
  readonly copy?: SavedCopy;
}

export interface EditStep {
  readonly text: Text;
  /** The share of the work that is done, from 0 to 1, if it is known. */
  readonly fraction?: number;
}

export interface EditOutcome {
  /** A sentence that sums up the report and comes first, such as "The restore is incomplete." */
  readonly headline?: Text;
  /** The changes that the server confirmed: "3 files were deleted." After a failure or a headline, they are details. */
  readonly done: readonly Text[];
  /** What was lost or skipped, or is at risk, although no step failed. The report always shows these. */
  readonly warnings?: readonly Text[];
  /** The steps that failed or are `unconfirmed`. Each failure names its target. */
  readonly failed: readonly Failure[];
  /** The work that was not started, because the edit was canceled or an earlier step failed. */
  readonly left: readonly Text[];
  /** The nodes whose rows and children must be reloaded. */
  readonly changed: readonly Address[];
  /** The items that have left their place. Open tabs and pages follow them. */
  readonly departures?: readonly Departure[];
  /** The new node, which the tree reveals. */
  readonly reveal?: Address;
  /** The last record that was appended to each partition. The report leads to one of them. */
  readonly appended?: readonly WrittenRecord[];
  /** A new, empty document, which opens so that the user can fill it. */
  readonly open?: Address;
  /** The queue whose page shows what the edit has read. */
  readonly peeked?: Address;
  /** JSON of data that the server may no longer have. It opens as an unsaved document, which survives a reload. */
  readonly lastCopy?: string;
}

export interface Departure {
  readonly from: Address;
  /** The new address after a rename or move. Without it, `from` was deleted, or some of its items were. */
  readonly to?: Address;
}

export interface WrittenRecord {
  readonly address: Address;
  readonly topic: Address;
  readonly partition: number;
  readonly offset: bigint;
}
