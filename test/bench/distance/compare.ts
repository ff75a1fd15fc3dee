import { type Address, root } from "../../../src/core/address";
import type { Answers } from "../../../src/core/contract/edit";
import { createApi } from "../../../src/observer/create-api";
import { planEdit } from "../../../src/observer/edits/plan-edit";
import type { Observer } from "../../../src/observer/observer";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import type { Link } from "../../support/link";
import { NEVER } from "../../support/session";
import { Undos } from "../../support/undo";
import { thousandths, timed } from "../figures";

export interface DistantConnection {
  readonly system: string;
  readonly [field: string]: unknown;
}

/** One question. Each side checks its own answer against the data that was written. */
export interface Work {
  readonly connection: DistantConnection;
  /** Runs before each side, without the link. */
  prepare?(): Promise<unknown>;
  ours(observer: Observer): Promise<unknown>;
  peer(): Promise<unknown>;
}

export const toApi = (observer: Observer) => createApi(observer, TEXT_ADDRESSES);

export async function withObserver<T>(
  connections: readonly DistantConnection[],
  use: (observer: Observer) => Promise<T>,
): Promise<T> {
  const observer = createPlainObserver({ profiles: [{ name: "p", access: "edit", connections }] });
  return use(observer).finally(() => observer.dispose());
}

async function measure(link: Link, work: () => Promise<unknown>) {
  const { trips, bytes, result } = await link.measure(() => timed(work));
  return { trips, megabytes: thousandths(bytes / 1e6), ms: Math.round(result.ms) };
}

/** `ours` and `peer` both begin without a connection. `connected` is our side once a view has opened it. */
export async function compare(link: Link, { connection, prepare, ours, peer }: Work): Promise<object> {
  await prepare?.();
  const connected = await withObserver([connection], async (observer) => {
    await observer.describe(root("p", connection.system), NEVER);
    return measure(link, () => ours(observer));
  });
  await prepare?.();
  const cold = await withObserver([connection], (observer) => measure(link, () => ours(observer)));
  await prepare?.();
  return { connected, ours: cold, peer: await measure(link, peer) };
}

/** Plans and applies an edit as the editor does, with a copy for Undo if it has one. */
export async function applyEdit(
  observer: Observer,
  id: string,
  selected: Address | readonly Address[],
  answers: Answers = {},
): Promise<void> {
  const targets = [selected].flat();
  const at = targets[0] as Address;
  const undos = new Undos(observer);
  const plan = await planEdit(observer, at, NEVER, (source) => source.plan(id, targets, answers, NEVER));
  const { failed } = await undos.apply(at, plan).finally(() => undos.close());
  if (failed[0]) throw failed[0];
}

/** What a system needs to set up its server. */
export interface Stage {
  readonly link: Link;
  readonly smoke: boolean;
  /** A temporary folder. */
  readonly folder: string;
  onClose(close: () => Promise<unknown>): void;
}
