import type { ValueDecoder } from "../../core/contract/decoding";
import type { SearchSource } from "../../core/contract/search";
import type { SearchedSession } from "../kit/search/reading";
import { withRespelling } from "../kit/search/respell";
import { WalkSearch } from "../kit/search/walk-search";
import { readBulkRows } from "./documents/bulk-rows";
import { readRows } from "./documents/document";
import { rowPage } from "./tree/rows";
import { parseTarget } from "./tree/target";
import type { View } from "./tree/view";

/**
 * Searches the rows that `SELECT *` returns. They include one for each partition that has only static columns, which
 * has the address of its partition.
 */
export function createSearch(session: SearchedSession, view: View, decoder: ValueDecoder | undefined): SearchSource {
  const searched: SearchedSession = {
    ...session,
    children(parent, request, signal) {
      const target = parseTarget(parent);
      return target?.is === "partition"
        ? rowPage(view, target, request, signal, parent)
        : session.children(parent, request, signal);
    },
    // The walk reads a partition only as that row.
    read(address, range, signal) {
      const target = parseTarget(address);
      return target?.is === "partition"
        ? readRows(view, address, { ...target, isRow: true }, range, signal, decoder)
        : session.read(address, range, signal);
    },
  };
  const walk = new WalkSearch(searched, {
    together: 4,
    counted: "cassandra.row",
    bulk(folder) {
      const target = parseTarget(folder);
      return target?.is === "table" || target?.is === "partition" ? readBulkRows(view, target, decoder) : undefined;
    },
    repeats: ({ kind }) => kind === "cassandra.partition",
  });
  return {
    search(address, request, signal) {
      const { text: wanted = "" } = request.filter;
      const filter = /^-?\d+(?:\.\d{1,4})?$/.test(wanted)
        ? withRespelling(request.filter, (json) => respellRounded(json, wanted))
        : request.filter;
      return walk.search(address, { ...request, filter }, signal);
    },
  };
}

const LONG_FRACTION = /(?<=[ ,[])-?\d+\.\d{6,}(?=[\s,\]}])/g;

/** cqlsh prints 0.7999999999999999 as 0.8. The filter itself expects rounding only in a text with many decimals. */
const respellRounded = (json: string, wanted: string): string =>
  json.replace(LONG_FRACTION, (digits) => (Number(Number(digits).toFixed(5)) === Number(wanted) ? wanted : digits));
