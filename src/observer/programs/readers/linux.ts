// Reads /proc. The socket table names no process, so the owner of a new socket is sought among the open files.
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { uptime } from "node:os";
import type { Endpoint } from "../../../core/contract/programs";
import { inSlices } from "../../../core/deadline";
import {
  findOpener,
  listAncestors,
  type OwnedSocket,
  type ProcessInfo,
  type ProcessReader,
  type SocketTest,
} from "./reader";

/** ESTABLISHED, and CLOSE_WAIT, in which a paused program keeps a connection that the server has closed. */
const OPEN_STATES = ["01", "08"];
/** The unit of a process's start time. It is 10 ms on all supported architectures. */
const TICK_MS = 10;

export class LinuxReader implements ProcessReader {
  /** The owner of each socket of the last look, by its inode. It is undefined if none could be found. */
  private owners = new Map<string, number | undefined>();

  async listSockets(isWanted: SocketTest, signal: AbortSignal): Promise<readonly OwnedSocket[]> {
    // Java connects to an IPv4 address with an IPv6 socket. That table is missing if IPv6 is turned off.
    const tables = await Promise.all([
      readFile("/proc/net/tcp", { encoding: "latin1", signal }),
      readFile("/proc/net/tcp6", { encoding: "latin1", signal }).catch(() => ""),
    ]);
    const sockets = await inSlices(selectSockets(tables.join("\n"), isWanted), signal);
    const unknown = new Set([...sockets.keys()].filter((inode) => !this.owners.has(inode)));
    const found = await inSlices(findOwners(unknown), signal);
    this.owners = new Map([...sockets.keys()].map((inode) => [inode, found.get(inode) ?? this.owners.get(inode)]));
    return [...sockets].flatMap(([inode, local]) => {
      const pid = this.owners.get(inode);
      return pid === undefined ? [] : { pid, local };
    });
  }

  async describe(pids: readonly number[], signal: AbortSignal): Promise<readonly ProcessInfo[]> {
    const bootedAt = Date.now() - uptime() * 1_000;
    const described = pids.map(async (pid): Promise<ProcessInfo | undefined> => {
      // Unlike the other files, this one can block while the process has its memory locked.
      const words = await readFile(`/proc/${pid}/cmdline`, { encoding: "utf8", signal }).catch(() => undefined);
      const [status, executable] = [readStatus(pid), attempt(() => readlinkSync(`/proc/${pid}/exe`))];
      if (words === undefined || !status || !executable) return undefined;
      const ancestors = listAncestors(pid, (one) => readStatus(one)?.parent);
      const directory = attempt(() => readlinkSync(`/proc/${pid}/cwd`));
      const startedAt = bootedAt + status.ticks * TICK_MS;
      return { pid, executable, words: words.split("\0"), directory, startedAt, ancestors };
    });
    return (await Promise.all(described)).flatMap((process) => process ?? []);
  }
}

/** Returns undefined for a process that has ended meanwhile, or is another user's. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function readStatus(pid: number): { readonly parent: number; readonly ticks: number } | undefined {
  const line = attempt(() => readFileSync(`/proc/${pid}/stat`, "latin1"));
  // The name in parentheses may contain anything. The third field follows it.
  const fields = line?.slice(line.lastIndexOf(")") + 2).split(" ");
  return fields && { parent: Number(fields[4 - 3]), ticks: Number(fields[22 - 3]) };
}

/** Returns the local ends of this user's wanted sockets, by their inodes. */
function* selectSockets(table: string, isWanted: SocketTest): Generator<void, ReadonlyMap<string, Endpoint>> {
  const sockets = new Map<string, Endpoint>();
  const user = `${process.geteuid?.()}`;
  for (const line of table.split("\n")) {
    const [, local = "", remote = "", state = "", , , , owner, , inode = ""] = line.trim().split(/\s+/);
    if (OPEN_STATES.includes(state) && owner === user && isWanted(parseAddress(remote), parseAddress(local)))
      sockets.set(inode, parseAddress(local));
    yield;
  }
  return sockets;
}

const MAPPED_IPV4 = Buffer.from("00000000000000000000ffff", "hex");

/** Parses `0100007F:18EB`. An address consists of 32-bit words in the byte order of the machine, which is little-endian. */
function parseAddress(address: string): Endpoint {
  const [digits = "", port = ""] = address.split(":");
  const bytes = Buffer.from(digits, "hex").swap32();
  const isIpv4 = bytes.length === 4 || bytes.subarray(0, MAPPED_IPV4.length).equals(MAPPED_IPV4);
  return { host: isIpv4 ? bytes.subarray(-4).join(".") : formatIpv6(bytes), port: Number.parseInt(port, 16) };
}

/** A URL has an address in its shortest form, as servers and Node write it. */
const formatIpv6 = (bytes: Buffer): string =>
  new URL(`http://[${bytes.toString("hex").match(/.{4}/g)?.join(":")}]`).hostname.slice(1, -1);

/**
 * Seeks the owners of sockets in this process, and then in the others from the highest ID down, since a new socket
 * usually belongs to a new process. These reads never wait, and cost several times as much in the thread pool.
 */
function* findOwners(inodes: ReadonlySet<string>): Generator<void, ReadonlyMap<string, number | undefined>> {
  const owners = new Map<string, number | undefined>();
  if (!inodes.size) return owners;
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  const table = new ProcessTable(pids);
  for (const pid of [process.pid, ...pids.toSorted((one, other) => other - one)]) {
    const found = [...(yield* table.listInodes(pid))].filter((inode) => inodes.has(inode) && !owners.has(inode));
    const relatives = found.length && pid !== process.pid ? yield* table.listRelatives(pid) : [];
    for (const inode of found) {
      const holders = [pid];
      for (const other of relatives) if ((yield* table.listInodes(other)).has(inode)) holders.push(other);
      owners.set(inode, findOpener(holders, table.getParent));
    }
    if (owners.size === inodes.size) break;
  }
  return owners;
}

/** What one search has read of the processes, so that it reads nothing twice. */
class ProcessTable {
  private readonly inodes = new Map<number, ReadonlySet<string>>();
  private readonly parents = new Map<number, number | undefined>();

  constructor(private readonly pids: readonly number[]) {}

  readonly getParent = (pid: number): number | undefined => {
    if (!this.parents.has(pid)) this.parents.set(pid, readStatus(pid)?.parent);
    return this.parents.get(pid);
  };

  /**
   * The processes with which one may share an inherited socket: its ancestors and its siblings. Siblings with a higher ID
   * are left out, since the search has already passed them.
   */
  *listRelatives(pid: number): Generator<void, readonly number[]> {
    const relatives = [...listAncestors(pid, this.getParent)];
    for (const other of this.pids) {
      if (other < pid && this.getParent(other) === this.getParent(pid)) relatives.push(other);
      yield;
    }
    return relatives;
  }

  /** The inodes of a process's sockets. */
  *listInodes(pid: number): Generator<void, ReadonlySet<string>> {
    const known = this.inodes.get(pid);
    if (known) return known;
    const inodes = new Set<string>();
    for (const file of attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
      const target = attempt(() => readlinkSync(`/proc/${pid}/fd/${file}`));
      if (target?.startsWith("socket:[")) inodes.add(target.slice("socket:[".length, -1));
      yield;
    }
    this.inodes.set(pid, inodes);
    return inodes;
  }
}
