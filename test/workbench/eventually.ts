import { eventually as waitFor } from "../support/eventually";

/** The upgrade tests import it from here, and must not change. */
export const eventually = waitFor;
