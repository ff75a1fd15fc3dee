import { text } from "../../../../../core/text";
import { buildQuery, EVERYTHING } from "../../../../../webview/panel/search/choices";
import { findPlaceOffer, isOnlyPlace } from "../../../frame/place-offer";
import type { FieldsSource } from "../fields/with-fields";
import { PREFIX } from "../rows/hit-fields";
import type { PageHost, PageSnapshot } from "./page-search";

/** The Fields tab of a topic, a collection, a table or a key prefix. */
export const describeFields = (host: PageHost): FieldsSource<PageSnapshot> => ({
  host,
  hasFields(address, snapshot) {
    const { page, hasKeyTable } = findPlaceOffer(host.sessions, address) ?? {};
    return Boolean(page || hasKeyTable) && isOnlyPlace(address, { places: snapshot?.wanted?.places ?? [] });
  },
  findQuery: ({ wanted }) => wanted && { ...buildQuery(EVERYTHING, false), ...wanted },
  nameColumn: (path) => (path === "value" ? undefined : path.startsWith(PREFIX) ? path : PREFIX + path),
  findSchema({ page }) {
    const content = page?.tabs.get("schema")?.snapshot?.content;
    const documents = content && "documents" in content ? content.documents : [];
    const ofValues = documents.find(({ address }) => !address.path.at(-1)?.endsWith("-key"));
    return ofValues && { label: text("Registered Schema"), content: ofValues.content };
  },
});
