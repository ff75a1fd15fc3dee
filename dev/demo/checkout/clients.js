// The clients of the service. `npm start` writes the addresses to servers.json.
const { once } = require("node:events");
const { request } = require("node:http");
const { text } = require("node:stream/consumers");
const { Redis } = require("ioredis");
const { Kafka, logLevel, Partitioners } = require("kafkajs");
const servers = require("./servers.json");

// A program can stand at a breakpoint for minutes, which must not time out its requests or its group membership.
const kafka = new Kafka({
  clientId: "checkout",
  brokers: servers.brokers,
  logLevel: logLevel.NOTHING,
  connectionTimeout: 60_000,
  enforceRequestTimeout: false,
});
const redis = new Redis(servers.redis);
const admin = kafka.admin();
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({
  groupId: "checkout",
  sessionTimeout: 600_000,
  rebalanceTimeout: 5_000,
  maxWaitTimeInMs: 100,
});

/** Resolves with the location of the response. `fetch` would reject the “100 Continue” that a DataNode always sends. */
async function put(url, body) {
  const [response] = await once(request(url, { method: "PUT", agent: false }).end(body), "response");
  const answer = await text(response);
  if (response.statusCode >= 400) throw new Error(`${url}: ${answer}`);
  return response.headers.location;
}

async function writeFile(path, content) {
  const dataNode = await put(`${servers.hdfs}/webhdfs/v1${path}?op=CREATE&overwrite=true&user.name=hadoop`);
  await put(dataNode, content);
}

/** Connects, runs the program, and disconnects. */
async function run(main) {
  const clients = [admin, producer, consumer];
  try {
    await Promise.all(clients.map((client) => client.connect()));
    await main();
  } finally {
    await Promise.all([redis, ...clients].map((client) => client.disconnect()));
  }
}

module.exports = { admin, consumer, producer, redis, run, writeFile };
