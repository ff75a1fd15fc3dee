import type { ConnectionSchema } from "../../core/contract/system";
import { text } from "../../core/text";
import { declareServers } from "../kit/connection/declare-servers";
import { urlField, withTls } from "./client/location";

const declared = declareServers("MongoDB", urlField);

export const connectionSchema: ConnectionSchema = {
  ...declared,
  fields: [
    ...declared.fields,
    {
      name: "authSource",
      type: "text",
      label: text("Authentication database"),
      help: text("The database in which the user was created, if it is not “admin”."),
      placeholder: "admin",
      advanced: true,
    },
  ],
  check: (values) => declared.check(withTls(values)),
  servers: (values) => declared.servers(withTls(values)),
};
