import { type Container, parseDetails } from "../../../src/connections/containers/container";
import { listServerGroups } from "../../../src/connections/running/running-servers";
import { parseConnectionString } from "../../../src/systems/connection-strings";
import { systems } from "../../../src/systems/index";
import { fromClientProperties } from "../../../src/systems/kafka/connection-string/client-properties";
import { type ContainerSpec, formatInspection, idOf, toContainers } from "../../support/containers/engine-forms";
import { NEVER } from "../../support/session";

/** The labels of Testcontainers for Python. */
export const labelRun = (id: string) => ({
  "org.testcontainers": "true",
  "org.testcontainers.lang": "python",
  "org.testcontainers.session-id": id,
});

/** Lists the groups, and the names of the containers that were inspected for that. */
export async function findGroups(specs: readonly ContainerSpec[], containers = toContainers(...specs)) {
  const inspected: string[] = [];
  const inspect = async ({ id, name }: Container) => {
    inspected.push(name);
    const spec = specs.find((one) => idOf(one) === id);
    return spec && parseDetails(formatInspection(spec, "Docker 28"));
  };
  const host = { systems, env: { HOME_TOKEN: "of-the-user" }, parseConnectionString, fromClientProperties };
  const groups = await listServerGroups(containers, { inspect }, host, NEVER);
  const candidates = groups.flatMap(({ servers }) => servers.map(({ candidate }) => candidate));
  return {
    groups,
    inspected,
    values: candidates.map(({ values }) => values),
    secrets: candidates.map(({ secrets }) => secrets),
  };
}
