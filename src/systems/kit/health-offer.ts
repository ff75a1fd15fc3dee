import { CONNECTION_KIND, type Offers } from "../../core/contract/system";

/** Health stands on the row of the connection, and is polled while that is expanded. */
export const HEALTH_OFFER: Offers["health"] = {
  row: CONNECTION_KIND,
  list: CONNECTION_KIND,
  menu: [],
  target: () => ({}),
};
