import { type Address, child } from "../../../core/address";
import type { ConsoleResponse } from "../../../core/contract/console";
import { gap } from "../../../core/coverage";
import { formatReason, isFailure } from "../../../core/failure";
import { arrayIn, bytesListIn, type Reply } from "../client/replies";
import { memberJson } from "../values/json-text";
import type { MemberWriter } from "../values/member-writer";
import type { ConsoleCall } from "./call";
import { formatObject, ResponseJson } from "./response-json";
import type { ReadOutcome } from "./send-read";

export const OK: ConsoleResponse = { kind: "response", json: '"OK"', links: [], keys: [], notes: [], gaps: [] };

/** @param writers one for each key of the call */
export async function toResponse(
  call: ConsoleCall,
  writers: readonly MemberWriter[],
  database: Address,
  outcome: ReadOutcome,
): Promise<ConsoleResponse> {
  const writer = new ResponseJson(call, writers);
  if ("reply" in outcome) {
    const json = await writer.format(outcome.reply);
    const links = call.spec.shape === "keys" ? linkKeys(call, outcome.reply, json, database) : [];
    return { ...OK, json, links, keys: call.keys.map((key) => child(database, key)), gaps: writer.gaps };
  }
  const members: [string, string][] = [];
  for (const [node, reply] of outcome.byNode) if (!isFailure(reply)) members.push([node, await writer.format(reply)]);
  const missing = outcome.byNode.flatMap(([, reply]) => (isFailure(reply) ? [gap(formatReason(reply))] : []));
  return { ...OK, json: formatObject(members), gaps: [...missing, ...writer.gaps] };
}

function linkKeys(call: ConsoleCall, reply: Reply, json: string, database: Address): ConsoleResponse["links"] {
  const names = call.has("cursor") ? arrayIn(reply)[1] : reply;
  // A key may have the same name as the cursor.
  let from = call.has("cursor") ? json.indexOf(",") : 0;
  return (Buffer.isBuffer(names) ? [names] : bytesListIn(names ?? [])).flatMap((name) => {
    const written = memberJson(name);
    const offset = json.indexOf(written, from);
    if (offset < 0) return [];
    from = offset + written.length;
    return [{ offset, length: written.length, address: child(database, name) }];
  });
}
