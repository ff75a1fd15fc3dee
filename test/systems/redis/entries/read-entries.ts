import assert from "node:assert/strict";
import type { Entry, EntryPage, EntryRequest } from "../../../../src/core/contract/entries";
import type { Session } from "../../../../src/core/contract/system";
import { NEVER } from "../../../support/session";
import { keyAt } from "../opened";

export const firstPageOf = (session: Session, key: string, request: EntryRequest = {}): Promise<EntryPage> =>
  (session.entries ?? assert.fail("no entries")).read(keyAt(0, key), request, NEVER);

export async function allPages(session: Session, key: string, request: EntryRequest = {}): Promise<EntryPage[]> {
  const pages: EntryPage[] = [];
  do pages.push(await firstPageOf(session, key, { ...request, cursor: pages.at(-1)?.cursor }));
  while (pages.at(-1)?.cursor !== undefined);
  return pages;
}

export async function allEntries(session: Session, key: string, request: EntryRequest = {}): Promise<Entry[]> {
  const entries = (await allPages(session, key, request)).flatMap((page) => page.entries);
  return [...new Map(entries.map((entry) => [entry.id, entry])).values()];
}

export const namesOf = (entries: readonly Entry[]) => entries.map(({ name, id }) => name?.text ?? id);
