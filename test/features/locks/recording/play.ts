import type { Call, Words } from "../../../../src/core/contract/lock-feed";
import type { LockSettings } from "../../../../src/core/contract/locks";
import { verbatim } from "../../../../src/core/text";
import { LockReplay } from "../../../../src/features/locks/recording/replay";

export const createReplay = (masters = 1, settings: Partial<LockSettings> = {}): LockReplay =>
  new LockReplay(
    {
      settings: { masters: [], patterns: [], conventions: [], ...settings },
      masters: Array.from({ length: masters }, (_, index) => ({ id: `${index}`, isOwn: !index })),
      database: "0",
    },
    0,
  );

/** Passes on a call if the replay wants it, as a feed does. */
export function offer(replay: LockReplay, call: Call): void {
  const isWanted = ([name = "", ...rest]: Words) =>
    (name === "DEL" ? rest : [rest[0] ?? ""]).some((key) =>
      replay.wants(name, key, (word) => rest.some((one) => one.toUpperCase() === word)),
    );
  if ([call.words, ...(call.inner ?? [])].some(isWanted)) replay.take(call);
}

function toCaller(client: string): Call["caller"] {
  if (client === "-") return {};
  if (/^[\d.:]+$/.test(client)) return { address: client.includes(":") ? client : `10.0.0.1:${client}` };
  const [name, port = client.charCodeAt(0)] = client.split("~");
  return { address: client.includes(":") ? client : `10.0.0.1:${port}`, name };
}

/**
 * Plays lines of the form `TIME CLIENT[@MASTER][/DATABASE] COMMAND [> INNER]…`, `TIME found KEY [VALUE TTL]`,
 * `TIME evictions`, `TIME gap` and `TIME`. A client of digits has no name, and neither has one such as `10.0.0.2:1` on
 * another host. `a~2` is a further connection of `a`, and `-` has no address.
 * `$a` stands for a random token, and `%1` for a thread of Redisson.
 */
export function play(lines: readonly string[], replay = createReplay()): LockReplay {
  for (const line of lines) {
    const [[time, sender, ...words] = [], ...inner] = line
      .replace(/\$(\w+)/g, "5f3a9c0e71d2$1")
      .replace(/%(\d+)/g, "0b1c2d3e-0000-4000-8000-0123456789ab:$1")
      .split(" > ")
      .map((part) => part.split(" "));
    const [place, database = "0"] = sender?.split("/") ?? [];
    const [client, master = "0"] = place?.split("@") ?? [];
    const at = Number(time);
    if (client === undefined) replay.take({ kind: "progress", at });
    else if (client === "gap") replay.take({ kind: "gap", at, master, why: verbatim("The connection was lost.") });
    else if (client === "evictions") replay.take({ kind: "evictions", from: at - 1_000, at, master });
    else if (client === "found") {
      const [key = "", value, ttl] = words;
      const found = value === undefined ? undefined : { value, ttl: Number(ttl) };
      replay.take({ kind: "reading", from: at, at, master, database, key, found });
    } else {
      offer(replay, { kind: "call", at, master, database, caller: toCaller(client), words, inner });
    }
  }
  return replay;
}

/** The rules of the findings without their prefix, with `?` for a probable one. */
export const listRules = (replay: LockReplay): string[] =>
  replay
    .snapshot()
    .findings.map(({ rule, doubt }) => `${rule.slice("lock-".length)}${doubt ? "?" : ""}`)
    .sort();

/** Plays the lines of several workers in the order of their times. */
export const playByTime = (lines: readonly string[], masters = 1): LockReplay =>
  play(
    lines.toSorted((one, other) => Number.parseFloat(one) - Number.parseFloat(other)),
    createReplay(masters),
  );

/** The rules that these lines break, as `listRules` names them. */
export const judge = (lines: readonly string[], masters = 1): string => listRules(playByTime(lines, masters)).join(" ");
