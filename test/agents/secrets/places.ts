// Stores texts in each kind of place and format, and reads them all as an agent would.
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { servers } from "../../../dev/servers/shared";
import { type McpSession, startMcp } from "../../support/mcp";
import { Files } from "../../systems/hdfs/files";
import { Tools } from "../../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";

const toJson = (text: string) => JSON.stringify({ status: "paid", ref: text });
const packString = (text: string) => Buffer.concat([Buffer.of(0xd9, text.length), Buffer.from(text)]);

/** Stores the text with this number. */
type Store = (text: string, at: number) => Promise<unknown>;

export class Places {
  readonly tools = new Tools(servers().kafka);
  readonly files = new Files(servers().hdfs);
  private readonly clients: Redis[] = [];

  private constructor(
    /** The name of the topic and the directory. */
    readonly name: string,
    readonly server: OwnServer,
    readonly redis: Redis,
    readonly mcp: McpSession,
  ) {}

  static async open(name: string, agents: unknown): Promise<Places> {
    const { kafka, hdfs } = servers();
    const server = await ownServer();
    const connections = [
      { system: "redis", url: `redis://127.0.0.1:${server.port}/0` },
      { system: "kafka", brokers: kafka.brokers },
      { system: "hdfs", url: hdfs.url, user: "hdfs" },
    ];
    const search = ["redis", `kafka/topics/${name}`, `hdfs/${name}`];
    const places = new Places(
      name,
      server,
      writer(server),
      await startMcp([{ name: "p", agents, search, connections }]),
    );
    await places.tools.createTopics({ topic: name, numPartitions: 1 });
    await places.files.mkdir(name);
    return places;
  }

  async close(): Promise<void> {
    await this.mcp.close();
    for (const client of [this.redis, ...this.clients]) client.disconnect();
    await Promise.all([this.server.stop(), this.tools.cleanUp(), this.files.remove(this.name)]);
  }

  /** Stores one text of each kind in each place. `draw` gives new texts each time. */
  async fill<Item extends { readonly text: string }>(draw: () => readonly Item[]) {
    const stored: (Item & { readonly place: string })[] = [];
    for (const [place, store] of Object.entries(this.listStores()))
      for (const [at, item] of draw().entries())
        if ((await store(item.text, at)) !== false) stored.push({ ...item, place });
    const { name, files } = this;
    const writeFile = async (place: string, file: string, write: (texts: readonly string[]) => Buffer | string) => {
      const items = draw();
      await files.write([name, place, file], Buffer.from(write(items.map(({ text }) => text))));
      stored.push(...items.map((item) => ({ ...item, place })));
    };
    const toRows = (texts: readonly string[]) => texts.map((text, at) => `${at},"${text}"\n`).join("");
    await writeFile("csv", "a.csv", (texts) => `id,ref\n${toRows(texts)}`);
    await writeFile("jsonl", "a.jsonl.gz", (texts) => gzipSync(`${texts.map(toJson).join("\n")}\n`));
    await writeFile("log", "a.log", (texts) => texts.map((text) => `level=info saw ${text}\n`).join(""));
    for (const [place, toMessage] of Object.entries({
      "record value": (text: string) => ({ value: toJson(text) }),
      "record key": (text: string) => ({ key: text, value: "{}" }),
      header: (text: string) => ({ value: "{}", headers: { cause: `Rejected ${text}` } }),
      "header name": (text: string) => ({ value: "{}", headers: { [text]: "1" } }),
    })) {
      const items = draw();
      await this.tools.produce(
        name,
        items.map(({ text }) => toMessage(text)),
      );
      stored.push(...items.map((item) => ({ ...item, place })));
    }
    return stored;
  }

