import type { Address } from "../../../core/address";
import type { Querier } from "../client/client";
import type { Schema } from "../client/schema";

/** What the rows and documents of a session are made with. */
export interface View {
  readonly top: Address;
  readonly client: Querier;
  readonly schema: Schema;
}
