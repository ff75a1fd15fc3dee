// A consumer with KafkaJS, which does what each record says. It ignores SIGTERM, as the first process of a container does.
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { Redis } = require("ioredis");
const { Kafka, logLevel } = require("kafkajs");

const [name] = process.argv.slice(2);
const consumer = new Kafka({ brokers: ["kafka:9092"], logLevel: logLevel.WARN }).consumer({
  groupId: name,
  sessionTimeout: Number(process.env.SESSION_MS),
  heartbeatInterval: 1_000,
  maxWaitTimeInMs: 200,
});
const cache = new Redis({ host: "redis" });

async function handle([command, ...keys], heartbeat) {
  const wait = (ms) => sleep(ms).then(heartbeat);
  if (command === "crash") {
    console.error(new TypeError("the label has no address"));
    process.exit(1);
  }
  for (const blocks = []; command === "grow";) blocks.push(Buffer.alloc(10_000_000, 1));
  for (const key of keys) {
    const token = randomUUID();
    while (!(await cache.set(key, token, "PX", 600_000, "NX"))) await wait(100);
    await wait(2_000);
  }
  if (command === "hang") console.log("waiting for the tax service");
  while (command === "hang") await wait(500);
}

consumer
  .subscribe({ topic: name, fromBeginning: true })
  .then(() =>
    consumer.run({ eachMessage: ({ message, heartbeat }) => handle(`${message.value}`.split(" "), heartbeat) }),
  );
