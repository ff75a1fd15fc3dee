import { orUnidentified } from "../../kit/unidentified";
import { type Api, textIn } from "../client/api";
import { canMonitor, tagsIn } from "../client/tags";

/**
 * The name that the operator has given the cluster, or else the names of its nodes. A cluster without a name reports that
 * of the responding node, such as `rabbit@host`, which changes with each connection through a load balancer.
 */
export async function identifyCluster(api: Api, signal: AbortSignal): Promise<string | undefined> {
  try {
    const overview = await api.object("GET /api/overview", [], signal, { query: { columns: "cluster_name" } });
    const name = textIn(overview, "cluster_name");
    if (!name.includes("@")) return name || undefined;
    // The server would log a denied request.
    if (!canMonitor(tagsIn(await api.object("GET /api/whoami", [], signal)))) return undefined;
    const nodes = await api.list("GET /api/nodes", [], signal, "name");
    return nodes
      .map((node) => textIn(node, "name"))
      .sort()
      .join();
  } catch (error) {
    return orUnidentified(error);
  }
}
