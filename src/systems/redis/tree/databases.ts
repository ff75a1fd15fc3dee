import { type Address, child } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure, isFailure } from "../../../core/failure";
import { count, text } from "../../../core/text";
import { withNodeCauses } from "../../kit/announced-nodes";
import { countText, type KeyCount } from "../../kit/names/name-tree";
import type { Routed } from "../client/connect";
import { refusalText } from "../client/refusals";
import type { Databases } from "../keys/databases";
import { countKeys, readDatabases, unlessRefused } from "../keys/databases";

/** The row of one database. Rejects with "notFound" if the server does not have this number. */
export async function findDatabase(opened: Routed, root: Address, db: number, signal: AbortSignal): Promise<Node> {
  const known = unlessRefused(await readDatabases(opened, signal));
  const keys = known?.facts.get(db)?.keys ?? (await countKeys(opened, db, signal));
  return databaseNode(root, db, opened.home, { keys, isLowerBound: (known?.missing ?? 0) > 0 });
}

export function databaseNode(root: Address, db: number, home: number, keys: KeyCount): Node {
  return {
    address: child(root, `${db}`),
    kind: "redis.database",
    label: `db${db}`,
    // Database 0 is what every client uses unless told otherwise, so it needs no mark.
    detail: [countText(keys), ...(db === home && home > 0 ? [text("default")] : [])],
    icon: "database",
    ...(keys.keys === 0 ? { tone: "muted" as const } : {}),
    expandable: true,
    opens: "keys",
    readable: false,
    role: text("database"),
  };
}

/**
 * The databases with keys, and those that a developer expects: 0 and that of the URL. Filters apply to keys, so all
 * databases stay.
 */
export async function listDatabases(
  opened: Routed,
  root: Address,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const databases = await readDatabases(opened, signal);
  const known = unlessRefused(databases);
  const after = request.cursor === undefined ? -1 : Number(request.cursor);
  if (Number.isNaN(after)) {
    throw new Failure({ code: "invalid", what: text("“{0}” is not a database number.", request.cursor ?? "") });
  }
  const numbers = [...new Set([0, opened.home, ...(known?.facts.keys() ?? [])])].sort((a, b) => a - b);
  const rows = numbers.filter((db) => db > after);
  const page = rows.slice(0, request.limit);
  const nodes: Node[] = [];
  for (const db of page) {
    const keys = known ? (known.facts.get(db)?.keys ?? 0) : await countKeys(opened, db, signal);
    nodes.push(databaseNode(root, db, opened.home, { keys, isLowerBound: (known?.missing ?? 0) > 0 }));
  }
  return {
    nodes,
    ...(rows.length > page.length ? { next: `${page.at(-1)}`, left: rows.length - page.length } : {}),
    coverage: coverageOf(nodes.length, describeGap(databases)),
  };
}

function describeGap(known: Databases | Failure): Gap | undefined {
  if (isFailure(known)) return gap(text("Other databases may hold keys, too: {0}.", refusalText("INFO", known)));
  if (!known.missing) return undefined;
  return {
    state: "final",
    why: withNodeCauses(
      text("Keys are not counted on nodes that did not respond: {0}.", count(known.missing)),
      known.failures,
    ),
  };
}
