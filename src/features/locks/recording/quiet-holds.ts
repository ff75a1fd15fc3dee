// The latest holds of a lock that were acquired at once and released in time, as numbers that are overwritten in place.
// Objects that outlive a collection make V8 grow its young generation to 128 MB, and the editor cannot limit that.
import type { Client, Hold } from "./holds/hold";
import { beginWait } from "./holds/waits";

/** The numbers of one hold: its start, its end, its time to live, and the digest of its token. */
const WIDTH = 4;

/** Whether a timeline shows no more of a released hold than its client and those numbers. */
export const isQuiet = ({ owner, refusals, renewal }: Hold): boolean =>
  owner?.wait.attempts === 1 && owner.token.isUnique && !owner.token.thread && !refusals && !renewal;

export class QuietHolds {
  private readonly numbers: number[] = [];
  private readonly clients: Client[] = [];

  constructor(private readonly master: string) {}

  add({ from, until = from, owner }: Hold, max: number): void {
    if (!owner) return;
    this.trim(max - 1);
    this.numbers.push(from, until, owner.ttl, owner.token.digest);
    this.clients.push(owner.client);
  }

  trim(max: number): void {
    const extra = this.clients.length - max;
    if (extra <= 0) return;
    this.numbers.copyWithin(0, extra * WIDTH).length = max * WIDTH;
    this.clients.copyWithin(0, extra).length = max;
  }

  /** The holds, oldest first. They have no commands. */
  list(): readonly Hold[] {
    return this.clients.map((client, index) => {
      const [from = 0, until = 0, ttl = 0, digest = 0] = this.numbers.slice(index * WIDTH, (index + 1) * WIDTH);
      const token = { digest, isUnique: true, isCode: false };
      const wait = beginWait({ lock: "", key: 0 }, "", from);
      const owner = { at: from, client, command: "", token, ttl, wait, round: 1, waitedSince: from };
      return {
        master: this.master,
        from,
        until,
        hasStart: true,
        basis: "proven",
        end: "released",
        owner,
        token,
        client,
      };
    });
  }
}
