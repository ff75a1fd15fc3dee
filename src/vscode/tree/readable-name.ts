import { segmentBytes } from "../../core/address";
import { clip, shown } from "../../core/bytes";
import type { Node } from "../../core/contract/system";
import { decodeName } from "../../core/names/stored-forms";
import { type Text, verbatim } from "../../core/text";

const MAX_LENGTH = 1_000;

/** What a row shows beside an encoded name, such as a percent-encoded URL. Empty for all other names. */
export function readableName({ label, address }: Pick<Node, "label" | "address">): readonly Text[] {
  // A label with escapes is not the bytes of its name.
  const name = label.includes("\\x")
    ? segmentBytes(address.path.at(-1) ?? "")
    : label.includes("%") && Buffer.from(label);
  const decoded = name ? decodeName(name) : undefined;
  return decoded ? [verbatim(shown(clip(decoded.text, MAX_LENGTH)))] : [];
}
