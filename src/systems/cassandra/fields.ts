import type { ConnectionSchema } from "../../core/contract/system";
import { LOCK_CONVENTIONS, lockSettingsProblem } from "../../core/lock-settings";
import { text } from "../../core/text";
import { declareServers, serverList } from "../kit/connection/declare-servers";

export const servers = serverList(
  "servers",
  9042,
  text("Servers"),
  text("One or more cluster nodes, as host:port. One at a time is used as the coordinator."),
);

const declared = declareServers("Cassandra", servers);

export const serversOf = declared.servers;

export const connectionSchema: ConnectionSchema = {
  ...declared,
  fields: [
    ...declared.fields,
    {
      name: LOCK_CONVENTIONS,
      type: "map",
      label: text("Lock tables"),
      help: text("The holder and fencing token columns of each lock table: “hash holder:owner fencing:version”."),
      placeholder: "shop.leases/*",
      advanced: true,
    },
  ],
  check: (values) => declared.check(values) ?? lockSettingsProblem(values),
};
