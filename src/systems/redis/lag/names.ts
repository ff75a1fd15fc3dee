import { segment, segmentBytes } from "../../../core/address";
import type { Offers } from "../../../core/contract/system";
import { text } from "../../../core/text";
import type { StreamKey } from "../keys/target";
import { streamKey } from "../keys/target";

/** `0/shop:events/dashboard`: a group's name is only unique within its stream. */
export const groupId = (stream: StreamKey, name: Buffer): string => `${stream.id}/${segment(name)}`;

/** The stream in the id of a stream or a group; undefined for an invalid id. */
export function parseStream(id: string): StreamKey | undefined {
  const [, db, key] = /^(\d{1,9})\/([^/]+)(?:\/[^/]+)?$/.exec(id) ?? [];
  return key === undefined ? undefined : streamKey(Number(db), Buffer.from(segmentBytes(key)));
}

export const lagOffer: Offers["lag"] = {
  subject: text("Redis streams and job queues"),
  menu: [],
  onMarkedRows: true,
  kinds: ["stream", "jobs"],
  target: ({ path }) => {
    if (path.length === 1 || path.at(-1) === "") return { isParent: true };
    if (path.length !== 2) return {};
    const topic = path.join("/");
    return { topic, qualify: (name) => (parseStream(name) ? name : `${topic}/${segment(name)}`) };
  },
};
