import { type Address, containsAddress } from "../../core/address";
import type { Finding } from "./finding";
import type { CheckedReport } from "./judge";
import { filterQueues } from "./queue-activity";

/** The part of a report that is about one place. All gaps stay, and a finding keeps all its items. */
export function narrowReport(report: CheckedReport, place: Address): CheckedReport {
  const isInside = ({ address }: { readonly address: Address }) => containsAddress(place, address);
  const concerns = ({ items }: Finding) => !items.length || items.some(isInside);
  return {
    ...report,
    changes: report.changes.filter(isInside),
    failedCommands: report.failedCommands?.filter((one) => isInside(one) || containsAddress(one.address, place)),
    consumed: report.consumed.filter(isInside),
    queues: filterQueues(report.queues, (address) => isInside({ address })),
    found: report.found.filter(concerns),
    rechecked: report.rechecked.filter(concerns),
    shapes: report.shapes && { ...report.shapes, within: report.shapes.toPlace(place) },
  };
}
