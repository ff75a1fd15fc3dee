import { shown } from "../../../core/bytes";
import { findOwningService } from "../../../core/frameworks/kafka-services";
import { isStreamsTopic, listApplicationIds } from "../../../core/frameworks/kafka-streams";
import { type Text, text, verbatim } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { listGroups } from "../client/groups";
import { fetchUnsortedMetadata } from "../client/metadata";
import type { KafkaEditContext } from "./context";
import { optionalRead } from "./produce/topic-sample";

/** Warnings for the topics that belong to a service or an application. They are no refusal: repairs need these edits. */
export async function describeOwners(context: KafkaEditContext, names: readonly string[]): Promise<readonly Text[]> {
  const applications = await findStreamsTopics(context, names);
  const owners = new Map<string, { readonly owner: Text; readonly topics: string[] }>();
  for (const name of names) {
    const [service, id] = [findOwningService(name), applications.get(name)];
    const key = service ?? id;
    if (key === undefined) continue;
    const owner = service ? verbatim(service) : text("the Kafka Streams application {0}", shown(key));
    owners.set(key, { owner, topics: [...(owners.get(key)?.topics ?? []), name] });
  }
  return [...owners.values()].map(({ owner, topics }) =>
    text(
      "Judging by the name, {0} keeps its internal state in {1}. This change can corrupt that state, or stop the program.",
      owner,
      abbreviateNames(topics),
    ),
  );
}

/** The groups among these that are Kafka Streams applications with internal topics, for a message. */
export async function nameStreamsApplications(
  context: KafkaEditContext,
  shownGroups: readonly string[],
): Promise<string | undefined> {
  if (!shownGroups.length) return undefined;
  const all = await optionalRead(context, "*", (cluster) => fetchUnsortedMetadata(cluster, "all"));
  const ids = new Set(
    [...(await findStreamsTopics(context, [...(all?.topics.keys() ?? [])])).values()].map((id) => shown(id)),
  );
  return abbreviateNames(shownGroups.filter((name) => ids.has(name))) || undefined;
}

/** A warning if groups whose position changes have state that was computed from the records before it. */
export async function describeStreamsState(
  context: KafkaEditContext,
  groups: readonly string[],
): Promise<readonly Text[]> {
  const names = await nameStreamsApplications(
    context,
    groups.map((id) => shown(id)),
  );
  if (!names) return [];
  return [
    text(
      "Kafka Streams keeps the state of {0}, so records that are read again can count twice. To start over, use kafka-streams-application-reset and delete the local state.",
      names,
    ),
  ];
}

/** Application IDs by internal topic. Such an ID is also that of a group. */
async function findStreamsTopics(
  context: KafkaEditContext,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const candidates = names.filter(isStreamsTopic);
  const listed = candidates[0] === undefined ? undefined : await optionalRead(context, candidates[0], listGroups);
  const ids = new Set(listed?.groups.map(({ id }) => id));
  return new Map(
    candidates.flatMap((name) => {
      // The longest ID wins: `shop-v2` is not `shop`.
      const id = listApplicationIds(name).findLast((prefix) => ids.has(prefix));
      return id ? [[name, id] as const] : [];
    }),
  );
}
