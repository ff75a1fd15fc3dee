import type { ApiLock, ApiLocks } from "../../api";
import { type Address, shownPath } from "../../core/address";
import { encodeUtf8, shown } from "../../core/bytes";
import { pseudonym } from "../../core/secrets/pseudonym";
import { mapStrings, type RenderText, type Text } from "../../core/text";
import { binary, shownToken } from "../../features/locks/convention";
import { listHolders, masterName } from "../../features/locks/labels";
import type { LockFinding } from "../../features/locks/recording/snapshot";
import type { LockSnapshot, LockStatus } from "../../features/locks/snapshot";
import { WITHHELD } from "../../features/masking/mask";
import { maskHolders, type NameHolder } from "../masking/mask-holders";
import type { Screen } from "../masking/screen";
import { listStrings, withoutQuotes } from "../masking/screen-texts";
import type { Call } from "./call";
import { apiFindings, apiLock, apiLocks } from "./locks";

/** The locks with masked holders and waiters, which are stored values. */
export async function screenLocks(call: Call, screen: Screen, read: LockSnapshot): Promise<ApiLocks> {
  const { observer, address, signal, render } = call;
  const hasKeys = screen.hasKeys(address);
  const { locks: service } = await observer.monitors();
  const { locks, coverage, missing, ...snapshot } = read;
  const screened: ApiLock[] = [];
  const clients = new Map<string, string>();
  for (const lock of locks) {
    const row = hasKeys ? await service.lockAddress(address, lock, signal) : undefined;
    if (row) await screen.prepare([row], signal);
    const sealed = row && screen.isHidden(row) ? screen.hide(row) : undefined;
    const involved = (snapshot.findings ?? []).filter((one) => one.locks.some(({ id }) => id === lock.id));
    const named = involved.flatMap((one) => one.clients);
    const holders = await maskHolders(lock, named, screen.mask, observer.connection(address));
    // One lock that hides a client hides it in all findings.
    for (const client of named)
      if (!clients.has(client) || clients.get(client) === client) clients.set(client, holders.get(client) ?? WITHHELD);
    const nameHolder: NameHolder = ({ id, decoded = id }) => holders.get(decoded) ?? WITHHELD;
    screened.push(screenLock(lock, lock.database ?? snapshot.database, sealed, nameHolder, render));
  }
  // The scan may be shared with the editor, and then covers all databases.
  const [database] = address.path;
  const share =
    database !== undefined && coverage?.databases
      ? (coverage.databases[database === snapshot.database ? "" : database] ?? { read: 0, of: 0 })
      : undefined;
  const summary = apiLocks(
    {
      ...snapshot,
      locks: [],
      coverage: coverage && { ...coverage, ...screen.screenCoverage(coverage), ...share },
      missing: missing.map(({ what, why }) => ({ what, why: withoutQuotes(why) })),
    },
    render,
  );
  const findings = apiFindings({ ...snapshot, locks, missing }, render, (finding) =>
    screenFinding(finding, hasKeys, (client) => clients.get(client) ?? pseudonym(client)),
  );
  return { ...summary, ...findings, locks: screened };
}

/** A client may be named by a stored value. Of the other strings in its sentences, only the names of locks stay. */
function screenFinding(finding: LockFinding, hasKeys: boolean, maskClient: (client: string) => string): LockFinding {
  const { what, why, fix, doubt, clients } = finding;
  const locks = finding.locks.map((lock) => (hasKeys ? { ...lock, name: encodeUtf8(WITHHELD) } : lock));
  const allowed = new Map<string, string>([
    ...locks.flatMap(({ name }) => [shown(name), shownToken(binary(name))].map((cut) => [cut, shown(name)] as const)),
    ...clients.map((client) => [client, maskClient(client)] as const),
  ]);
  const screen = (sentence: Text) => mapStrings(sentence, (part) => allowed.get(part) ?? WITHHELD);
  return {
    ...finding,
    locks,
    what: screen(what),
    why: screen(why),
    fix: screen(fix),
    doubt: doubt && screen(doubt),
    clients: clients.map(maskClient),
    commands: [],
  };
}

/** @param sealed the address of its row, if its name is a masked key */
function screenLock(
  lock: LockStatus,
  database: string | undefined,
  sealed: Address | undefined,
  nameHolder: NameHolder,
  render: RenderText,
): ApiLock {
  const { convention, confidence, state, heldForMs, ttlMs, acquiredCount, quorum, waiters, fencing, ...own } = apiLock(
    lock,
    database,
    render,
  );
  const name = sealed ? shownPath(sealed.path) : own.name;
  // A convention of the profile can take any field for the fencing token.
  const isCounter = fencing !== undefined && !convention.startsWith("own:") && /^\d+$/.test(fencing);
  const allowed = new Map<string, string>([
    ...listStrings(lock.recognised)
      .filter(() => !sealed)
      .map((part) => [part, part] as const),
    ...lock.masters.map(({ master }) => masterName(master, lock)).map((master) => [master, master] as const),
    ...lock.masters.map(
      ({ holders }) =>
        [holders.map(({ id, decoded }) => decoded ?? id).join(", "), holders.map(nameHolder).join(", ")] as const,
    ),
    ...(isCounter ? [[fencing, fencing] as const] : []),
    [shownToken(binary(lock.name)), name],
    [shown(lock.name), name],
  ]);
  const say = (sentence: Text) => render(mapStrings(sentence, (part) => allowed.get(part) ?? WITHHELD));
  const holders = listHolders(lock).map(({ mode, count, client, ...holder }) => ({
    id: nameHolder(holder),
    mode,
    count,
    client: client && { address: client.address, name: client.name || undefined },
  }));
  return {
    name,
    database: own.database,
    convention,
    confidence,
    state,
    severity: own.severity,
    ignored: own.ignored,
    warning: lock.warning && say(lock.warning),
    heldForMs,
    holder: lock.holders[0] && nameHolder(lock.holders[0]),
    container: own.container,
    holders: holders.length ? holders : undefined,
    ttlMs,
    acquiredCount,
    fencing: isCounter ? fencing : undefined,
    quorum,
    waiters:
      waiters === "unknown"
        ? waiters
        : {
            count: waiters.count,
            order: waiters.order?.map(({ id, deadline }) => ({ id: nameHolder({ id }), deadline })),
          },
    evidence: lock.evidence.map(say),
    containers: own.containers,
  };
}
