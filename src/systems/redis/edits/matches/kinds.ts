import type { ValueDecoder } from "../../../../core/contract/decoding";
import type { MatchTest } from "../../../../core/contract/match-edits";
import { text } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import { selectedKeys } from "../../../kit/keys/edited-key";
import { MIN_LONG_NAME_BYTES } from "../../../kit/names/name-tree";
import { matchName } from "../../../kit/search/items";
import { listDatabaseNames } from "../../keys/target";
import { requireFailure } from "../../transactions/checked-writer";
import { longNamesText } from "../../tree/keys";
import { keyAt, type RedisEditKind } from "../context";
import { buildDeletion } from "../delete";
import { buildTtlChange } from "../set-ttl";
import type { CheckKeys } from "./key-change";
import { recheckKey } from "./recheck";

/** Keys in one transaction. Each value that is tested may take 16 MB. */
const BATCH_SIZES = { withValues: 8, withoutValues: 128 };

/** The edits of many keys, with their usual forms and plans. They change a key only if it still passes the test. */
export function buildMatchKinds(test: MatchTest, decoder?: ValueDecoder): Readonly<Record<string, RedisEditKind>> {
  const checkKeys: CheckKeys = (context) => ({
    batchSize: test.readsValues ? BATCH_SIZES.withValues : BATCH_SIZES.withoutValues,
    passesByName: ({ key }) => matchName(test.filter, key) !== undefined,
    test: (keys) => Promise.all(keys.map((key) => recheckKey(context, key, test, decoder).catch(requireFailure))),
  });
  return { delete: forMatches(buildDeletion(checkKeys)), setTtl: forMatches(buildTtlChange(checkKeys)) };
}

const forMatches = (kind: RedisEditKind): RedisEditKind => ({
  form: kind.form,
  async draft(planning, matches, answers) {
    // A truncated name is that of another key.
    const targets = matches.filter((match) => keyAt(match)?.key.length !== MIN_LONG_NAME_BYTES);
    if (!targets.length) throw invalid(longNamesText());
    const draft = await kind.draft(planning, targets, answers);
    const keys = selectedKeys(targets, keyAt);
    const databases = listDatabaseNames(keys);
    return {
      ...draft,
      warnings: [
        ...(targets.length < matches.length ? [longNamesText()] : []),
        ...(databases.length > 1 ? [text("The keys are in several databases: {0}.", databases.join(", "))] : []),
        ...(draft.warnings ?? []),
      ],
      detail: [text("A key that no longer matches is left alone, and so is one that begins to match from now on.")],
    };
  },
});
