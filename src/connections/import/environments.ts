// The environments that a project's files describe beside development, such as that of `.env.staging`.

import type { Connection } from "../../core/contract/system";
import { type Candidate, isSameAs } from "./candidate";
import { isProductionName } from "./origin";
import { sharesServer } from "./shares-server";

export interface ProjectEnvironment {
  /**
   * The environment's key in the sidebar's offer. It changes with the servers, so a check mark never passes to other
   * ones.
   */
  readonly key: string;
  readonly name: string;
  readonly candidates: readonly Candidate[];
}

/** Lists the environments that a server belongs to. A development server belongs to none, but see `isSharedWith`. */
function listNames({ sources, isMain }: Candidate): readonly string[] {
  if (isMain || sources.some(({ container }) => container)) return [];
  return [...new Set(sources.flatMap(({ environment, use }) => (use === "overridden" ? [] : (environment ?? []))))];
}

/**
 * Whether an environment's files also name this development server. It is never shared with production, which would
 * mark it as such.
 */
const isSharedWith = ({ sources, isMain }: Candidate, name: string): boolean =>
  Boolean(isMain) &&
  !isProductionName(name) &&
  sources.some(({ environment, container, use }) => environment === name && !container && use !== "overridden");

/**
 * Lists the environments with a server of their own that no profile has yet.
 * @param production The connections of production profiles. Their servers are left out, since another profile would
 *   bypass their protection.
 */
export function listEnvironments(
  all: readonly Candidate[],
  existing: readonly Connection[],
  production: readonly Connection[],
): readonly ProjectEnvironment[] {
  const allowed = all.filter((one) => !production.some((connection) => sharesServer(one, connection)));
  return [...new Set(all.flatMap(listNames))].flatMap((name) => {
    const own = allowed.filter((one) => listNames(one).includes(name));
    const candidates = [...own, ...allowed.filter((one) => isSharedWith(one, name))];
    const isKnown = own.every((one) => existing.some((connection) => isSameAs(one, connection)));
    return isKnown ? [] : { key: JSON.stringify([name, ...candidates.map(({ values }) => values)]), name, candidates };
  });
}

/**
 * Groups the user's selection by environment, with the key undefined for development. A server of several environments
 * goes to one that the rest of the selection is from. A server that an environment shares with development goes to
 * both.
 */
export function groupByEnvironment(
  picked: readonly Candidate[],
): ReadonlyMap<string | undefined, readonly Candidate[]> {
  const certain = picked.map(listNames).flatMap((names) => (names.length === 1 ? names : []));
  const groups = Map.groupBy(
    picked,
    (one) => listNames(one).find((name) => certain.includes(name)) ?? listNames(one)[0],
  );
  return new Map(
    [...groups].map(([name, own]) => [name, [...own, ...picked.filter((one) => name && isSharedWith(one, name))]]),
  );
}

/** The fields by which the new profile of an environment stands out. */
export const markEnvironment = (name: string) =>
  isProductionName(name) ? ({ color: "red", production: true } as const) : ({ color: "yellow" } as const);
