import { type Address, formatAddress } from "../../../../core/address";
import type { DirectoryReading } from "./reading";

/**
 * Passes a command's request for sizes to the page of a directory, whether that is open or about to open. Measuring
 * makes the NameNode walk each subtree, so a page only lists until it is asked.
 */
export class SizeRequests {
  private readonly readings = new Map<string, DirectoryReading>();
  private readonly waiting = new Set<string>();

  request(directory: Address): void {
    const key = formatAddress(directory);
    const reading = this.readings.get(key);
    if (reading) reading.includeSizes();
    else this.waiting.add(key);
  }

  /** Whether sizes were requested for a page that opens now. */
  take(directory: Address): boolean {
    return this.waiting.delete(formatAddress(directory));
  }

  /** Returns a function that removes the reading. */
  add(directory: Address, reading: DirectoryReading): () => void {
    const key = formatAddress(directory);
    this.readings.set(key, reading);
    return () => this.readings.delete(key);
  }
}
