import { formatHostPort, type HostPort, parseHostPort } from "../../kit/fields";
import { bytesIn, type Reply, unexpected } from "../client/replies";

/** Parsing more would block the event loop. CLUSTER NODES of 1,000 nodes has about 300 KB. */
const MAX_TEXT_BYTES = 1 << 20;

export function boundedText(reply: Reply): string {
  const bytes = bytesIn(reply);
  if (bytes.length > MAX_TEXT_BYTES) throw unexpected("at most 1 MiB");
  return bytes.toString();
}

export const parseBigint = (digits: string | undefined): bigint | undefined =>
  digits !== undefined && /^\d{1,20}$/.test(digits) ? BigInt(digits) : undefined;

/** For counts and sizes that stay far below 2^53. */
export const parseCount = (digits: string | undefined): number | undefined =>
  digits !== undefined && /^\d{1,20}$/.test(digits) ? Number(digits) : undefined;

/** Undefined for what cannot be dialed, such as port 0. Redis writes IPv6 addresses without brackets. */
export const parseNodeAddress = (host: string | undefined, port: string | undefined): HostPort | undefined =>
  host ? parseHostPort(formatHostPort({ host, port: parseCount(port) ?? 0 })) : undefined;
