import { formatAddress } from "../../core/address";
import type { FailureLink } from "../../core/failure";
import type { RenderText } from "../../core/text";
import type { Sentence } from "../../webview/panel/protocol/sections";

/** The action that opens a document, in any panel. Its row is the address. */
export const OPEN_LINK = "openFailureLink";

export const writeFailureLink = (link: FailureLink | undefined, say: RenderText): Pick<Sentence, "link"> =>
  link ? { link: { label: say(link.title), action: OPEN_LINK, row: formatAddress(link.address) } } : {};
