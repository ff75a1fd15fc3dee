import { type SshServers, startSshServers } from "../../dev/servers/access/sshd";
import { freePort, isListening, launch, stop, waitUntil } from "../../dev/servers/process";
import type { Session } from "../../src/core/contract/system";
import { compileFilter } from "../../src/features/search/filter";
import { withSession } from "../systems/kafka/opened";
import { searchAll } from "../systems/kafka/search/search-all";
import { withBroker } from "./broker";
import { median, thousandths, timed } from "./figures";
import { NEEDLE, orderOf } from "./search";
import { fill } from "./search/broker";

const TOPIC = "orders";

/** A Kafka search through the field `ssh`, against the same search through `ssh -L` and a host map. */
export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const records = smoke ? 20_000 : 1_000_000;
  const sshd = await startSshServers();
  try {
    return await withBroker({ name: "tunnel", smoke }, async (server) => {
      const lines = Array.from({ length: 20_000 }, (_, number) => orderOf(number, false));
      await fill({ server, topic: TOPIC, records, needle: NEEDLE }, 4, lines);
      return { records, ...(await compare(sshd, server.brokers.join(), smoke ? 1 : 9)) };
    });
  } finally {
    await sshd.stop();
  }
}

async function compare(sshd: SshServers, broker: string, rounds: number): Promise<object> {
  const port = await freePort();
  const args = ["-F", sshd.config, "-N", "-L", `127.0.0.1:${port}:${broker}`, "onehop"];
  const forwarding = await launch({ name: "ssh", dir: sshd.dir, command: "ssh", args });
  try {
    await waitUntil(forwarding, () => isListening(port));
    const brokers = [broker];
    return await withSession({ brokers, ssh: "onehop", sshConfig: sshd.config }, {}, (tunnel) =>
      withSession({ brokers, hostMap: { [broker]: `127.0.0.1:${port}` } }, {}, (plain) =>
        alternate(tunnel, plain, rounds),
      ),
    );
  } finally {
    await stop(forwarding);
  }
}

async function alternate(tunnel: Session, plain: Session, rounds: number): Promise<object> {
  const tunnelMs: number[] = [];
  const plainMs: number[] = [];
  for (const warmUp of [tunnel, plain]) await search(warmUp);
  for (let round = 0; round < rounds; round++) {
    tunnelMs.push(await search(tunnel));
    plainMs.push(await search(plain));
  }
  const [ours, theirs] = [median(tunnelMs), median(plainMs)];
  return { tunnelMs: ours, plainMs: theirs, ratio: thousandths(ours / theirs), rounds: { tunnelMs, plainMs } };
}

async function search(session: Session): Promise<number> {
  const request = { filter: compileFilter({ text: NEEDLE }), limit: 100 };
  const { ms, result } = await timed(() => searchAll(session.search, ["topics", TOPIC], request));
  if (result.hits.length !== 1) throw new Error(`${result.hits.length} hits instead of one`);
  return Math.round(ms);
}
