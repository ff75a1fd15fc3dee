// Cleans up after a runner that was killed. leftovers.ts starts it with the run's scratch folder.
import { removeLeftovers } from "./leftovers";

const [scratch] = process.argv.slice(2);
if (scratch) removeLeftovers(scratch);
