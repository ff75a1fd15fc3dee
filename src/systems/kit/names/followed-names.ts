import type { LevelSignal } from "../../../core/contract/system";
import { SharedTask } from "../recent-cache";
import type { Keyspace, WriteStamp } from "./keyspace";
import type { KnownNames } from "./name-tree";
import type { NameView } from "./name-view";

/** A database up to this size is scanned after every write. */
const MAX_EAGER_KEYS = 50_000;
/** A larger database than this is only scanned on request. */
export const MAX_RESCAN_KEYS = 200_000;
/** The same limit for a server without counters, which is scanned although nothing may have changed. */
const MAX_UNSTAMPED_KEYS = 5_000;
/** The average rates for a database that is not scanned eagerly: if its size has changed, and if only counters have. */
const KEYS_PER_SECOND = { resized: 10_000, sameSize: 1_000 };
/** Milliseconds of scanning for one probe. A slower scan continues after the next one. */
const MAX_ROUND_MS = 1_000;
/** The pause after two such slow scans in a row, as a multiple of their duration. */
const SLOW_PAUSE_FACTOR = 10;
const MAX_SLOW_PAUSE_MS = 60_000;
/** How often a scan with gaps is repeated although nothing was written. */
const MAX_RETRIES = 2;

/** The scan of a database that listings and searches share. */
export interface SharedScan {
  peek(): Keyspace | undefined;
  /** Begins the shared scan. */
  begin(): Keyspace;
  /** Creates a scan that is not shared. */
  repeat(): Keyspace;
  /** Shares a finished scan, unless that would disturb another one. */
  offer(keyspace: Keyspace): void;
}

let lastVersion = 0;

/**
 * The names of a database that a tree follows. It keeps the last scan until the next one has ended, because the first
 * part of a scan would make rows disappear.
 */
export class FollowedNames {
  private shown: Keyspace | undefined;
  private view: NameView | undefined;
  private rescan: Keyspace | undefined;
  private stamp: WriteStamp | undefined;
  private probedAt = performance.now();
  /** changes when the levels must be listed although the stamp may be the same */
  private version = ++lastVersion;
  private isDue = false;
  private retries = 0;
  /** duration of the scan before the shown one */
  private earlierScanMs = 0;
  /** a scan after which the database has outgrown the limits */
  private outgrown: Keyspace | undefined;
  /** a scan whose counts are known to be wrong, and that will not be repeated */
  private miscounted: Keyspace | undefined;
  private readonly updates = new SharedTask<Keyspace>();

  constructor(private readonly shared: SharedScan) {}

  /** Decides whether the next listing scans. @param stamp undefined if the server has no counters for this user */
  probe(stamp: WriteStamp | undefined): LevelSignal {
    if (stamp?.writes !== this.stamp?.writes) this.retries = 0;
    this.stamp = stamp;
    this.probedAt = performance.now();
    const shown = this.adoptShared();
    const isTooLarge = shown !== undefined && this.isTooLarge(shown);
    if (isTooLarge) this.close();
    if (isTooLarge && stamp?.keys !== shown.stamp?.keys) this.miscounted = shown;
    this.isDue = shown !== undefined && !isTooLarge && this.needsScan(shown);
    if (this.isDue || this.view !== shown?.view()) this.version = ++lastVersion;
    this.view = shown?.view();
    if (stamp) return { revision: `${this.version} ${stamp.writes}` };
    return isTooLarge ? "never" : "list";
  }

  /** After `probe`: the revision of a level with only namespaces, which further writes change only through a scan. */
  get namesRevision(): string {
    return [this.version, this.isDue, this.shown && this.isCurrent(this.shown), this.miscounted === this.shown].join();
  }

  /** The names for one level. Only the first call after a probe scans. */
  async names(signal: AbortSignal): Promise<KnownNames> {
    const shown = await this.updates.run(signal, () => this.update(signal));
    const known = { view: shown.view(), gaps: shown.gaps };
    if (this.isCurrent(shown)) return known;
    return { ...known, listedAt: shown.listedAt, isEstimate: this.miscounted === shown };
  }

