import type { Address } from "../../../src/core/address";
import { REGISTER_SCHEMA } from "../../../src/core/edits/register-schema";
import { LOCK_EDIT_IDS } from "../../../src/observer/edits/lock-edits";
import type { Observer } from "../../../src/observer/observer";
import { findSystem } from "../../../src/systems/index";
import { NEVER } from "../../support/session";

/** The edits that have a source of their own. */
const OTHER_EDITS: Readonly<Record<string, readonly string[]>> = { kafka: [REGISTER_SCHEMA.id], redis: LOCK_EDIT_IDS };

/** Every edit of a connection, including those that only a page offers. One that opens a document counts as `save`. */
export async function listEditIds(observer: Observer, at: Address): Promise<ReadonlySet<string>> {
  const system = observer.connection(at)?.system ?? "";
  const source = await observer.loadEdits(at, NEVER);
  const declared = findSystem(system)?.edits ?? [];
  const { KINDS } = await import(`../../../src/systems/${system}/edits/source`);
  const ids = new Set([
    ...declared.map(({ id }) => id),
    ...Object.keys(KINDS),
    ...(OTHER_EDITS[system] ?? []),
    ...(source.write ? ["save"] : []),
    ...(source.import ? ["import"] : []),
  ]);
  for (const { id, reads, opens } of declared) if (reads || opens === "document") ids.delete(id);
  return ids;
}
