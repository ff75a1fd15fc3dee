// Masks with `[masked]` for each pseudonym, for tests of what is hidden.
import type { Decoded } from "../../../src/core/values/decoded";
import { mapScalars } from "../../../src/features/masking/hidden-values";
import type { Mask } from "../../../src/features/masking/mask";
import * as masking from "../../../src/features/masking/mask-value";

export const anonymize = (text: string): string => text.replace(/masked-[a-z]{14}(?:\(exp [^)]*\))?/g, "[masked]");

export const maskText = async (text: string, mask: Mask): Promise<string> =>
  anonymize(await masking.maskText(text, mask));

export const maskValue = async (value: Decoded, mask: Mask): Promise<Decoded> =>
  mapScalars(await masking.maskValue(value, mask), (part) => (typeof part === "string" ? anonymize(part) : part));
