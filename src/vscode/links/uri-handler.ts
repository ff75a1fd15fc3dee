import { env, l10n, Uri, type UriHandler } from "vscode";
import { type Address, addressFromUriParts, formatAddress, SCHEME, uriPath } from "../../core/address";
import { shown } from "../../core/bytes";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { confirm, report } from "../notifications";
import type { Services } from "../services";
import type { Show } from "./links";

/**
 * The address as a link for a browser or a chat: `vscode://cluster-observer.cluster-observer/local/kafka/topics/orders`.
 * @param extension its id
 */
export const linkTo = (address: Address, extension: string): Uri =>
  Uri.from({
    scheme: env.uriScheme,
    authority: extension,
    path: `/${address.profile}${uriPath(address)}`,
    query: address.part ?? "",
  });

/**
 * Opens links from outside, after a question: whoever wrote one may want to show something else than it says. With
 * `?search=O-1042`, a link searches its place.
 */
export class ClusterUriHandler implements UriHandler {
  constructor(
    private readonly services: Services,
    private readonly show: Show,
    private readonly search: (address: Address, wanted: string) => Promise<void>,
  ) {}

  async handleUri({ path, query }: Uri): Promise<void> {
    const { log, observer } = this.services;
    try {
      const [, authority = "", ...rest] = path.split("/");
      const wanted = new URLSearchParams(query).get("search") ?? undefined;
      const part = wanted === undefined ? query : "";
      const address = addressFromUriParts({ scheme: SCHEME, authority, path: `/${rest.join("/")}`, query: part });
      if (!address || !observer.connection(address)) throw noSuchPlace(path);
      const question = l10n.t("Open this link in Cluster Observer? Opening it does not change any data.");
      const place = shown([formatAddress(address), wanted].filter(Boolean).join("\n"));
      if (!(await confirm(question, place, l10n.t("Open")))) return;
      if (wanted === undefined) await this.show(address);
      else await this.search(address, wanted);
    } catch (error) {
      await report(error, log);
    }
  }
}

const noSuchPlace = (path: string): Failure =>
  new Failure({
    code: "notFound",
    what: text("The link points to a profile or connection that you do not have: {0}", shown(path)),
    fix: text("Add a profile with this name, or ask for the address and use “Go to Address”."),
  });
