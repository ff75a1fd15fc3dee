import type { Connection } from "../../core/contract/system";
import { type Candidate, isSameAs } from "./candidate";
import { identifyServer, isLocal, localUses } from "./describe";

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