  /** A store returns false if its place cannot have the text. */
  private listStores(): Readonly<Record<string, Store>> {
    const { redis, files, name } = this;
    return {
      string: (text, at) => redis.set(`string:${at}`, text),
      sentence: (text, at) => redis.set(`sentence:${at}`, `Could not use ${text} today`),
      JSON: (text, at) => redis.set(`json:${at}`, toJson(text)),
      "JSON number": async (text, at) => /^[1-9]\d+$/.test(text) && redis.set(`number:${at}`, `{"ref":${text}}`),
      "JSON in JSON": (text, at) => redis.set(`nested:${at}`, JSON.stringify({ body: toJson(text) })),
      "JSON name": (text, at) => redis.set(`member:${at}`, JSON.stringify({ [text]: 1 })),
      XML: (text, at) => redis.set(`xml:${at}`, `<order><ref>${text}</ref></order>`),
      gzip: (text, at) => redis.set(`gzip:${at}`, gzipSync(toJson(text))),
      MessagePack: (text, at) =>
        redis.set(`pack:${at}`, Buffer.concat([Buffer.of(0x81), packString("ref"), packString(text)])),
      "key name": (text) => redis.set(`name:${text}`, "1"),
      "hash value": (text, at) => redis.hset("hash", `field${at}`, text),
      "hash field": (text) => redis.hset("fields", text, "1"),
      set: (text) => redis.sadd("set", text),
      "sorted set": (text, at) => redis.zadd("ranks", at, text),
      stream: (text) => redis.xadd("stream", "*", "ref", text),
      group: (text) => redis.xgroup("CREATE", "stream", text, "0"),
      consumer: async (text, at) => {
        await redis.xgroup("CREATE", "stream", `readers${at}`, "0");
        return redis.xreadgroup("GROUP", `readers${at}`, text, "COUNT", 1, "STREAMS", "stream", ">");
      },
      "lock holder": (text, at) => redis.set(`lock:held${at}`, text, "PX", 3_600_000),
      "lock name": (text) => redis.set(`lock:${text}`, "worker-1", "PX", 3_600_000),
      "job argument": (text, at) =>
        redis
          .multi()
          .sadd("queues", "mail")
          .lpush("queue:mail", JSON.stringify({ class: "Mail", queue: "mail", jid: `job${at}`, args: [text] }))
          .exec(),
      client: async (text) => {
        if (text.includes(" ")) return false;
        const client = writer(this.server);
        this.clients.push(client);
        return client.client("SETNAME", text);
      },
      "file name": async (text) => !/[/:]/.test(text) && files.mkdir(name, "names", text),
    };
  }

  /** Calls every tool, and reads every address that an answer has. Returns the answers by their calls. */
  async crawl(mark: string): Promise<ReadonlyMap<string, string>> {
    const answers = new Map<string, string>();
    const call = async (tool: string, input: Record<string, unknown>) => {
      const answer = (await this.mcp.readAll(tool, input)).lines.join("\n");
      answers.set(`${tool} ${JSON.stringify(input)}`, answer);
      return answer;
    };
    const redis = "cluster://p/redis";
    const tops = [redis, `cluster://p/kafka/topics/${this.name}`, `cluster://p/hdfs/${this.name}`];
    const limit = 10_000;
    await call("changes", { id: mark, limit });
    for (const tool of ["lag", "locks", "health"]) await call(tool, { address: redis });
    await call("jobs", { address: redis, limit });
    for (const address of ["cluster://p", ...tops]) {
      const scan = { address, allowTrace: true, limit };
      for (const query of [{ values: true }, { text: "e" }, { entries: true, values: true }])
        await call("search", { ...scan, ...query });
      for (const by of ["key", "value", "ref", "headers"]) await call("count", { ...scan, by: [by] });
    }
    const addresses = new Set(tops);
    for (const address of addresses) {
      const listed = await call("list", { address, limit });
      await call("read", { address });
      await call("read", { address: `${address}-absent` });
      for (const [, uri = ""] of listed.matchAll(/"uri":"([^"]+)"/g))
        if (!uri.includes("/channels")) addresses.add(uri);
    }
    return answers;
  }

  async mark(): Promise<string> {
    return /"id":"(\w+)"/.exec(await this.mcp.call("mark", { address: "cluster://p", allowTrace: true }))?.[1] ?? "";
  }
}

/** The text of answers without the escapes of addresses. */
export const unescapeAnswer = (answer: string): string =>
  answer.replace(/[~%]([2-7][\dA-F])/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
