import { withDeadline } from "../../../core/deadline";
import { isFailure, orFailure } from "../../../core/failure";
import { verbatim } from "../../../core/text";

const TIMEOUT_MS = 2_000;

/** Reads a list that may be long, and that a view can do without. Undefined if that fails or is slow. */
export async function readBriefly<T>(
  signal: AbortSignal,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const result = await withDeadline(verbatim("RabbitMQ"), TIMEOUT_MS, signal, read).catch(orFailure(signal));
  return isFailure(result) ? undefined : result;
}
