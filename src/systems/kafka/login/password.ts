import type { SessionContext, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { fieldList } from "../../kit/fields";
import type { Mechanism } from "../client/mechanism";
import { requiredSecret } from "./required-secret";

/** RFC 4616 */
export const plain = (values: Values, context: SessionContext): Mechanism => ({
  name: "PLAIN",
  advice: adviceFor(values),
  async authenticate({ exchange }) {
    await exchange(Buffer.from(`\0${values.user ?? ""}\0${await requiredSecret(context, "password")}`));
  },
});

export const scram = (bits: 256 | 512, values: Values, context: SessionContext): Mechanism => ({
  name: `SCRAM-SHA-${bits}`,
  advice: adviceFor(values),
  async authenticate({ runScram }) {
    const password = await requiredSecret(context, "password");
    await runScram(`SHA${bits}`, { username: String(values.user ?? ""), password });
  },
});

const adviceFor = (values: Values): Mechanism["advice"] =>
  fieldList(values.passwordCommand).length
    ? { fix: text("Check “user”, and that “passwordCommand” prints the current password."), field: "passwordCommand" }
    : undefined;
