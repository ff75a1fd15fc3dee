import { Decimal, type Decoded, NumberLiteral, Tagged } from "../../core/values/decoded";
import type { GroupHandle } from "./group-table";

/** Memory for the groups of one count, after which only groups with a higher count are kept. */
const TIER_BYTES = 8 * 1024 * 1024;
/** Estimated memory of an object, or of an entry of a map. */
const OBJECT_BYTES = 64;

/**
 * The values of groups whose key is a digest. Keeping all would take too much memory, so the count that a group needs
 * rises as the memory fills: the groups at the top of a result have their values.
 */
export class KeptValues {
  bytes = 0;
  private minCount = 1;
  private tierEnd = TIER_BYTES;
  private readonly values = new Map<GroupHandle, readonly Decoded[]>();

  get(handle: GroupHandle): readonly Decoded[] | undefined {
    return this.values.get(handle);
  }

  offer(handle: GroupHandle, count: number, values: readonly Decoded[]): void {
    if (count < this.minCount || this.values.has(handle)) return;
    const copies = new Map<object, Decoded>();
    this.values.set(
      handle,
      values.map((value) => this.copy(value, copies)),
    );
    this.bytes += 2 * OBJECT_BYTES;
    if (this.bytes < this.tierEnd) return;
    this.minCount = Math.ceil(this.minCount * 1.5);
    this.tierEnd = this.bytes + TIER_BYTES;
  }

  /**
   * Copies a value, because its bytes and strings may be views of a whole batch.
   * @param copies the collections that were copied: values can share parts and contain themselves
   */
  private copy(value: Decoded, copies: Map<object, Decoded>): Decoded {
    this.bytes +=
      typeof value === "string" || value instanceof Uint8Array ? OBJECT_BYTES / 2 + value.length : OBJECT_BYTES;
    if (typeof value === "string") return structuredClone(value);
    if (typeof value !== "object" || value === null) return value;
    if (value instanceof Uint8Array) return new Uint8Array(value);
    if (value instanceof NumberLiteral) return new NumberLiteral(structuredClone(value.digits));
    if (value instanceof Decimal) return new Decimal(structuredClone(value.digits));
    if (value instanceof Tagged) return new Tagged(value.tag, this.copy(value.value, copies));
    const known = copies.get(value);
    if (known) return known;
    const copy = value instanceof Map ? new Map<Decoded, Decoded>() : ([] as Decoded[]);
    copies.set(value, copy);
    for (const [name, inner] of value.entries()) {
      if (copy instanceof Map) copy.set(this.copy(name, copies), this.copy(inner, copies));
      else copy.push(this.copy(inner, copies));
    }
    return copy;
  }
}
