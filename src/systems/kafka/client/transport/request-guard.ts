import type { EndOfCall, SentLog } from "../../../../core/contract/sent";
import { notAllowed } from "../../../kit/allowed";
import { ALLOWED, LOGIN } from "../../allowed";
import { NOTHING, type Permit } from "../../permits";
import { api } from "../protocol/schema";

/** bytes of the length, API key, version and correlation id, with which every request begins */
const HEAD = 12;

const onWire = new Map<number, string>(Object.entries(LOGIN).map(([name, key]) => [key, name]));
for (const name of ALLOWED) onWire.set(api(name).key, name);

/** The name of a request by its API key; undefined if it is not allowed. */
const nameOnWire = (key: number, permit: Permit): string | undefined =>
  onWire.get(key) ?? [...permit].find((name) => api(name).key === key);

interface Waiting {
  readonly sent: number;
  readonly end: EndOfCall;
}

/**
 * Checks each request at the socket, including those that the client library sends by itself. Refuses what is not
 * allowed, and logs the rest.
 */
export class RequestGuard {
  private readonly waiting = new Map<number, Waiting>();
  private tokens = false;

  constructor(
    private readonly hostPort: string,
    private readonly log: SentLog | undefined,
    private readonly permit: Permit = NOTHING,
  ) {}

  /** Checks a request before it is written. Throws a failure "forbidden". */
  request(frame: Buffer): void {
    const key = frame.length >= HEAD ? frame.readInt16BE(4) : -1;
    const name = nameOnWire(key, this.permit);
    if (name === undefined && this.tokens) {
      // Before Kafka 1.0, the messages of the login have no header.
      this.log?.begin(this.hostPort, "SASL")({ outcome: "answered", sent: frame.length });
      return;
    }
    if (name === undefined) throw notAllowed("Kafka", `API ${key}`);
    const version = frame.readInt16BE(6);
    if (key === LOGIN.SaslHandshake) this.tokens = version === 0;
    if (!this.log) return;
    const end = this.log.begin(this.hostPort, `${name} v${version}`);
    this.waiting.set(frame.readInt32BE(8), { sent: frame.length, end });
  }

  /** Logs a complete answer. */
  logResponse(frame: Buffer): void {
    if (this.waiting.size === 0 || frame.length < 8) return;
    const number = frame.readInt32BE(4);
    const known = this.waiting.get(number);
    this.waiting.delete(number);
    known?.end({ outcome: "answered", sent: known.sent, received: frame.length });
  }

  /** Called when the socket was closed. */
  close(): void {
    for (const { sent, end } of this.waiting.values()) end({ outcome: "unanswered", sent });
    this.waiting.clear();
  }
}
