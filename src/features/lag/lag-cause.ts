import type { Text } from "../../core/text";

/** Why a group has its verdict, or what is wrong in spite of it. */
export interface LagCause {
  /** The ID under which docs/rules/lag-causes.md lists the cause. */
  readonly id: string;
  readonly text: Text;
  readonly fix: Text;
  /** The same as `text` without its quote from a record. It is absent if `text` quotes none. */
  readonly maskedText?: Text;
  /** Whether skipping the next record would not help, as when it is probably not at fault. */
  readonly clearsRecord?: boolean;
}
