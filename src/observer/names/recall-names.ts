import { formatAddress } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { isPrefix, type KnownName } from "../known-names";
import type { Observer } from "../observer";
import type { WrittenName } from "./literal";
import { matchKnownNames } from "./match-names";

const MAX_RECALLED = 3;

export interface RecalledName extends KnownName {
  readonly connection: Connection;
  /** True if the server has just confirmed that the item exists. */
  readonly isCurrent: boolean;
}

/**
 * The known names that a string stands for. Those of open sessions are read again, so that deleted ones are left out.
 * Only names that came from a server are sent to it, never the string.
 * @param timeout A promise that resolves when the caller stops waiting for servers.
 */
export async function recallNames(
  observer: Observer,
  written: WrittenName,
  timeout: Promise<unknown>,
  signal: AbortSignal,
): Promise<{ readonly names: readonly RecalledName[]; readonly more: number }> {
  const match = () =>
    observer
      .connections()
      .flatMap((connection) => matchKnownNames(observer, connection, written).map((name) => ({ ...name, connection })));
  const matched = match();
  const confirmed = new Set<string>();
  // Finding a prefix may scan its database.
  const checks = matched
    .slice(0, MAX_RECALLED)
    .filter(({ address, connection }) => !isPrefix(address) && mayAsk(observer, connection))
    .map(async ({ address }) => {
      // After a failure, the name is shown with its age.
      if (await observer.find(address, signal).catch(() => undefined)) confirmed.add(formatAddress(address));
    });
  if (checks.length) await Promise.race([Promise.all(checks), timeout]);
  const all = checks.length ? match() : matched;
  const names = all
    .slice(0, MAX_RECALLED)
    .map((name) => ({ ...name, isCurrent: confirmed.has(formatAddress(name.address)) }));
  return { names, more: all.length - names.length };
}

/**
 * Whether a hover may send a request to a connection. Even in an open session, a call may log in again, which can
 * prompt if it uses SSH or runs a command for a secret.
 */
function mayAsk(observer: Observer, connection: Connection): boolean {
  const mayPrompt = Object.keys(connection.values).some((field) => field === "ssh" || field.endsWith("Command"));
  const { production } = observer.profiles.byId(connection.profile.id) ?? {};
  return observer.state(connection).state === "connected" && !mayPrompt && !production;
}
