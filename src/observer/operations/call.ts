import type { ApiChange, ApiChangeGroup, ApiChanges, ApiComparison, ApiCount } from "../../api";
import type { Address, UriParts } from "../../core/address";
import type { Scope } from "../../core/contract/search";
import type { TakeBytes } from "../../core/contract/system";
import type { Audience, RenderText, Text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { jsonValue, plainValue } from "../../core/values/plain-value";
import type { RunShapes } from "../../features/changes/baseline/run-shapes";
import type { Baseline } from "../../features/changes/baseline/shape";
import type { Mask } from "../../features/masking/mask";
import type { TakeBatch } from "../../tables/stream-rows";
import type { Screen } from "../masking/screen";
import type { Observer } from "../observer";
import type { ReadListeners } from "../search/queried-table";

/** What an operation gets beside its input. `Link` is the front end's form of an address: a `Uri`, or text. */
export interface Call<Link = unknown> extends Scope {
  readonly observer: Observer;
  readonly signal: AbortSignal;
  readonly frontEnd: FrontEnd<Link>;
  /** Renders English, with the advice for the front end's audience. */
  readonly render: RenderText;
  /** The cursor that the call was given. `count` takes it from here, since only an agent's count has one. */
  readonly cursor?: string;
  /** The mask of an agent's call. Nothing in the result may depend on a field that it hides. */
  readonly mask?: Mask;
  /** The screen that keeps values out of addresses, cursors and gaps. It is set together with `mask`. */
  readonly screen?: Screen;
  /** Admits the second address of `compare` as the call's own was, and continues with its call. The result passes the screens of both. */
  enter?(link: Link, run: (call: Call<Link>) => Promise<ApiComparison<Link>>): Promise<ApiComparison<Link>>;
}

/** How a front end writes and reads addresses. */
export interface FrontEnd<Link> {
  toLink(address: Address): Link;
  /** Splits a link into its parts, or returns undefined if it is not a URI. Callers without types can pass anything. */
  toParts(link: Link): UriParts | undefined;
  /** The time after which a search returns a cursor, and a count its groups so far. By default, there is no limit. */
  readonly maxSearchMs?: number;
  /** True if results are written by `exactJson`, so they may contain a `NumberLiteral`. */
  readonly writesJson?: boolean;
  /** If set, `decode` passes all rows after its first page to it, instead of returning them in pages. */
  readonly takeBatch?: TakeBatch;
  /** If set, `changes` passes its page to it in small parts, and returns no changes. There is at least one part. */
  takeChanges?(changes: readonly ApiChange<Link>[], summary: ChangesSummary<Link>): Promise<void>;
  /** If set, `changes` passes the shape of the run to it, and compares that with the baseline that it returns. */
  readonly chooseBaseline?: (run: RunShapes) => Baseline | undefined;
  /** If set, `count` passes its groups to it in parts. Unlike with `takeChanges`, no part is empty. */
  readonly takeGroups?: (groups: ApiCount["groups"]) => Promise<void>;
  /** If set, `changes` passes a long report to it instead of `takeChanges`, and returns neither changes nor a cursor. */
  takeAbridged?(abridged: AbridgedChanges<Link>, summary: ChangesSummary<Link>): Promise<void>;
  /** Receives a notice as soon as a mark, a comparison or a count is known to reach its limit, or a table's read to take long. */
  readonly onLimit?: (notice: string) => void;
  /** If set, `read` passes its bytes to it as they arrive, instead of returning them. */
  readonly takeBytes?: TakeBytes;
  /** Where the second address of `compare` is read, and how it is written, if that differs from the first one. */
  readonly other?: { readonly observer: Observer; readonly frontEnd: Pick<FrontEnd<Link>, "toLink" | "toParts"> };
  /** True if the caller is an agent. It reaches only profiles with the field `agents`, and its results are masked. */
  readonly isAgent?: boolean;
  /**
   * The reader of failures and gaps, for whom `advice.ts` replaces advice that needs a window. With `isAgent`, the
   * default is "agent". Without an audience, the advice stays.
   */
  readonly audience?: Audience;
  /** Receives a line such as "Searched 12 of 34 files" a few times a second, while a search or count reads. */
  readonly onProgress?: (line: string) => void;
}

/** The members of a report that are the same on each of its pages. */
export type ChangesSummary<Link> = Omit<ApiChanges<Link>, "changes" | "complete" | "coverage">;

/** The groups and examples that replace the list of changes in a long report. */
export interface AbridgedChanges<Link> {
  readonly groups: readonly { readonly group: ApiChangeGroup<Link>; readonly examples: readonly ApiChange<Link>[] }[];
  /** The number of the remaining groups and of their changes, without job queues. */
  readonly otherGroups: number;
  readonly otherChanges: number;
}

export const listenForLimit = ({ frontEnd: { onLimit }, render }: Pick<Call, "frontEnd" | "render">) =>
  onLimit && ((notice: Text) => onLimit(render(notice)));

export const listenToRead = ({ frontEnd, render }: Pick<Call, "frontEnd" | "render">): ReadListeners => ({
  onProgress: frontEnd.onProgress && ((line) => frontEnd.onProgress?.(render(line))),
  onLongRead: listenForLimit({ frontEnd, render }),
});

/** Converts a decoded value for a result. */
export type ExportValue = (value: Decoded) => unknown;

export const chooseExport = ({ writesJson }: Pick<FrontEnd<unknown>, "writesJson">): ExportValue =>
  writesJson ? jsonValue : (value) => plainValue(value);
