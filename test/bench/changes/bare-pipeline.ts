import { connect } from "node:net";
import { bulk, exchange } from "../redis/bare-socket";

/** What comes before and after the key in the command that reads a whole value. */
const READS: Readonly<Record<string, readonly [string, string]>> = {
  string: ["*2\r\n$3\r\nGET\r\n", ""],
  hash: ["*2\r\n$7\r\nHGETALL\r\n", ""],
  list: ["*4\r\n$6\r\nLRANGE\r\n", "$1\r\n0\r\n$2\r\n-1\r\n"],
  zset: ["*5\r\n$6\r\nZRANGE\r\n", "$1\r\n0\r\n$2\r\n-1\r\n$10\r\nWITHSCORES\r\n"],
};

const socket = connect(Number(process.argv[2]), "127.0.0.1").setNoDelay();

/** For each SCAN of 1,000 keys: one pipeline of TYPE, and one of the values and PTTL. Nothing is kept. */
async function main(): Promise<void> {
  const [begin, cpuBefore] = [performance.now(), process.cpuUsage()];
  let [cursor, keys] = ["0", 0];
  do {
    const scanned = await exchange(socket, `*4\r\n$4\r\nSCAN\r\n${bulk(cursor)}$5\r\nCOUNT\r\n$4\r\n1000\r\n`, 1);
    const lines = scanned.toString("latin1").split("\r\n");
    cursor = lines[2] ?? "0";
    const names: string[] = [];
    for (let at = 5; at < lines.length; at += 2) names.push(bulk(lines[at] as string));
    if (names.length === 0) continue;
    const typed = await exchange(socket, names.map((name) => `*2\r\n$4\r\nTYPE\r\n${name}`).join(""), names.length);
    const types = typed.toString("latin1", 1).split(/\r\n\+?/);
    let request = "";
    for (const [at, name] of names.entries()) {
      const [head, tail] = READS[types[at] as string] as readonly [string, string];
      request += `${head}${name}${tail}*2\r\n$4\r\nPTTL\r\n${name}`;
    }
    await exchange(socket, request, 2 * names.length);
    keys += names.length;
  } while (cursor !== "0");
  const { user, system } = process.cpuUsage(cpuBefore);
  console.log(JSON.stringify({ ms: performance.now() - begin, cpuMs: (user + system) / 1_000, keys }));
  socket.end();
}

socket.once("connect", main);