  /** Whether the counts of this scan are shown as estimates. */
  isEstimate(keyspace: Keyspace): boolean {
    return this.miscounted === keyspace;
  }

  close(): void {
    this.rescan?.close();
    this.rescan = undefined;
  }

  private async update(signal: AbortSignal): Promise<Keyspace> {
    const shown = this.adoptShared();
    if (!shown) return this.show(await scanForRound(this.shared.begin(), signal));
    if (!this.isDue) return shown;
    this.isDue = false;
    const rescan = this.rescan ?? this.shared.repeat();
    this.rescan = rescan;
    await scanForRound(rescan, signal).catch((error: unknown) => {
      this.close();
      throw error;
    });
    if (isScanning(rescan)) return shown;
    this.close();
    if (!rescan.isFinished) {
      this.outgrown = shown;
      return shown;
    }
    this.retries++;
    this.shared.offer(rescan);
    return this.show(rescan);
  }

  private show(keyspace: Keyspace): Keyspace {
    this.earlierScanMs = this.shown?.spent ?? 0;
    this.shown = keyspace;
    this.view = keyspace.view();
    this.outgrown = undefined;
    this.miscounted = undefined;
    return keyspace;
  }

  /** Takes over what a listing or a search has scanned since, if that is better. */
  private adoptShared(): Keyspace | undefined {
    const shared = this.shared.peek();
    if (!shared || (this.shown && !isBetter(shared, this.shown))) return this.shown;
    this.close();
    this.isDue = false;
    this.version = ++lastVersion;
    return this.show(shared);
  }

  private isCurrent({ stamp, begun }: Keyspace): boolean {
    return begun >= this.probedAt || (stamp !== undefined && stamp.writes === this.stamp?.writes);
  }

  private isTooLarge(shown: Keyspace): boolean {
    if (!this.stamp) return this.outgrown === shown || shown.size >= Math.min(MAX_UNSTAMPED_KEYS, shown.pausesAt);
    const { keys } = this.stamp;
    return keys >= Math.min(MAX_RESCAN_KEYS, shown.pausesAt) || (this.outgrown === shown && keys > shown.size);
  }

  private needsScan(shown: Keyspace): boolean {
    if (this.rescan) return true;
    // A scan that nobody continues, such as that of a stopped search, would stay partial.
    if (isScanning(shown)) return !shown.isRunning;
    if (this.isCurrent(shown) && (!shown.gaps.length || this.retries > MAX_RETRIES)) return false;
    // An edit discards the shared scan, and its result must not wait.
    if (!this.shared.peek()) return true;
    const keys = this.stamp?.keys ?? shown.size;
    const rate = keys === shown.stamp?.keys ? KEYS_PER_SECOND.sameSize : KEYS_PER_SECOND.resized;
    const sizePause = keys > MAX_EAGER_KEYS ? (keys / rate) * 1_000 : 0;
    const expectedMs = Math.min(shown.spent, this.earlierScanMs) * Math.min(1, (keys + 1) / (shown.size + 1));
    const slowPause = expectedMs > MAX_ROUND_MS ? Math.min(expectedMs * SLOW_PAUSE_FACTOR, MAX_SLOW_PAUSE_MS) : 0;
    return shown.age >= Math.max(sizePause, slowPause);
  }
}

const isScanning = ({ progress }: Keyspace): boolean => progress.state === "scanning";

function isBetter(other: Keyspace, shown: Keyspace): boolean {
  if (other.begun <= shown.begun) return false;
  if (other.isFinished || isScanning(shown)) return true;
  return !isScanning(other) && !(shown.isFinished && shown.stamp && shown.stamp.writes === other.stamp?.writes);
}

async function scanForRound(keyspace: Keyspace, signal: AbortSignal): Promise<Keyspace> {
  const end = performance.now() + MAX_ROUND_MS;
  while (isScanning(keyspace) && performance.now() < end) await keyspace.advance(end - performance.now(), signal);
  return keyspace;
}
