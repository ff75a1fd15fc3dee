import { l10n, type Uri, type UriHandler } from "vscode";
import { shown } from "../../core/bytes";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { confirm, report } from "../notifications";
import type { Services } from "../services";
import { type Link, parseLink } from "./parse-link";

/** Opens links from outside, after a question: whoever wrote one may want to show something else than it says. */
export class ClusterUriHandler implements UriHandler {
  constructor(
    private readonly services: Services,
    private readonly open: (link: Link) => Promise<void>,
  ) {}

  async handleUri(uri: Uri): Promise<void> {
    const { log, observer } = this.services;
    try {
      const link = parseLink(uri);
      if (!link || ("address" in link && !observer.connection(link.address))) throw noSuchPlace(uri.path);
      const question = l10n.t("Open this link in Cluster Observer? Opening it does not change any data.");
      if (await confirm(question, shown(link.summary), l10n.t("Open"))) await this.open(link);
    } catch (error) {
      await report(error, log);
    }
  }
}

const noSuchPlace = (path: string): Failure =>
  new Failure({
    code: "notFound",
    what: text("The link points to a profile or connection that you do not have: {0}", shown(path)),
    fix: text("Paste it into “Go to…”, which asks for a profile of yours."),
  });
