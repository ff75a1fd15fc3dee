// A lock that is taken with a plain `SET`. Settings and flags are written in the same way, so a write counts as a hold
// only once its writer has released it.
import { includesToken, isSameToken, type Token } from "../shadow/token";
import type { Act, Hold } from "./hold";
import type { LossContext } from "./lost-holds";
import { addAttempt } from "./waits";

/** Max writes that wait for their release. */
const MAX_WRITES = 8;

export class PlainWrites {
  /** The writes since the key was last free, oldest first. */
  private writes: readonly Hold[] = [];

  constructor(
    private readonly lock: Pick<LossContext, "notify"> & { readonly id: string; addHold(hold: Hold): void },
    private readonly master: string,
    private readonly keyId: number,
  ) {}

  add(act: Act, token: Token, ttl: number, wasTaken: boolean): void {
    const { at, client } = act;
    const open = wasTaken ? this.writes.filter(({ end }) => !end) : [];
    const isRenewal = open.some((hold) => isSameToken(hold.token, token) && (token.isUnique || hold.client === client));
    if (isRenewal) return;
    const owner = addAttempt({ lock: this.lock.id, key: this.keyId }, undefined, act, token, ttl);
    owner.wait.hasWon = true;
    const hold: Hold = { master: this.master, from: at, hasStart: true, basis: "proven", owner, token, client };
    this.writes = [...open.slice(1 - MAX_WRITES), hold];
  }

  /** Returns whether a release belongs to one of the writes, by its token or else by its connection. */
  release(act: Act, tokens?: readonly Token[]): boolean {
    const hold = this.writes.find(
      ({ end, token, client }) => !end && (tokens ? includesToken(tokens, token) : client === act.client),
    );
    if (!hold) return false;
    const other = this.writes.find(({ end }) => end);
    hold.end = "released";
    hold.until = act.at;
    this.lock.addHold(hold);
    if (other) this.lock.notify({ kind: "overlapped", hold, other });
    return true;
  }
}
