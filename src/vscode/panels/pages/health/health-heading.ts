import { count, type Text, text } from "../../../../core/text";
import type { ConnectionHealth } from "../../../../features/health/profile-subscription";
import type { HealthState } from "../../../../features/health/snapshot";
import type { Heading, Tone } from "../../../../webview/shared/heading";
import type { TableWriter } from "../../frame/table-writer";

/** The counts of connections, worst first. One that has not been read yet has no level. */
const COUNTS: readonly { readonly level?: HealthState; readonly tone?: Tone; format(amount: Text): Text }[] = [
  { level: "unavailable", tone: "error", format: (amount) => text("{0} unavailable", amount) },
  { level: "degraded", tone: "warning", format: (amount) => text("{0} degraded", amount) },
  { level: "unknown", tone: "info", format: (amount) => text("{0} unknown", amount) },
  { level: "available", format: (amount) => text("{0} available", amount) },
  { tone: "info", format: (amount) => text("{0} being checked", amount) },
];

export const healthHeading = (write: TableWriter, connections: readonly ConnectionHealth[] = []): Heading => ({
  name: write.say(text("Cluster Health")),
  icon: "heart",
  facts: COUNTS.flatMap(({ level, tone, format }) => {
    const { length } = connections.filter(({ health }) => health?.level === level);
    return length ? write.fact(format(count(length)), { tone }) : [];
  }),
});
