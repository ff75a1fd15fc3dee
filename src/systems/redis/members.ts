// The `KeptMembers` of Redis.

import type { KeptState } from "../../core/contract/changes";
import type { Member } from "../../core/contract/members";
import { arrayIn, bytesIn, bytesListIn, numberIn, pairsIn } from "./client/replies";
import { ReplyReader } from "./values/encoding";
import { parseScore } from "./values/json-text";

export function listMembers({ type, value }: KeptState): readonly Member[] | undefined {
  const read = () => new ReplyReader(value).read();
  switch (type) {
    case "hash":
      return pairsIn(bytesListIn(read())).map(([id, content]) => ({ id, content }));
    case "zset":
      return pairsIn(bytesListIn(read())).map(([id, score]) => ({
        id,
        content: id,
        score: parseScore(`${score}`),
      }));
    case "list":
    case "set":
      return bytesListIn(read()).map((id) => ({ id, content: id }));
    case "stream":
      return arrayIn(read()).map((entry) => {
        const [id, fields] = arrayIn(entry);
        return { id: bytesIn(id), content: pairsIn(bytesListIn(fields)) };
      });
    default:
      return undefined;
  }
}

export function measureCutStream({ type, value }: KeptState): number | undefined {
  if (type !== "stream") return undefined;
  const [total] = arrayIn(new ReplyReader(value, new ReplyReader(value).skip(1)).read());
  return total === undefined ? undefined : numberIn(total);
}
