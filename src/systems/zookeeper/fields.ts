import type { ConnectionSchema, Field, Values } from "../../core/contract/system";
import { text } from "../../core/text";
import { declareServers, serverList } from "../kit/connection/declare-servers";
import { type FieldProblem, textOf } from "../kit/fields";
import { lockPatterns } from "./locks/offer";

export const servers = serverList(
  "servers",
  2181,
  text("Servers"),
  text("One or more servers of the ensemble, as host:port. The first one that responds is used."),
);

const declared = declareServers("ZooKeeper", servers);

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
  fields: [...declared.fields, sasl, lockPatterns],
  check: (values) => declared.check(values) ?? checkLogin(values),
};

const checkLogin = ({ sasl, user }: Values): FieldProblem =>
  textOf(sasl) && !textOf(user)
    ? { field: "user", why: text("is missing: this SASL mechanism needs a user") }
    : undefined;
