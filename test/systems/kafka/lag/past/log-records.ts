// Writes records of `__consumer_offsets` by Kafka's schemas, for pasts that would take a real coordinator hours.
import { encode } from "../../../../../src/systems/kafka/client/protocol/encode";
import schemas from "../../../../../src/systems/kafka/client/protocol/record-schemas.json";
import { parseSchema, type Struct } from "../../../../../src/systems/kafka/client/protocol/schema";
import { BATCH_POSITIONS } from "../../../../../src/systems/kafka/client/records/batch";
import { BatchBuilder } from "../../../../../src/systems/kafka/edits/produce/record-batch";

const KINDS = schemas.__consumer_offsets;

export interface Written {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly [];
}

const write = (prefix: number, notation: string, fields: Struct, version = 0, flexible = false): Buffer =>
  Buffer.concat([Uint8Array.of(0, prefix), encode(parseSchema(notation), fields, { version, flexible })]);

export function writeRecord(type: keyof typeof KINDS, key: Struct, value: Struct | null, version = 0): Written {
  const kind = KINDS[type];
  return {
    key: write(Number(type), kind.key, key),
    value: value && write(version, kind.value, value, version, version >= kind.flexible),
    headers: [],
  };
}

export function writeCommit(key: Struct, offset: bigint | null, version = 3, metadata = ""): Written {
  const rest = { leaderEpoch: -1, metadata, commitTimestamp: BigInt(Date.now()), expireTimestamp: -1n };
  return writeRecord(version ? "1" : "0", key, offset === null ? null : { offset, ...rest }, version);
}

/** The members of a classic group, each of which is assigned the given partitions. */
export function writeRoster(group: string, ids: readonly string[], topic: string, partitions = [0]): Written {
  const userData = Buffer.alloc(0);
  const members = ids.map((id) => ({
    memberId: id,
    groupInstanceId: null,
    clientId: id,
    clientHost: "/127.0.0.1",
    rebalanceTimeout: 1_800_000,
    sessionTimeout: 1_800_000,
    subscription: write(0, "{topics:[string],userData:bytes}", { topics: [topic], userData }),
    assignment: write(0, "{topics:[{topic:string,partitions:[int32]}],userData:bytes}", {
      topics: [{ topic, partitions }],
      userData,
    }),
  }));
  const state = { protocolType: "consumer", generation: 1, protocol: "range", currentStateTimestamp: -1n };
  return writeRecord("2", { group }, { ...state, leader: ids[0] ?? null, members }, 3);
}

/** A batch as it is stored in a segment. */
export function storeBatch(offset: number, at: number, records: readonly Written[]): Buffer {
  const builder = new BatchBuilder();
  for (const record of records) builder.add(record, at);
  const batch = builder.finish();
  batch.writeBigInt64BE(BigInt(offset));
  batch.writeInt32BE(0, BATCH_POSITIONS.leaderEpoch);
  return batch;
}
