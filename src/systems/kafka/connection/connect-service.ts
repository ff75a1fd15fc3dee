import { text } from "../../../core/text";
import { HttpService } from "./http-service";

export const CONNECT = new HttpService("connect.", 8083, {
  role: text("Kafka Connect"),
  url: { label: text("Kafka Connect"), help: text("The URL of a Kafka Connect worker, to show its connectors.") },
  user: { label: text("Connect user"), help: text("The username for Kafka Connect, if it requires one.") },
  password: {
    label: text("Connect password"),
    help: text("The password for Kafka Connect. Without a user, it is sent as a bearer token."),
  },
  passwordCommand: text("Connect password command"),
  missingUrl: text("is missing: a Kafka Connect user is set without a URL"),
});

/** The requests that read from Kafka Connect. */
export const CONNECT_REQUESTS = [
  "GET /connectors",
  "GET /connectors?expand=info",
  "GET /connectors?expand=status&expand=info",
  "GET /connectors/{name}/status",
  "GET /connectors/{name}/topics",
] as const;
export type ConnectRequest = (typeof CONNECT_REQUESTS)[number];

/** The requests that only edits send. */
export const CONNECT_EDITS = [
  "POST /connectors/{name}/restart?includeTasks=true&onlyFailed=true",
  "PUT /connectors/{name}/pause",
  "PUT /connectors/{name}/resume",
] as const;
export type ConnectEditRequest = (typeof CONNECT_EDITS)[number];
