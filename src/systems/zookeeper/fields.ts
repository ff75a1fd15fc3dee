import type { ConnectionSchema, Field, Values } from "../../core/contract/system";
import { text } from "../../core/text";
import { declareServers, serverList } from "../kit/connection/declare-servers";
import { type FieldProblem, fieldText } from "../kit/fields";
import { lockPatterns } from "./locks/offer";
import { nameProblem } from "./tree/target";

const servers = serverList(
  "servers",
  2181,
  text("Servers"),
  text("One or more servers of the ensemble, as host:port. The first one that responds is used."),
);

const declared = declareServers("ZooKeeper", servers);

export const declaredServers = declared.servers;

/** The servers as the profile lists them, before `hostMap` is applied. */
export const listedServers = servers.of;

const chroot: Field = {
  name: "chroot",
  type: "text",
  label: text("Root znode"),
  help: text("The znode to show as the root, as in the connection string host:2181/kafka."),
  placeholder: "/kafka",
  advanced: true,
};

/** The prefix of all paths, such as `/kafka`; empty if there is none. */
export const readChroot = (values: Values): string => (fieldText(values.chroot) ?? "").replace(/\/$/, "");

const sasl: Field = {
  name: "sasl",
  type: "text",
  label: text("Login"),
  help: text(
    "The authentication mechanism. If not set, the user is only an identity for ACLs, as with “addauth digest”.",
  ),
  options: ["digest-md5"],
  advanced: true,
};

export const connectionSchema: ConnectionSchema = {
  ...declared,
  fields: [...declared.fields, chroot, sasl, lockPatterns],
  endpoint: (values) => declared.endpoint(values) + readChroot(values),
  secretEndpoint: (_field, values) => declared.endpoint(values),
  check: (values) => declared.check(values) ?? checkChroot(values) ?? checkLogin(values),
};

const checkLogin = ({ sasl, user }: Values): FieldProblem =>
  fieldText(sasl) && !fieldText(user)
    ? { field: "user", why: text("is missing: this SASL mechanism needs a user") }
    : undefined;

function checkChroot(values: Values): FieldProblem {
  const [beforeSlash, ...names] = readChroot(values).split("/");
  if (!beforeSlash && !names.some(nameProblem)) return undefined;
  return { field: "chroot", why: text("must look like {0}", "/kafka") };
}
