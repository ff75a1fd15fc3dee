import { type Address, child, root } from "../../../src/core/address";
import {
  listDetails,
  type Node,
  type Page,
  type PageRequest,
  type Session,
  type Values,
} from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { english, renderAll } from "../../../src/core/text";
import { namespaceAt } from "../../../src/systems/kit/names/name-address";
import { redis } from "../../../src/systems/redis/system";
import { NEVER, openSystem, type SessionOptions, say, using } from "../../support/session";

/** A session as the pool would open it. The caller closes it. */
export const opened = (values: Values, options: SessionOptions = {}): Promise<Session> =>
  openSystem(redis, "redis", values, options);

/** Opens, uses, and closes in any case. */
export const withSession = <T>(
  values: Values,
  options: SessionOptions,
  use: (session: Session) => Promise<T>,
): Promise<T> => using(opened(values, options), use);

export const ROOT = root("p", "redis");
export const database = (db: number): Address => child(ROOT, `${db}`);
export const keyAt = (db: number, key: string | Uint8Array): Address => child(database(db), key);
export const below = (db: number, prefix: string | Uint8Array): Address =>
  prefix.length === 0 ? database(db) : namespaceAt(database(db), prefix);

/** The first rows of a level, once the scan is done. */
export async function firstPage(session: Session, parent: Address, limit = 10): Promise<Page> {
  let page = await session.children(parent, { limit }, NEVER);
  while (!isComplete(page.coverage) && page.coverage.gaps[0]?.state !== "final") {
    page = await session.children(parent, { limit, resume: true }, NEVER);
  }
  return page;
}

/** All rows of a level, page by page, once the scan is done. */
export async function allRows(
  session: Session,
  parent: Address,
  request: Partial<PageRequest> = {},
): Promise<readonly Node[]> {
  const limit = request.limit ?? 500;
  let page = await session.children(parent, { ...request, limit }, NEVER);
  while (!isComplete(page.coverage) && page.coverage.gaps[0]?.state !== "final") {
    page = await session.children(parent, { ...request, refresh: false, limit, resume: true }, NEVER);
  }
  const nodes = [...page.nodes];
  while (page.next !== undefined) {
    page = await session.children(parent, { ...request, refresh: false, limit, cursor: page.next }, NEVER);
    nodes.push(...page.nodes);
  }
  return nodes;
}

/** The databases, namespaces and keys of a level as `label: detail`. */
export const rowsOf = (nodes: readonly Node[]): string[] =>
  nodes
    .filter(({ kind }) => kind !== "redis.report" && kind !== "redis.channels")
    .map((node) => `${node.label}: ${details(node)}`);

export const details = (node: Node | undefined): string => renderAll(listDetails(node), english()) ?? "";

export const partialText = (page: Page): string => say(page.coverage.gaps[0]?.why);
