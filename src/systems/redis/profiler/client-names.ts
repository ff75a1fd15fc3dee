import { BoundedMap } from "../../../core/collections/bounded-map";
import { MAX_CLIENTS } from "../client/client-list";
import { type MonitorLine, splitWords } from "./monitor-line";
import { isSharedAddress } from "./own-requests";

type Clients = readonly ReadonlyMap<string, string>[];

const SETS_NAME = /^"(?:client" "setname"|hello" .*"setname") /i;

/** The names of one server's clients. MONITOR prints only their addresses. */
export class ClientNames {
  private listed: ReadonlyMap<string | undefined, string | undefined> = new Map();
  /** The names that were set since the last list was requested. */
  private readonly announced = new BoundedMap<string, string>(MAX_CLIENTS);

  /** Takes a new CLIENT LIST, and forgets closed connections, whose addresses other programs will get. */
  async update(reading: Promise<Clients>): Promise<Clients> {
    const earlier = [...this.announced.keys()];
    const clients = await reading;
    this.listed = new Map(clients.map((facts) => [facts.get("addr"), facts.get("name")]));
    for (const address of earlier) this.announced.delete(address);
    return clients;
  }

  /** The name of a line's client, which that line may have set. Undefined if it has none, or is not known yet. */
  find(line: MonitorLine): string | undefined {
    const { client, quoted } = line;
    if (SETS_NAME.test(quoted)) {
      const words = splitWords(line);
      this.announced.set(client, words[words.findIndex((word) => word.toLowerCase() === "setname") + 1] ?? "");
    }
    const name = this.announced.get(client) ?? this.listed.get(client);
    return name && !isSharedAddress(client) ? name : undefined;
  }
}
