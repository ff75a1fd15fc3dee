import type { SessionContext, Values } from "../../../core/contract/system";
import { fetchSecret } from "../../../core/secrets/known-secrets";
import { advise, text } from "../../../core/text";
import { fieldText, formatHostPort } from "../../kit/fields";
import { HttpClient } from "../../kit/http/client";
import type { RabbitRequest } from "../allowed";
import { amqpIn, amqpServer, management } from "../fields";
import { Amqp } from "./amqp";
import { Api, type Fields, numberIn, textIn } from "./api";

/**
 * Largest answer in bytes: 100,000 queues with their figures.
 * @limit Servers | A response of RabbitMQ's management API | {size}
 */
const MAX_RESPONSE_BYTES = 32 * 1024 * 1024;

/** The user that every new server has, who is let in from the same machine only. */
const GUEST = { user: "guest", password: "guest" };

async function fetchLogin(values: Values, context: SessionContext) {
  const [user, password] = [fieldText(values.user), await fetchSecret(context, "password")];
  // A token belongs to no user: RabbitMQ takes it as the password of any.
  return user === undefined && !password ? GUEST : { user: user ?? "", password: password ?? "" };
}

/** A client of the management API that can send only `requests`. */
export function createApi(requests: readonly RabbitRequest[], values: Values, context: SessionContext): Api {
  const address = management.of(values);
  return new Api(
    new HttpClient(
      {
        system: "RabbitMQ",
        name: text("RabbitMQ at {0}", formatHostPort(address)),
        address,
        server: management.serverAt(address, values),
        requests,
        fields: { url: "url", user: "user", password: "password" },
        guest: GUEST,
        accept: "application/json, */*;q=0.5",
        maxBytes: MAX_RESPONSE_BYTES,
        keepAlive: true,
        // Two first requests at once race to start a cache of the management plugin, and one of them gets a 500.
        retries: { maxByStatus: { 500: 1 }, time: context.timeout },
        explain: explained,
      },
      values,
      context,
    ),
  );
}

export async function openAmqp(
  api: Api,
  vhost: string,
  values: Values,
  context: SessionContext,
  signal: AbortSignal,
): Promise<Amqp> {
  const overview = await api.object("GET /api/overview", [], signal);
  return Amqp.open(
    {
      server: amqpServer(amqpAddress(overview, values), values),
      dial: context.dial,
      clusterName: textIn(overview, "cluster_name"),
      ...(await fetchLogin(values, context)),
      vhost,
      timeout: context.timeout(),
      log: context.sent,
    },
    signal,
  );
}

/** The server tells its AMQP port to those who may see it. */
function amqpAddress({ listeners }: Fields, values: Values) {
  const given = amqpIn(values);
  if (given) return given;
  const address = management.of(values);
  const isSecure = address.protocol === "https:";
  const all: readonly Fields[] = Array.isArray(listeners) ? listeners : [];
  const own = all.find((listener) => textIn(listener, "protocol") === (isSecure ? "amqp/ssl" : "amqp"));
  return { host: address.host, port: (own && numberIn(own, "port")) ?? (isSecure ? 5671 : 5672) };
}

/** RabbitMQ answers 401 also to a known user without the permission. */
function explained(status: number, message: string) {
  if (status === 404 || /^page out of range/i.test(message))
    return {
      code: "notFound",
      what: text("This no longer exists in RabbitMQ."),
      fix: advise(text("Refresh the view."), { outside: "Check the address." }),
    } as const;
  if (status === 401 && /not authori[sz]ed|access refused|no access|not management user/i.test(message))
    return {
      code: "denied",
      what: text("RabbitMQ does not allow your user to do this."),
      fix: text("The user needs the tag “management” or “monitoring”, and permissions for the virtual host."),
    } as const;
  if (status === 400 && /unable to publish message/i.test(message))
    return {
      code: "tooLarge",
      what: text("A queue rejected the message."),
      fix: text("Check its length limit."),
    } as const;
  if (status === 400 && /not empty$/.test(message))
    return {
      code: "changed",
      what: text("The queue was not deleted: it is no longer empty."),
      fix: text("Wait a few seconds for the new count, then try again."),
    } as const;
  if (/^stats .*disabled/i.test(message))
    return {
      what: text("RabbitMQ does not report this: its statistics are turned off."),
      fix: text(
        "Turn them on with the server settings {0} and {1}.",
        "management.disable_stats = false",
        "management_agent.disable_metrics_collector = false",
      ),
    };
  return undefined;
}
