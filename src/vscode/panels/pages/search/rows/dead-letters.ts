// Why a dead letter has failed, where it comes from, and whether a record was sent again.
import { utf8 } from "../../../../../core/bytes";
import { getOrCreate } from "../../../../../core/collections/group-by";
import type { SearchedItem, SearchHit } from "../../../../../core/contract/search";
import { formatSendTime } from "../../../../../core/edits/sent-before";
import { ORIGIN_HEADERS } from "../../../../../core/frameworks/dead-letters";
import { type Text, text, verbatim } from "../../../../../core/text";
import { headerValue } from "../../../../../decoders/schemas/wire-format";
import { findHeaderError } from "../../../../../features/changes/rules/failed-work/stored-error";
import type { LastSend, SentRecords } from "../../../../../observer/edits/transfer/sent-records";
import type { Section } from "../../../../../webview/panel/protocol/sections";
import type { Column, Row } from "../../../../../webview/panel/protocol/table";
import { formatCell } from "../../../frame/field-columns";
import type { TableWriter } from "../../../frame/table-writer";

interface DeadLetter {
  readonly origin: string;
  readonly reason: string | undefined;
}

const letters = new WeakMap<SearchedItem, { readonly letter?: DeadLetter }>();

/** Undefined unless a header names another topic as the record's origin. */
export const findDeadLetter = ({ item }: SearchHit): DeadLetter | undefined =>
  item.headers.length ? getOrCreate(letters, item, () => ({ letter: readDeadLetter(item) })).letter : undefined;

function readDeadLetter({ facts, headers }: SearchedItem): DeadLetter | undefined {
  const topic = facts.get("topic");
  const named = ORIGIN_HEADERS.map((name) => headerValue(headers, name)).find(Boolean);
  const origin = named && utf8(named);
  if (typeof topic !== "string" || !origin || origin === topic) return undefined;
  return { origin, reason: findHeaderError(topic, headers).error };
}

export function findLastSend(sent: SentRecords, { address, time, item: { facts } }: SearchHit): LastSend | undefined {
  const [topic, partition, offset] = ["topic", "partition", "offset"].map((name) => facts.get(name));
  if (typeof topic !== "string" || (typeof offset !== "bigint" && typeof offset !== "number")) return undefined;
  return sent.findLast(address, { topic, partition: Number(partition), offset: BigInt(offset), time });
}

/** They are hidden while no row has a cell in them. */
export const listFailureColumns = (write: TableWriter): readonly Column[] => [
  write.column("sent", text("Sent Again"), { grow: 0, minWidth: 110, fitsUpTo: 220, optional: true, essential: true }),
  write.column("reason", text("Reason"), {
    grow: 8,
    minWidth: 300,
    narrow: { minWidth: 270 },
    optional: true,
    essential: true,
    showsMatches: true,
  }),
  write.column("origin", text("Origin"), { grow: 0, minWidth: 90, fitsUpTo: 200, optional: true, priority: 4 }),
];

function describeSend({ address }: SearchHit, { at, to }: LastSend): Text {
  const isLocal = to?.profile === address.profile && to.connection === address.connection;
  const names = isLocal ? [to.path[1]] : [to?.profile, to?.connection, to?.path[1]];
  return text("to {0} at {1}", names.join(" › "), formatSendTime(at));
}

export function buildFailureCells(hit: SearchHit, send: LastSend | undefined, write: TableWriter): Row["cells"] {
  const letter = findDeadLetter(hit);
  const title = send && write.say(describeSend(hit, send));
  return {
    ...(letter && { reason: formatCell(letter.reason ?? ""), origin: formatCell(letter.origin) }),
    ...(send && {
      sent: {
        text: write.say(text("{0}", formatSendTime(send.at))),
        title,
        icon: { name: "check", label: write.say(text("Sent Again")) },
        sort: send.at,
      },
    }),
  };
}

export function buildFailureFacts(hit: SearchHit, send: LastSend | undefined, write: TableWriter): readonly Section[] {
  const letter = findDeadLetter(hit);
  if (!letter && !send) return [];
  return [
    write.facts("failure", [
      [text("Reason"), letter?.reason === undefined ? undefined : verbatim(letter.reason)],
      [text("Origin"), letter && verbatim(letter.origin)],
      [text("Sent Again"), send && describeSend(hit, send)],
    ]),
  ];
}
