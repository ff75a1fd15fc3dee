import type { ApiChange } from "../../api";
import { inSlices } from "../../core/deadline";
import { chooseExamples } from "../../features/changes/examples";
import type { AbridgedChanges, Call } from "./call";
import { type ChangeContext, exportChange } from "./export-change";
import { exportGroup, type SummarizedReport } from "./export-summary";

/** Decodes only the examples, so it takes about the same time for a report of any size. */
export async function exportAbridged<Link>(
  call: Call<Link>,
  { grouped, hints }: SummarizedReport,
  context: ChangeContext,
): Promise<AbridgedChanges<Link>> {
  const unusual = new Set(hints.flatMap(({ changes }) => changes.slice(0, 1)));
  const chosen = await inSlices(chooseExamples(grouped, unusual), call.signal);
  const groups: AbridgedChanges<Link>["groups"][number][] = [];
  for (const { group, examples } of chosen) {
    const exported: ApiChange<Link>[] = [];
    for (const change of examples) exported.push(await exportChange(call, change, context));
    groups.push({ group: exportGroup(call, group, hints), examples: exported });
  }
  const listed = new Set(chosen.map(({ group }) => group));
  const others = grouped.groups.filter((group) => !group.queue && !listed.has(group));
  const otherChanges = others.reduce((sum, { changes }) => sum + changes.length, 0);
  return { groups, otherGroups: others.length, otherChanges };
}
