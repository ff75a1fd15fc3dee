import { ALL_PENDING, OF_CONSUMER, type PendingRow } from "../../../../core/contract/pending";
import { text } from "../../../../core/text";
import { toActionOnAll } from "../jobs/job-actions";
import { exportPending } from "../jobs/list-export";
import { readFieldCell, toCellValue, toPageAddress, UNREAD } from "../jobs/list-page";
import { addListPanels, type ListContext, type ShowList } from "../jobs/list-panels";
import { ACKNOWLEDGE, buildPendingFrame, CLAIM, SET_POSITION } from "./pending-frame";
import { buildPendingDetails, buildPendingTable } from "./pending-rows";

/** Adds the page for the pending entries of a stream's group. */
export function activatePending(context: ListContext): ShowList {
  const { service, editor } = context;
  return addListPanels<PendingRow, string>(context, {
    id: "pending",
    title: text("Pending Entries"),
    words: { select: text("Select a consumer group"), none: text("No stream with a consumer group was found.") },
    listSubjects: ({ groups }) => groups.filter(({ sample }) => sample.kind === "stream"),
    include: (connection, id) => void service.includeStream({ ...connection, path: id.split("/").slice(0, -1) }),
    chooseTab: (wanted) => (wanted?.startsWith(OF_CONSUMER) ? wanted : ALL_PENDING),
    read: (...request) => service.listPending(...request),
    frame: buildPendingFrame,
    table: buildPendingTable,
    details: buildPendingDetails,
    readValue({ fields, isDeleted }, column) {
      if (isDeleted) return undefined;
      return column === "fields" ? (toCellValue(fields) ?? UNREAD) : readFieldCell(fields, column);
    },
    exported: exportPending,
    async act(action, entries, connection, { id, tab, refresh }) {
      const edit = [CLAIM, ACKNOWLEDGE, SET_POSITION].find((one) => [one.id, toActionOnAll(one.id)].includes(action));
      // Without an entry among its targets, the edit would take all.
      if (!edit || (action === edit.id && edit !== SET_POSITION && !entries.length)) return;
      const targets = [toPageAddress(connection, id), ...entries.map(({ address }) => address)];
      await editor.submit(edit, targets, { entries: tab }).finally(refresh);
    },
  });
}
