import assert from "node:assert/strict";
import { getTable, LIST_TAB } from "../../../../../src/core/contract/place-page";
import type { Session } from "../../../../../src/core/contract/system";
import { NEVER, say } from "../../../../support/session";
import { at } from "../../opened";

/** The table of topics: by topic the texts and the values of its figures, and the lines on what is missing. */
export async function readTable({ pages }: Session) {
  assert.ok(pages);
  const { columns, rows, missing } = getTable(await pages.readTab(at(), LIST_TAB, NEVER));
  const byTopic = rows.map(({ id: name, cells }) => [name, columns.slice(1).map(({ id }) => cells[id])] as const);
  return {
    texts: Object.fromEntries(byTopic.map(([name, figures]) => [name, figures.map((figure) => say(figure?.text))])),
    values: Object.fromEntries(byTopic.map(([name, figures]) => [name, figures.map((figure) => figure?.value)])),
    missing: missing.map(({ what, why }) => `${say(what)}: ${say(why)}`),
  };
}
