import { groupBy } from "../../core/collections/group-by";
import type { Connection } from "../../core/contract/system";
import { type Candidate, isSameAs } from "./candidate";
import { isLocal, localUses } from "./describe";

/**
 * The candidates that are selected at first. The files may be somebody else's, so these are only servers on this machine
 * that get none of the user's variables, files or credentials. Each server is selected once, unless it is already imported.
 */
export function preselect(candidates: readonly Candidate[], existing: readonly Connection[]): readonly Candidate[] {
  const isImported = (candidate: Candidate) => existing.some((connection) => isSameAs(candidate, connection));
  return [...groupBy(candidates.filter(isLocal), formatServer).values()]
    .filter((variants) => !variants.some(isImported))
    .flatMap((variants) =>
      variants
        .filter((candidate) => localUses(candidate).length === 0)
        .sort((one, other) => measureDetail(other) - measureDetail(one))
        .slice(0, 1),
    );
}

const formatServer = ({ system, resolved }: Candidate): string => `${system.id} ${system.servers?.(resolved)[0]?.port}`;

/** Larger for a candidate that also has a login, a database or a host map. */
const measureDetail = ({ values, secrets }: Candidate): number => JSON.stringify([values, Object.keys(secrets)]).length;
