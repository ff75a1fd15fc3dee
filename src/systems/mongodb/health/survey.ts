import { isFailure } from "../../../core/failure";
import { formatHostPort, parseHostPort } from "../../kit/fields";
import { MAX_SERVERS, wrongReplicaSet } from "../client/select-server";
import { parseSetIdentity } from "../client/set-identity";
import type { ServerClients } from "./clients";
import type { MemberCheck } from "./member-check";
import type { Contact, Reporter } from "./reading";
import { announcedBy, type Hello, parseHello } from "./responses";

/** Asks servers who they are, each at most once and without a login. One survey serves one sample. */
export class Survey {
  private readonly found = new Map<string, Contact>();

  /** @param setName members of other replica sets are ignored; absent: the first listed member decides */
  constructor(
    private readonly clients: ServerClients,
    private readonly check: MemberCheck,
    /** the servers of the URL */
    private readonly listed: readonly string[],
    private readonly signal: AbortSignal,
    private setName: string | undefined,
  ) {}

  get contacts(): readonly Contact[] {
    return [...this.found.values()];
  }

  /** The server that knows best. */
  get reporter(): Reporter | undefined {
    const responding = this.contacts.filter((contact): contact is Reporter => !isFailure(contact.hello));
    // A deposed primary keeps its role until it notices.
    const term = ({ hello }: Reporter): bigint => hello.term ?? 0n;
    return responding.sort((one, other) => rank(one.hello) - rank(other.hello) || Number(term(other) - term(one)))[0];
  }

  /** true: a primary, a router or a standalone server has responded */
  get hasWritable(): boolean {
    return this.reporter?.hello.role === "primary";
  }

  /** The members that the servers have named, except those that have responded under another address. */
  get announced(): readonly string[] {
    const hellos = this.contacts.flatMap(({ hello }) => (isFailure(hello) ? [] : [hello]));
    return hellos.flatMap(announcedBy).filter((name) => !hellos.some(({ me }) => me === name));
  }

  async ask(addresses: readonly string[]): Promise<void> {
    const hosts = new Map(
      addresses.flatMap((name) => parseHostPort(name) ?? []).map((one) => [formatHostPort(one), one]),
    );
    const asking = [...hosts]
      .filter(([address]) => !this.found.has(address))
      .slice(0, MAX_SERVERS - this.found.size)
      // `hello` is missing before MongoDB 4.2.10, and its old name works everywhere.
      .map(async ([address, host]) => {
        const read = await this.clients.ask(host, { ismaster: 1 }, parseGreeting, this.signal);
        return { address, host, ...(isFailure(read) ? { hello: read, identity: undefined } : read) };
      });
    for (const { address, host, hello, identity } of await Promise.all(asking)) {
      if (!isFailure(hello) && hello.kind === "member") this.setName ??= hello.setName;
      const { setName } = this;
      const isForeign = setName && !isFailure(hello) && hello.kind !== "unconfigured" && hello.setName !== setName;
      this.found.set(address, { address, hello: isForeign ? wrongReplicaSet(host, setName) : hello });
      if (isForeign || !identity || isFailure(hello) || hello.kind !== "member") continue;
      if (this.listed.includes(address)) await this.check.trust(host, identity, this.signal);
      else this.found.set(address, { address, hello: (await this.check.verify(host, identity, this.signal)) ?? hello });
    }
  }
}

const parseGreeting = (response: Buffer) => ({ hello: parseHello(response), identity: parseSetIdentity(response) });

function rank({ kind, role, primary }: Hello): number {
  if (role === "primary") return 0;
  if (kind === "unconfigured") return 5;
  // An arbiter has no users, so it refuses the login.
  return (primary ? 1 : 3) + (role === "arbiter" ? 1 : 0);
}
