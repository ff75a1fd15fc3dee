// Counts one request with each rate limiter for Node.js. Argument: the port of Redis.
const Redis = require("ioredis");
const { RedisStore } = require("rate-limit-redis");
const { RateLimiterRedis } = require("rate-limiter-flexible");

async function main() {
  const client = new Redis(Number(process.argv[2]), "127.0.0.1");
  await new RateLimiterRedis({ storeClient: client, points: 5, duration: 60 }).consume("lock_card:7");
  const store = new RedisStore({ sendCommand: (...args) => client.call(...args) });
  await store.init({ windowMs: 60_000 });
  await store.increment("127.0.0.1:/cards/lock");
  client.disconnect();
}

void main();
