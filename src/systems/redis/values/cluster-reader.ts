import { type Failure, orFailure } from "../../../core/failure";
import { ByteList, copyBytes } from "../../kit/names/byte-list";
import type { Command } from "../allowed";
import type { Route } from "../replicas/reads";
import { BulkReader, type BulkReplies, pick, toReplies } from "./bulk-reader";

/** Reads keys of any slots, with one pipeline for each shard. A shard that fails affects only its own keys. */
export class ClusterReader extends BulkReader {
  constructor(
    private readonly route: Route,
    db: number,
    accepted: Set<string>,
    signal: AbortSignal,
  ) {
    super(route, undefined, db, accepted, signal);
  }

  /** That of the fullest shard. One that fails is reported when its keys are read. */
  override async findRoom(keys: ByteList): Promise<number> {
    const { route, signal } = this;
    const primaries = new Set(keys.toArray().map(await route.locate(signal)));
    const rooms = await Promise.all(
      [...primaries].map((primary) => this.findRoomAt(route.at(primary)).catch(orFailure(signal))),
    );
    return Math.min(...rooms.filter((room) => typeof room === "number"));
  }

  protected override async sendAccepted(
    commands: readonly Command[],
    keys: ByteList,
    fields?: ByteList,
  ): Promise<BulkReplies> {
    const { route, signal } = this;
    const findPrimary = await route.locate(signal);
    const groups = Map.groupBy(new Array(keys.length).keys(), (index) => findPrimary(keys.at(index)));
    const shards = [...groups].map(async ([primary, indexes]) => ({
      indexes,
      ...(await super
        .sendAccepted(pick(commands, indexes), keys.select(indexes), fields?.select(indexes), route.at(primary))
        .catch((error: unknown) => toReplies(new Array(indexes.length).fill(orFailure(signal)(error))))),
    }));
    return mergeReplies(await Promise.all(shards), keys.length);
  }
}

/** Puts the replies in the order of all keys. */
function mergeReplies(
  shards: readonly (BulkReplies & { readonly indexes: readonly number[] })[],
  keys: number,
): BulkReplies {
  const sizes = new Uint32Array(keys);
  for (const { list, indexes } of shards)
    for (let at = 0; at < indexes.length; at++) sizes[indexes[at] as number] = list.size(at);
  // As in a response, a line break ends each reply, so that no searched text spans two of them.
  const merged = new ByteList(
    Buffer.alloc(
      sizes.reduce((sum, size) => sum + size + 1, 0),
      "\n",
    ),
  );
  for (let index = 0, start = 0; index < keys; start = merged.end(index++) + 1)
    merged.push(start, start + (sizes[index] as number));
  const all = new Map<number, Failure>();
  for (const { list, failures, indexes } of shards) {
    for (let at = 0; at < indexes.length; at++)
      copyBytes(list.bytes, list.start(at), list.end(at), merged.bytes, merged.start(indexes[at] as number));
    for (const [at, failure] of failures) all.set(indexes[at] as number, failure);
  }
  return { list: merged, failures: all };
}
