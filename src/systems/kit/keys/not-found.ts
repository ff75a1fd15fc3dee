import { shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";

/** The failure of reading a missing key. An address can be typed, so the key may never have existed. */
export const keyNotFound = (key: Uint8Array): Failure =>
  new Failure({
    code: "notFound",
    what: text("The key {0} does not exist.", shown(key)),
    fix: SEE_CURRENT_STATE,
  });
