import type { GroupSample } from "../../../../core/contract/lag";
import type { StreamFigures } from "../../../../core/contract/queue-figures";
import { count, duration, type Text, text, verbatim } from "../../../../core/text";
import { type MemberNames, nameConsumer } from "../../../../features/lag/member-name";
import { streamFigures } from "../../../../features/lag/snapshot";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";

/** The parts of the lag of a stream's group. The pending entries lead to their page. */
export function streamCounts(sample: GroupSample, write: TableWriter): readonly Section[] {
  const stream = streamFigures(sample);
  if (!stream) return [];
  const entry = (label: Text, value: Text) => ({ label: write.say(label), value: write.say(value) });
  const counts = [
    entry(text("Undelivered"), undeliveredText(stream)),
    { ...entry(text("Pending"), count(stream.pending)), ...(stream.pending > 0n && { link: "pending" }) },
    entry(text("Consumers"), count(stream.consumers)),
  ];
  return [{ kind: "counts", id: "counts", row: sample.id, counts }];
}

/** The position of a stream's group. */
export function streamFacts({
  lost,
  lastDelivered,
  length,
}: StreamFigures): readonly (readonly [Text, Text | undefined])[] {
  return [
    [text("Removed before delivery"), typeof lost === "bigint" ? count(lost) : lost && LOST[lost]],
    [text("Last delivered ID"), verbatim(lastDelivered)],
    [text("Entries"), count(length)],
  ];
}

const LOST = { some: text("≥ {0}", count(1)), unknown: text("unknown") };

function undeliveredText({ undelivered, isExact }: StreamFigures): Text {
  if (undelivered === undefined) return text("unknown");
  return isExact ? count(undelivered) : text("{0} (reported by Redis, not verified)", count(undelivered));
}

export function consumerTable({ members, phase }: GroupSample, write: TableWriter, names: MemberNames): Section {
  return write.table(
    "members",
    text("Consumers"),
    [
      write.column("client", text("Consumer"), { grow: 2, minWidth: 120, isName: true }),
      write.figures("pending", text("Pending"), 80, text("Entries that were delivered but not yet acknowledged.")),
      write.figures("idle", text("Idle for"), 110),
    ],
    (members ?? []).map(({ id, clientId, pending = 0n, idle = 0 }) => ({
      id,
      cells: {
        client: nameConsumer({ id, clientId }, names),
        pending: write.figure(count(pending), pending.toString()),
        idle: write.figure(duration(idle), idle),
      },
    })),
    members || phase === "empty" ? undefined : text("The consumers are unknown."),
  );
}
