import { pause } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { advise, type Text, text } from "../../../core/text";
import { type DialledServer, serverWords } from "../../kit/network-failure";
import type { Client } from "./client";
import type { Dump } from "./dump";
import { dumpMode } from "./dump-coverage";
import type { Stats } from "./stats";

/** milliseconds between two attempts while the server makes another list */
const BUSY_PAUSE = 250;

/** Of the first line, after the `OK` that 1.6.43 and later begin with. */
const BEGINNINGS = /^(?:key=|END$|VERSION |NOTSTARTED|$)/;
/** Another list is being made, or the hash table is being expanded. */
const BUSY = /^(?:BUSY|ERROR locked)/;

/**
 * Begins to list all items. The server makes one list at a time, also when it looks for expired items by itself.
 * @param busyTimeout milliseconds to wait for the end of another list
 */
export async function beginDump(client: Client, stats: Stats, busyTimeout: number, signal: AbortSignal): Promise<Dump> {
  for (const end = performance.now() + busyTimeout; ;) {
    const dump = await client.dump(dumpMode(stats), signal);
    const line = await peekLine(dump, signal).catch((error: unknown) => {
      dump.close();
      throw error;
    });
    if (BEGINNINGS.test(line)) return dump;
    dump.close();
    if (!BUSY.test(line) || performance.now() > end) throw explainRefusal(line, client.dialled);
    await pause(BUSY_PAUSE, signal);
  }
}

async function peekLine(dump: Dump, signal: AbortSignal): Promise<string> {
  for (let lines = await dump.next(signal); lines; lines = await dump.next(signal)) {
    const content = lines.toString("latin1").replace(/^OK\r\n/, "");
    if (!content) continue;
    dump.putBack(lines);
    return content.slice(0, content.indexOf("\n")).trimEnd();
  }
  return "";
}

function explainRefusal(line: string, { server }: DialledServer): Failure {
  const why = serverWords(line);
  const byName = advise(text("“Go to Key…” opens a key by its name."), {
    outside: "A key can still be read by its full address.",
  });
  const refuse = (what: Text, fix: Text = byName) => new Failure({ code: "unsupported", what, why, fix });
  if (BUSY.test(line))
    return new Failure({
      code: "unavailable",
      what: text("{0} is busy with another listing.", server),
      why,
      fix: text("Try again later."),
    });
  if (line.includes("not allowed")) return refuse(text("{0} was started with key listing disabled (-X).", server));
  if (line.includes("disabled"))
    return refuse(
      text("{0} cannot list keys because its LRU crawler is off.", server),
      advise(text("Start it with “-o modern”, the default since version 1.5. “Go to Key…” opens a key by its name."), {
        outside:
          "Start it with “-o modern”, the default since version 1.5. A key can still be read by its full address.",
      }),
    );
  if (line === "ERROR") return refuse(text("{0} cannot list keys (requires Memcached 1.4.31 or later).", server));
  return new Failure({ code: "protocol", what: text("{0} sent an unexpected response.", server), why });
}
