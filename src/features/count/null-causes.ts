import type { SearchedItem } from "../../core/contract/search";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Field } from "../search/fields";
import { isRespelled } from "../search/remarks";

/** Max items that are inspected, since each may have to be decoded as a whole. */
const MAX_SAMPLES = 200;

/** Looks at the first items that lack a counted field, which may have it in another form. */
export class NullCauses {
  private readonly hints = new Map<Field, Text>();
  private samples = 0;

  get isSampling(): boolean {
    return this.samples < MAX_SAMPLES;
  }

  async inspect(item: SearchedItem, field: Field): Promise<void> {
    this.samples++;
    const { name, inValue } = field;
    if (!name || !inValue || !item.value?.length || this.hints.has(field)) return;
    const value = await item.decoded("value");
    const other = findRespelled(value, inValue.path);
    if (other !== undefined) this.hints.set(field, text("Some items lack “{0}”, but have “{1}”.", name, other));
    else if (typeof value === "string")
      this.hints.set(field, text("Some items are plain text, so “{0}” is null for them.", name));
  }

  list(): readonly Text[] {
    return [...this.hints.values()];
  }
}

function findRespelled(value: Decoded | undefined, [name, ...rest]: readonly string[]): string | undefined {
  if (!(value instanceof Map) || name === undefined) return undefined;
  if (value.has(name)) return findRespelled(value.get(name), rest);
  return [...value.keys()].find((key) => typeof key === "string" && isRespelled(key, name));
}
