import assert from "node:assert/strict";
import type { Address } from "../../../src/core/address";
import type { TabTable } from "../../../src/core/contract/place-page";
import type { QueueList, QueuePage } from "../../../src/core/contract/queues";
import type { Session } from "../../../src/core/contract/system";
import { NEVER, say } from "../../support/session";
import { queueAt } from "./opened";

export async function readPage({ queues }: Session, name: string): Promise<QueuePage> {
  const page = await queues?.read(queueAt(name), NEVER);
  return page && "tabs" in page ? page : assert.fail("no page");
}

export async function readList({ queues }: Session, address: Address): Promise<QueueList> {
  const page = await queues?.read(address, NEVER);
  return page && "list" in page ? page : assert.fail("no list");
}

/** One line for each row, with the texts of some columns. */
export const listCells = ({ rows }: TabTable, ...columns: string[]): string[] =>
  rows.map(({ cells }) => columns.map((id) => say(cells[id]?.text)).join(" | "));
