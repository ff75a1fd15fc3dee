/**
 * The order in which a program stores the 16 bytes of a UUID. "standard": as it is written. "csharp": the first three
 * groups are reversed, as by `Guid.ToByteArray`. "java": each half is reversed, as by MongoDB's legacy Java driver.
 */
export type UuidOrder = "standard" | "csharp" | "java";

export const UUID_ORDERS: readonly UuidOrder[] = ["standard", "csharp", "java"];

const UUID = /^(?:urn:uuid:|\{(?=.*\}$))?([\da-f]{8}(-?)(?:[\da-f]{4}\2){3}[\da-f]{12})\}?$/i;

/** Converts between the standard order and another one. Each conversion is its own inverse. */
export function reorderUuid(bytes: Uint8Array, order: UuidOrder): Uint8Array {
  const copy = Uint8Array.from(bytes);
  const bounds = order === "csharp" ? [0, 4, 6, 8] : order === "java" ? [0, 8, 16] : [];
  for (let at = 1; at < bounds.length; at++) copy.subarray(bounds[at - 1], bounds[at]).reverse();
  return copy;
}

/** The bytes of a UUID in the standard order. It may have capitals, no dashes, braces or the prefix `urn:uuid:`. */
export function parseUuid(text: string): Uint8Array | undefined {
  const digits = text.endsWith("}") && !text.startsWith("{") ? undefined : UUID.exec(text)?.[1];
  return digits === undefined ? undefined : Uint8Array.from(Buffer.from(digits.replaceAll("-", ""), "hex"));
}

/** Writes 16 stored bytes as `01234567-89ab-cdef-0123-456789abcdef`. */
export function formatUuid(bytes: Uint8Array, order: UuidOrder = "standard"): string {
  const { buffer, byteOffset, length } = order === "standard" ? bytes : reorderUuid(bytes, order);
  return Buffer.from(buffer, byteOffset, length)
    .toString("hex")
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** The bytes that a UUID may be stored as, one entry for each of `UUID_ORDERS`. Empty if the text is no UUID. */
export function listUuidEncodings(text: string): Uint8Array[] {
  const bytes = parseUuid(text);
  return bytes ? UUID_ORDERS.map((order) => reorderUuid(bytes, order)) : [];
}
