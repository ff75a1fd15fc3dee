import { crc32 } from "node:zlib";
import { TimeSlice } from "../../../../core/deadline";
import { inEnglish } from "../../../../core/text";
import type { KafkaEditContext } from "../../edits/context";
import { measureContent } from "../../edits/produce/record-batch";
import type { RecordFile } from "../files/record-file";
import type { Destination, RoutedRecord, Router } from "./router";
import { TopicCheck } from "./topic-check";

const MAX_LISTED_ROUTES = 10_000;

export interface CheckedFile {
  readonly topics: readonly TopicCheck[];
  /** of the topics, and of the sizes, times and partitions of the records */
  readonly digest: number;
  readonly aborted: number;
  /** The records of a replay that were sent before, and the last time of that. */
  readonly sent: { readonly records: number; readonly at: number };
  /** where each record of a Send Again goes, unless there are too many to review */
  readonly routes: readonly (readonly [from: string, to: string])[];
}

/** The first pass, which routes and checks every record. */
export async function checkFile(context: KafkaEditContext, file: RecordFile, router: Router): Promise<CheckedFile> {
  const checks = new Map<Destination, TopicCheck>();
  const routes: [string, string][] = [];
  const slice = new TimeSlice();
  let [digest, aborted] = [0, 0];
  const sent = { records: 0, at: 0 };
  for await (const page of file.read(context.signal, false))
    for (const entry of page) {
      if (!("line" in entry)) {
        if ("abortedRecords" in entry) aborted += entry.abortedRecords;
        else router.addNote(entry);
        continue;
      }
      const sentAt = router.findSent(entry);
      if (sentAt !== undefined) {
        sent.records++;
        sent.at = Math.max(sent.at, sentAt);
        if (router.skips(entry)) continue;
      }
      const preparing = router.prepare(context, entry, page);
      if (preparing) await preparing;
      const routed = router.route(entry);
      const { destination, partition, seen, passed } = routed.lane;
      digest = advanceDigest(digest, routed);
      if (seen <= passed) continue;
      if (router.options.sendAgain && routes.length <= MAX_LISTED_ROUTES)
        routes.push([inEnglish(router.nameRecord(entry)), `${destination.topic.name}/${partition}`]);
      if (!checks.has(destination)) checks.set(destination, new TopicCheck(context, router, destination, file));
      const checking = checks.get(destination)?.add(entry, routed);
      if (!checking) continue;
      await checking;
      if (slice.isOver) await slice.next(context.signal);
    }
  if (router.discardStaleRoutes()) return checkFile(context, file, router);
  for (const { topic } of router.destinations.values()) digest = crc32(`${topic.name} ${topic.id}`, digest >>> 0);
  return {
    topics: [...checks.values()],
    digest,
    aborted,
    sent,
    routes: routes.length > MAX_LISTED_ROUTES ? [] : routes,
  };
}

const advanceDigest = (digest: number, { record, lane }: RoutedRecord): number =>
  mix(mix(mix(digest, lane.partition + 1), measureContent(record)), Number(record.timestamp ?? 0));

/** A step of FNV-1a. */
const mix = (digest: number, value: number): number => Math.imul(digest ^ value, 0x01000193);
