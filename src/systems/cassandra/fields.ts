import type { ConnectionSchema, Values } from "../../core/contract/system";
import { LOCK_CONVENTIONS, lockSettingsProblem } from "../../core/input/lock-settings";
import { text } from "../../core/text";
import { BALANCE_FIELDS, checkBalance, readWeights } from "../kit/connection/balance-fields";
import { declareServers, serverList } from "../kit/connection/declare-servers";
import { type FieldProblem, formatHostPort } from "../kit/fields";

export const servers = serverList(
  "servers",
  9042,
  text("Servers"),
  text("One or more cluster nodes, as host:port. One at a time is used as the coordinator."),
);

const declared = declareServers("Cassandra", servers);

export const declaredServers = declared.servers;

/** The servers as the profile names them, before `hostMap`, in the order of `declaredServers`. */
export const serverNames = (values: Values): readonly string[] => servers.of(values).map(formatHostPort);

/**
 * Checks `weights` against `servers`. Only listed servers are coordinators, so a weight for any other node would
 * silently do nothing.
 */
function checkWeights(values: Values): FieldProblem {
  const [names, weights] = [serverNames(values), readWeights(values)];
  const unlisted = [...weights.keys()].find((name) => !names.includes(name));
  if (unlisted) return { field: "weights", why: text("names {0}, which is not in “servers”", unlisted) };
  if (names.some((name) => weights.get(name) !== 0)) return undefined;
  return { field: "weights", why: text("must give at least one server a weight above 0") };
}

export const connectionSchema: ConnectionSchema = {
  ...declared,
  fields: [
    ...declared.fields,
    ...BALANCE_FIELDS,
    {
      name: LOCK_CONVENTIONS,
      type: "map",
      label: text("Lock tables"),
      help: text("The holder and fencing token columns of each lock table: “hash holder:owner fencing:version”."),
      placeholder: "shop.leases/*",
      advanced: true,
    },
  ],
  check: (values) =>
    declared.check(values) ?? checkBalance(values) ?? checkWeights(values) ?? lockSettingsProblem(values),
};
