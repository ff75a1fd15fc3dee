// @needs kafka hdfs own:redis @gate @exclusive

import { NEIGHBOURS } from "../../dev/servers/neighbours/neighbours";
import { systems } from "../../src/systems";
import { describeSafety } from "./describe-safety";

// Every system that neighbours.servers.ts does not cover, so a new one cannot be left out.
for (const system of systems) if (!NEIGHBOURS.some(({ id }) => id === system.id)) describeSafety(system);
