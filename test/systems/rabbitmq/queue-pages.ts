import assert from "node:assert/strict";
import type { Address } from "../../../src/core/address";
import { getTable, LIST_TAB, type TabTable } from "../../../src/core/contract/place-page";
import type { QueuePage } from "../../../src/core/contract/queues";
import type { Session } from "../../../src/core/contract/system";
import { NEVER, say } from "../../support/session";
import { queueAt } from "./opened";

export async function readPage({ readQueue }: Session, name: string): Promise<QueuePage> {
  const page = await readQueue?.(queueAt(name), NEVER);
  return page ?? assert.fail("no page");
}

export const readList = async ({ pages }: Session, address: Address): Promise<TabTable> =>
  getTable((await pages?.readTab(address, LIST_TAB, NEVER)) ?? assert.fail("no list"));

/** One line for each row, with the texts of some columns. */
export const listCells = ({ rows }: TabTable, ...columns: string[]): string[] =>
  rows.map(({ cells }) => columns.map((id) => say(cells[id]?.text)).join(" | "));
