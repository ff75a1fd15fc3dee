import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import type { SessionContext, Values } from "../../../../src/core/contract/system";
import { createRegistry, type Registry } from "../../../../src/systems/kafka/registry/registry";
import { sessionContext } from "../../../support/session";

interface Options extends Pick<SessionContext, "sent"> {
  readonly password?: string;
  readonly timeout?: number;
}

/** The registry of a connection with these fields. The caller closes it. */
export function openedRegistry(values: Values, { sent, password, timeout = 10_000 }: Options = {}): Registry {
  const registry = createRegistry(
    values,
    sessionContext(values, { timeout, sent, secrets: password === undefined ? {} : { "registry.password": password } }),
  );
  if (!registry) throw new Error("the profile names no registry");
  return registry;
}

/** Runs `use` with a registry whose responses come from `respond`. */
export async function withRegistry<T>(
  respond: RequestListener,
  use: (registry: Registry) => Promise<T>,
  { user, prefix = "/below/", ...options }: Options & { readonly user?: string; readonly prefix?: string } = {},
): Promise<T> {
  const server = createServer(respond);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`;
  const registry = openedRegistry({ "registry.url": url, ...(user ? { "registry.user": user } : {}) }, options);
  try {
    return await use(registry);
  } finally {
    registry.close();
    server.closeAllConnections();
    server.close();
  }
}
