import { getOrCreate } from "../../../core/collections/group-by";
import { type Text, text } from "../../../core/text";
import type { Change } from "../change";
import type { Finding } from "../finding";
import type { ValueFormat } from "../formats";
import { buildFinding, hasAny, isNearlyAll, nameItems } from "./evidence";

export interface WrittenValue {
  readonly change: Change;
  readonly format: ValueFormat;
  /** of the value at the mark */
  readonly previous?: ValueFormat;
}

/**
 * Judges the new values of one topic or name pattern.
 * @param neighbors some of its values at the mark
 */
export function findUndecodable(
  values: readonly WrittenValue[],
  neighbors: readonly ValueFormat[],
): readonly Finding[] {
  // However many values the run wrote in another format, they do not outvote those at the mark.
  const usual = findUsual(neighbors, 0) ?? findUsual(neighbors.concat(values.map(({ format }) => format)), 1);
  const faults = values.filter(({ format, previous }) => {
    // A line of a log may begin like JSON.
    if (format.kind === "malformed") return usual?.kind !== "text" || format.id !== "json";
    const expected = usual ?? previous;
    return expected && isUnreadable(format, expected);
  });
  const causes = Map.groupBy(faults, ({ format }) => toCause(format));
  return [...causes.values()].flatMap((own) => {
    const changes = own.map(({ change }) => change);
    const [first] = own;
    if (!first || !hasAny(changes)) return [];
    const finding = buildFinding("undecodable", describeFault(nameItems(changes), first, usual), changes);
    return [{ ...finding, symptom: { format: toCause(first.format) } }];
  });
}

/** Equal for the formats that share one finding. */
export const toCause = ({ kind, id }: ValueFormat): string => (kind === "malformed" ? kind : id);

function describeFault(items: Text, { format, previous }: WrittenValue, usual: ValueFormat | undefined): Text {
  if (format.kind === "malformed") return text("A malformed value was written to {0} ({1}).", items, format.title);
  return usual
    ? text(
        "The format of {0} differs from that of the neighbors: {1} instead of {2}.",
        items,
        format.title,
        usual.title,
      )
    : text("The format of {0} has changed: {1} instead of {2}.", items, format.title, previous?.title ?? "");
}

/** @param judged 1 if the value that is judged is among the formats */
function findUsual(formats: readonly ValueFormat[], judged: 0 | 1): ValueFormat | undefined {
  const counts = new Map<string, { readonly first: ValueFormat; count: number }>();
  let intact = 0;
  for (const first of formats) {
    if (first.kind === "malformed" || first.kind === "junk") continue;
    intact++;
    (counts.get(first.id) ?? getOrCreate(counts, first.id, () => ({ first, count: 0 }))).count++;
  }
  return [...counts.values()].find(({ count }) => isNearlyAll(count, intact - count - judged))?.first;
}

/** Whether a program that reads the usual format probably fails on a value. Caches store numbers unserialized. */
function isUnreadable({ kind, id, isUncertain, mayBeJson }: ValueFormat, usual: ValueFormat): boolean {
  if (id === usual.id || kind === "scalar") return false;
  switch (usual.kind) {
    case "json":
      return !mayBeJson;
    case "serialized":
      return kind !== "binary" || (usual.isAlwaysRecognized === true && !isUncertain);
    case "binary":
      return kind === "json" || kind === "junk";
    case "scalar":
      return kind === "junk";
    default:
      return false;
  }
}
