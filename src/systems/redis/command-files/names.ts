/** The commands of a file that are sent as they are, but for a temporary key. */
export const FILE_WRITES: readonly string[] = Object.values({
  strings: ["APPEND", "DECR", "DECRBY", "INCR", "INCRBY", "INCRBYFLOAT", "PFADD", "SET", "SETBIT", "SETRANGE"],
  hashes: ["HEXPIRE", "HINCRBY", "HINCRBYFLOAT", "HMSET", "HPEXPIRE", "HSET", "HSETNX"],
  lists: ["LPUSH", "LPUSHX", "LTRIM", "RPUSH", "RPUSHX"],
  others: ["GEOADD", "JSON.SET", "SADD", "XADD", "XGROUP", "ZADD", "ZINCRBY"],
}).flat();
