import { formatMapping } from "../../../../core/address-mapping";
import { Failure, isFailure } from "../../../../core/failure";
import { joinSentences, text } from "../../../../core/text";
import { findAddressFault } from "../../../kit/announced-nodes";
import { explainFault, proposeMapping } from "../../../kit/network-failure";
import type { DialledBroker } from "../failures";
import type { BrokerDirectory } from "./directory";
import type { Membership } from "./identity";

/** Another cluster responds at the address of a broker. */
export class OtherClusterFailure extends Failure {
  constructor(
    broker: DialledBroker,
    readonly membership: Membership,
  ) {
    const mapping = proposeMapping({ ...broker, announced: broker.announced ?? "" });
    super({
      code: "unreachable",
      what: text("{0} cannot be reached: another cluster responds at that address.", broker.server),
      why:
        membership === "otherId"
          ? text("Its cluster ID is different.")
          : text("It has the same cluster ID, but other topics or brokers."),
      fix: text(
        "Map the advertised address to one that leads to this broker in the field “{0}”, for example {1}.",
        mapping.field,
        formatMapping(mapping),
      ),
      mapping,
    });
  }
}

/** Adds the map for all brokers to the failure of one, if its address may be the cause. */
export function withProposal<T>(error: T, id: number, directory: BrokerDirectory): T | Failure {
  const route = directory.findRoute(id);
  if (!route || !isFailure(error) || error.field || directory.isBootstrap(route.endpoint)) return error;
  const broker = { ...directory.describe(route), proposed: directory.propose(id) };
  if (error instanceof OtherClusterFailure) return new OtherClusterFailure(broker, error.membership);
  const fault = findAddressFault(error);
  const advice = fault && !broker.hasResponded && explainFault(fault, broker).fix;
  if (!advice) return error;
  const { code, what, why, cause } = error;
  // A tunnel or a proxy has advice of its own.
  const fix = error.fix && !error.mapping && code !== "timeout" ? joinSentences(error.fix, advice) : advice;
  return new Failure({ code, what, why, fix, cause, mapping: { field: "hostMap", entries: broker.proposed } });
}
