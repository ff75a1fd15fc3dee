import type { Services } from "../services";
import type { Setup } from "./setup";

/** The wizard, the importers and the connection test are loaded on first use. */
export const loadSetup = async (services: Services): Promise<Setup> => (await import("./setup")).createSetup(services);
