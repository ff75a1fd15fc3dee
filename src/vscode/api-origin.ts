import type { ApiOrigin } from "../api";
import type { Origin } from "../core/contract/origin";

/** Without a replica, an API result has no such member, as in earlier releases. */
export const apiOrigin = (origin: Origin | undefined): ApiOrigin => (origin?.isReplica ? { fromReplica: true } : {});
