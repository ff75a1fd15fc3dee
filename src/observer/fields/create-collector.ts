import type { SearchQuery } from "../../core/contract/search";
import { FieldCollector } from "../../features/fields/collector";
import { withoutPseudonyms } from "../../features/masking/hidden-values";
import { MASKED, type Mask, WITHHELD } from "../../features/masking/mask";

/** A masked token is followed by its expiry. */
const isHidden = (value: string): boolean =>
  value === WITHHELD || withoutPseudonyms(value).replace(/\(exp [\w:.-]+\)$/, "") === MASKED;

/** A collector for `collectPlace`. Under a mask, it counts a hidden value as the type "masked", and nothing else of it. */
export const createCollector = (conditions: SearchQuery, mask?: Mask): FieldCollector =>
  new FieldCollector(conditions, { isHidden: mask && isHidden });
