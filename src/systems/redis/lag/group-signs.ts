import { isFailure } from "../../../core/failure";
import type { Opened } from "../client/connect";
import { infoIn } from "../client/replies";
import { askNodes } from "../keys/databases";

/** Before Redis 7, INFO counts all subcommands together. */
const CREATE = ["cmdstat_xgroup|create", "cmdstat_xgroup"];
/** The commands that can put a stream and its groups under a new name. */
const MOVE = ["rename", "renamenx", "move", "copy", "swapdb", "restore"].map((name) => `cmdstat_${name}`);
/** The fields that change when a server loads its data, which no command counts. */
const LOAD = ["run_id", "master_replid", "master_link_status", "rdb_last_load_keys_loaded"];

/** Counters of the server that tell, without looking at a key, whether a further stream may have a group. */
export interface GroupSigns {
  /** Changes when a group is created, or data is loaded. */
  readonly likely: string;
  /** Also changes with commands that some programs send all the time, and after CONFIG RESETSTAT. */
  readonly possible: string;
}

export class GroupSignReader {
  /** True: INFO is not sent again, since the server logs each attempt. */
  private isRefused = false;

  constructor(private readonly opened: Opened) {}

  /** Undefined unless every primary reports its commands. */
  async read(signal: AbortSignal): Promise<GroupSigns | undefined> {
    if (this.isRefused) return undefined;
    const { deployment, home } = this.opened;
    const told = await askNodes(deployment, home, ["INFO", "all"], signal);
    this.isRefused = isFailure(told);
    if (isFailure(told) || told.missing) return undefined;
    const infos = told.replies.map(infoIn);
    // Opening the session has sent INFO, so a server that counts commands has this line.
    if (!infos.every((info) => info.has("cmdstat_info"))) return undefined;
    const collect = (names: readonly string[]) => infos.flatMap((info) => names.map((name) => info.get(name)));
    return {
      likely: [...collect(LOAD), ...collect(CREATE).map(countSuccesses)].join(),
      possible: collect([...CREATE, ...MOVE]).join(),
    };
  }
}

/** Many consumers try to create their group before each read, which fails with BUSYGROUP. */
function countSuccesses(statistics = ""): bigint {
  const find = (pattern: RegExp) => BigInt(pattern.exec(statistics)?.[1] ?? 0);
  return find(/^calls=(\d+)/) - find(/failed_calls=(\d+)/);
}
