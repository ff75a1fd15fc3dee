import { isRelativeTime, parseMoment } from "../../../core/input/moment";
import type { Position, Query } from "../../../webview/panel/protocol/search";

/**
 * Replaces the bounds of a search that are relative, such as `10m`, with their instants. The rows, the chart and a later
 * export each read the range, and must get the same one.
 */
export function pinTimes<T extends Pick<Query, "from" | "to" | "timeZone">>(query: T, now = Date.now()): T {
  const pin = (position: Position): Position => {
    const time = "at" in position && isRelativeTime(position.at) && parseMoment(position.at, query.timeZone, now);
    return typeof time === "number" ? { time } : position;
  };
  const { from, to } = query;
  return { ...query, ...(from && { from: pin(from) }), ...(to && { to: pin(to) }) };
}
