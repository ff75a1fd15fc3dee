import { CONNECTION_KIND, type Offers } from "../../core/contract/system";

/** The usual `offers.health`: shown on the connection's row, and polled while that row is expanded. */
export const HEALTH_OFFER: Offers["health"] = {
  row: CONNECTION_KIND,
  list: CONNECTION_KIND,
  menu: [],
  target: () => ({}),
};
