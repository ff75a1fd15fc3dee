import { Failure } from "../failure";
import { text } from "../text";

/** For a message of a webview that does not match its protocol. If it were ignored, the page would seem up to date. */
export const unreadableMessage = (): Failure =>
  new Failure({
    code: "invalid",
    what: text("The page sent an invalid request, which was not carried out."),
    fix: text("Close the page, and open it again."),
  });
