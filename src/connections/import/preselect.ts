import type { Connection } from "../../core/contract/system";
import type { Profile } from "../profile";
import { type Candidate, isSameAs } from "./candidate";
import { identifyServer, isLocal, localUses } from "./describe";
import { sharesServer } from "./shares-server";

/**
 * The candidates that are selected at first: those of the main stack. The files may be somebody else's, so these are only
 * servers on this machine that get none of the user's variables, files or credentials. Each server is selected once, unless
 * it is already imported.
 */
export function preselect(candidates: readonly Candidate[], existing: readonly Connection[]): readonly Candidate[] {
  const isImported = (candidate: Candidate) => existing.some((connection) => isSameAs(candidate, connection));
  return [...Map.groupBy(candidates.filter(isLocal), identifyServer).values()]
    .filter((variants) => !variants.some(isImported))
    .flatMap((variants) => variants.find((candidate) => candidate.isMain && !localUses(candidate).length) ?? []);
}

/** Returns the candidates that “Import Connections…” selects at first: those of `preselect` that no profile owns. */
export function preselectImport(candidates: readonly Candidate[], profiles: readonly Profile[]): readonly Candidate[] {
  const existing = profiles.flatMap(({ connections }) => connections);
  return preselect(candidates, existing).filter((candidate) => !findOwner(candidate, profiles));
}

/** Finds the profile that has this connection. A production profile also owns the server's other databases and logins. */
export const findOwner = (candidate: Candidate, profiles: readonly Profile[]): Profile | undefined =>
  profiles.find(({ connections, production }) =>
    connections.some((one) => isSameAs(candidate, one) || (production && sharesServer(candidate, one))),
  );
