import { type Address, shownPath } from "../address";

/** `kafka/topics/orders` */
export const formatPlace = ({ connection, path }: Address): string => shownPath([connection, ...path.filter(Boolean)]);

/** `local › redis/2, kafka/topics/orders` */
export const formatPlaces = (places: readonly Address[]): string =>
  places
    .map((place, at) => (place.profile === places[at - 1]?.profile ? "" : `${place.profile} › `) + formatPlace(place))
    .join(", ");
