import type { Server } from "../../core/contract/server";
import type { ConnectionSchema, Values } from "../../core/contract/system";
import { text } from "../../core/text";
import { mapDestination } from "../kit/connection/host-map";
import { completeHostPort, fieldText, type HostPort, parseHostPort } from "../kit/fields";
import { oneWebServer } from "../kit/web-address";

export const management = oneWebServer(
  "url",
  "RabbitMQ",
  15672,
  text("The URL of the management API, the same as for the management UI."),
);

const { declaration } = management;

const USER = text(
  "The username to log in with. Without a username and password, “guest” is used, which can only connect from localhost.",
);

export const connectionSchema: ConnectionSchema = {
  ...declaration,
  fields: [
    ...declaration.fields.map((field) => (field.name === "user" ? { ...field, help: USER } : field)),
    {
      name: "amqp",
      type: "text",
      label: text("AMQP"),
      help: text("The AMQP address, as host:port. Only needed to move messages, if a tunnel changes the address."),
      placeholder: "localhost:5672",
      complete: (typed) => completeHostPort(typed, 5672) ?? typed,
      advanced: true,
    },
  ],
  check(values) {
    const isWrong = fieldText(values.amqp) !== undefined && !amqpIn(values);
    return (
      declaration.check(values) ??
      (isWrong ? { field: "amqp", why: text("must look like {0}", "localhost:5672") } : undefined)
    );
  },
  servers(values) {
    const amqp = amqpIn(values);
    return [...declaration.servers(values), ...(amqp ? [amqpServer(amqp, values)] : [])];
  },
};

/** The address in the field `amqp`. That server receives the connection's login, too. */
export const amqpIn = (values: Values): HostPort | undefined => parseHostPort(fieldText(values.amqp) ?? "", 5672);

/** The server to dial for AMQP. It uses TLS if the management API does. */
export function amqpServer(address: HostPort, values: Values): Server {
  const [{ tls, fields } = { fields: {} }] = declaration.servers(values);
  const role = text("RabbitMQ's AMQP port");
  return mapDestination({ role, ...address, ...(tls && { tls }), fields: { ...fields, host: "amqp" } }, values);
}
