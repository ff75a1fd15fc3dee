import { utf8 } from "../../../core/bytes";
import { text } from "../../../core/text";
import { type EditorSupport, invalid, requiredContent } from "../../kit/edits";
import type { RabbitEditContext, RabbitEditKind } from "./context";
import { planPublish } from "./publish";

const loadDrafts = () => import("./message-draft");

export const messageEditor: EditorSupport<RabbitEditContext> = {
  template: async (context, target) => (await loadDrafts()).writeTemplate(context, target),
  validate: async (_, target, document) => (await loadDrafts()).readDraft([target], document).problems,
};

/** Publishes the message that a draft describes, at most once. */
export const publishingDraft: RabbitEditKind = {
  form: async () => [{ name: "document", type: "content", label: text("Message") }],

  async draft(context, addresses, answers) {
    const document = utf8(requiredContent(answers, "document"));
    if (document === undefined) throw invalid(text("The bytes are not valid {0} text.", "UTF-8"));
    const { message, problems } = (await loadDrafts()).readDraft(addresses, document);
    if (message) return planPublish(context, addresses, message);
    const [first] = problems;
    throw invalid(
      text("The message is invalid, so nothing was published."),
      first && text("Line {0}: {1}", document.slice(0, first.offset).split("\n").length, first.message),
    );
  },
};
