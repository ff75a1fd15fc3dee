import { Failure } from "../failure";
import { text } from "../text";

/** A plan was about to be applied to another server than the one that it was made for. Nothing was written. */
export class ServerChanged extends Failure {
  constructor() {
    super({
      code: "changed",
      what: text("Another server now responds at this address, or it was restarted, so nothing was written to it."),
      fix: text("Start again to see a new plan."),
    });
  }
}
