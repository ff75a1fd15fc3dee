import { child } from "../../../../core/address";
import type { ValueDecoder } from "../../../../core/contract/decoding";
import type { MatchTest } from "../../../../core/contract/match-edits";
import type { SearchHit } from "../../../../core/contract/search";
import { Failure, hasCode } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { DecodeError } from "../../../../decoders/budget";
import { buildPage } from "../../../kit/paging";
import { ContentSearch } from "../../../kit/search/content-search";
import type { SearchedSession } from "../../../kit/search/reading";
import { toItemFacts } from "../../../kit/search/walk-options";
import type { Command } from "../../allowed";
import { numberIn, textIn } from "../../client/replies";
import { KeyDocuments } from "../../documents/key-documents";
import type { RedisEditContext } from "../../keys/edit-context";
import { MEASURE_MEMORY } from "../../keys/summaries";
import type { KeyTarget } from "../../keys/target";
import { primaryReads } from "../../replicas/reads";
import type { Verdict } from "../../transactions/checked-writer";
import { createReader } from "../context";

/** Tests a key as the search does, but on the edit's own connection to the master. Rejects if that is undecided. */
export async function recheckKey(
  context: RedisEditContext,
  target: KeyTarget,
  { filter, readsValues }: MatchTest,
  decoder: ValueDecoder | undefined,
): Promise<Verdict> {
  const { opened, signal } = context;
  const session: SearchedSession = {
    decoder,
    children: async () => buildPage([]),
    find: async () => undefined,
    read: (...request) =>
      new KeyDocuments(opened, primaryReads(opened.deployment), "observe", decoder).read(...request),
  };
  const node = { address: child(target.database, target.key) };
  const content = new ContentSearch(session, node, target.key, readsValues ? undefined : { bytes: new Uint8Array() });
  if (filter.readsKeyFacts) {
    const commands: Command[] = [["TYPE"], ["PTTL"], ...(filter.readsKeySize ? [MEASURE_MEMORY] : [])];
    const [typeReply, ttlReply, size] = await createReader(context, target).askAll(commands);
    const [type, ttl] = [textIn(typeReply), numberIn(ttlReply)];
    if (type === "none" || ttl === -2 || size === null) return "gone";
    content.keyFacts = toItemFacts({
      type,
      ttlMs: ttl === -1 ? null : ttl,
      size: size === undefined ? undefined : numberIn(size),
      delimiter: Buffer.from(context.delimiter).toString(),
    });
  }
  const hits: SearchHit[] = [];
  // The literal may stand for a fact, which no value contains.
  const request = { filter: { ...filter, literal: undefined }, limit: 1 };
  try {
    while (!content.isDone) await content.next(request, signal, hits);
  } catch (error) {
    if (hasCode(error, "notFound")) return "gone";
    throw error instanceof DecodeError ? undecided(error.why) : error;
  }
  if (hits.length) return "matches";
  if (content.gaps[0]) throw undecided(content.gaps[0].why);
  return "differs";
}

const undecided = (why: Text): Failure =>
  new Failure({ code: "changed", what: text("The search's conditions could not be checked again."), why });
