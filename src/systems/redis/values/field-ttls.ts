// Since Redis 7.4 and Valkey 9, a field of a hash can have its own time to live.
import type { Fact } from "../../../core/contract/fact";
import { hasCode, isFailure } from "../../../core/failure";
import { count, text } from "../../../core/text";
import { ifRefused } from "../client/refusals";
import { bytesListIn, numberIn, scanIn, serverMessage } from "../client/replies";
import { elementsAtOnce, type KeyReader } from "./key-reader";

/** Milliseconds for each field; -1: never expires; -2: no such field. Undefined if the user may not read them. */
export async function readTtls(reader: KeyReader, fields: readonly Buffer[]): Promise<readonly number[] | undefined> {
  if (fields.length === 0) return [];
  try {
    return bytesListIn(await reader.ask("HPTTL", "FIELDS", `${fields.length}`, ...fields)).map(numberIn);
  } catch (error) {
    // A server that does not know the command has no field TTLs. After any other refusal, it may have some.
    return isFailure(error) && /unknown command/i.test(serverMessage(error)) ? fields.map(() => -1) : ifRefused(error);
  }
}

/** The tooltip's count of fields that expire. No command counts them, so it checks the fields of one scan step. */
export async function readExpiringFacts(reader: KeyReader): Promise<readonly Fact[]> {
  const label = text("Fields with a TTL");
  const scan = async () => {
    const limit = await elementsAtOnce(reader, await reader.length("HLEN"));
    return scanIn(await reader.ask("HSCAN", "0", "COUNT", `${limit}`, "NOVALUES"));
  };
  const scanned = await scan().catch((error: unknown) => (hasCode(error, "tooLarge") ? undefined : ifRefused(error)));
  const ttls = scanned && (await readTtls(reader, scanned.items));
  if (!ttls) return [{ label, value: text("unknown") }];
  const expiring = ttls.filter((ttl) => ttl >= 0).length;
  if (scanned.cursor !== "0")
    return [{ label, value: text("{0} of {1} checked", count(expiring), count(ttls.length)) }];
  return expiring ? [{ label, value: count(expiring) }] : [];
}
