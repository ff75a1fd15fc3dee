// The calls of lock libraries, as `play` takes them.

export const set = (token: string, key = "lock", ttl = 1000) => `SET ${key} ${token} NX PX ${ttl}`;
export const refused = (token: string, key = "lock") => `EVALSHA x 1 ${key} ${token} > GET ${key}`;
export const release = (token: string, key = "lock") => `${refused(token, key)} > DEL ${key}`;
export const obtain = (token: string) => `EVALSHA x 1 app:k ${token} 1000 > GET app:k`;
export const enter = (thread: string, key = "k", ttl = 1000) =>
  `EVAL x 1 ${key} ${ttl} ${thread} > EXISTS ${key} > HINCRBY ${key} ${thread} 1 > PEXPIRE ${key} ${ttl}`;
export const knock = (thread: string, key: string) =>
  `EVAL x 1 ${key} 30000 ${thread} > EXISTS ${key} > HEXISTS ${key} ${thread} > PTTL ${key}`;
export const unlock = (thread: string) =>
  `EVAL x 2 k redisson_unlock_latch:{k}:1 0 1000 ${thread} > GET redisson_unlock_latch:{k}:1`;
export const leave = (thread: string) => `${unlock(thread)} > HEXISTS k ${thread} > HINCRBY k ${thread} -1`;
export const read = (thread: string) => `EVAL x 1 k 1000 ${thread} ${thread}:write > HGET k mode`;
export const poll = (until: number, ...lines: string[]) =>
  Array.from({ length: until / 100 }, (_, index) =>
    lines.map((line) => `${(index + 1) * 100} ${line.replace("#", `${index}`)}`),
  ).flat();
export const cross = (until: number, [one, other] = ["lock:x", "lock:y"], [a, b] = "ab", suffix = "") => [
  `0 ${a} ${set("$a", one, 30000)}`,
  `0 ${b} ${set("$b", other, 30000)}`,
  ...poll(until, `${a} ${set(`$c${suffix}`, other)}`, `${b} ${set(`$d${suffix}`, one)}`),
];
export const sleepOn = (thread: string, key: string) => [
  `9 a ${knock(thread, key)}`,
  `9 a SUBSCRIBE redisson_lock__channel:{${key}}`,
  `9 a ${knock(thread, key)}`,
];
