import { pause } from "../../../../core/deadline";
import type { Change } from "../../change";
import { listUnstable, reportOpenTransactions } from "../../rules/failed-work/open-transaction";
import type { Check } from "../check";

/** The coordinator writes the end of a transaction after it has responded, so the offsets are watched for 3 s. */
const POLLS = 10;
const POLL_INTERVAL_MS = 300;

export const openTransaction: Check = {
  start:
    (host, { address }) =>
    async ({ changes, hasEnded, signal }) => {
      if (!hasEnded) return { findings: [], applied: [] };
      let open: readonly Change[] = changes.filter(({ record }) => record?.isUncommitted);
      for (let polls = 0; open.length && polls < POLLS; polls++) {
        await pause(POLL_INTERVAL_MS, signal);
        const topics = await host.withChanges(address, signal, async (source, inner) =>
          source.kind === "log" ? (await source.listTopics(address, false, inner)).topics : [],
        );
        open = listUnstable(open, topics);
      }
      return { findings: reportOpenTransactions(open) };
    },
};
