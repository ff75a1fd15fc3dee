// @needs kafka python @window:kafka

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Librdkafka } from "../systems/kafka/librdkafka";
import { Tools } from "../systems/kafka/tools";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const [HOME, DEAD] = ["letters-ui-orders", "letters-ui-orders.DLT"];
const REASON = "IllegalStateException: card declined";
const TRACE = [
  "org.springframework.kafka.listener.ListenerExecutionFailedException: Listener failed",
  "\tat org.springframework.kafka.listener.KafkaMessageListenerContainer.run(KafkaMessageListenerContainer.java:2994)",
  `Caused by: java.lang.${REASON}`,
  "\tat shop.Billing.charge(Billing.java:42)",
].join("\n");

describe("dead letters in the workbench", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    await tools.createTopics({ topic: HOME, numPartitions: 1 }, { topic: DEAD, numPartitions: 1 });
    const headers = {
      tenant: "north",
      "kafka_dlt-exception-fqcn": "org.springframework.kafka.listener.ListenerExecutionFailedException",
      "kafka_dlt-exception-message": "Listener failed; card declined",
      "kafka_dlt-exception-stacktrace": TRACE,
      "kafka_dlt-original-topic": HOME,
      "kafka_dlt-original-partition": Buffer.alloc(4),
      "kafka_dlt-original-consumer-group": "billing",
    };
    const toValue = (order: number) => JSON.stringify({ order, customer: "Ada", status: "NEW", total: 12.5 });
    await tools.produce(
      DEAD,
      [0, 1, 2].map((order) => ({ key: `O-${order}`, value: toValue(order), headers })),
    );
    const profiles = [{ name: "shop", access: "edit", connections: [{ system: "kafka", brokers: kafka.brokers }] }];
    const settings = { "clusterObserver.profiles": profiles };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await tools.cleanUp();
  });

  const headers = () => panel.frame.locator("main .list thead th .sort").allInnerTexts();
  const rows = () => panel.frame.locator("main .list tbody");
  const countMarks = async () => (await panel.rows()).filter(([, sent = ""]) => /\d:\d\d/.test(sent)).length;
  const countHome = async () => (await new Librdkafka(tools.bootstrap).values(HOME)).length;

  /** Takes the first target that is offered. */
  async function startSending(button: string): Promise<void> {
    await panel.button(button).click();
    await workbench.quickInput.says("To the original topic");
    await workbench.quickInput.accept();
  }

  it("shows the reason and the origin first, and the trace in lines", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("shop", "Topics");
    await (await view.row("shop", "Topics", DEAD)).locator(".monaco-icon-label").dblclick();
    await panel.has("the reason", ([first]) => first?.slice(1, 3).join() === `${REASON},${HOME}`);
    assert.deepEqual((await headers()).slice(0, 3), ["Time", "Reason", "Origin"]);
    await workbench.picture("dead-letters");
  });

  it("sends one to its origin by default, and marks its row, also after a reload", async () => {
    await rows().getByRole("checkbox").first().click();
    await startSending("Send 1 Record Again…");
    await workbench.dialog("Send");
    await workbench.dismiss("Sent 1 record.");
    await eventually("the mark", countMarks, (marks) => marks === 1);
    await workbench.reload();
    await eventually("the mark", countMarks, (marks) => marks === 1);
    assert.equal(await countHome(), 1);
  });

  it("says that one was sent, and skips it", async () => {
    for (const box of await rows().getByRole("checkbox").all()) await box.check();
    await startSending("Send 3 Records Again…");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("dead-letters-again");
    assert.match(await workbench.dialog("Skip Those Sent…"), /1 of these was already sent at \d/);
    await workbench.page.locator(".monaco-dialog-box", { hasText: "Send 2 records again?" }).waitFor();
    await workbench.dialog("Send");
    await workbench.dismiss("Sent 2 records.");
    assert.equal(await countHome(), 3);
  });

  it("begins the details with the failure", async () => {
    await rows().locator("tr td:not(.check-cell)").first().click();
    const details = panel.frame.locator("section.details");
    await details.getByText("shop.Billing.charge").waitFor();
    const shown = (await details.allInnerTexts()).join();
    assert.match(shown, /Reason\s+IllegalStateException.*Origin.*Sent Again\s+to letters-ui-orders at.*Value/s);
    assert.match(shown, /card declined\n\s+at shop\.Billing/);
    await workbench.picture("dead-letters-details");
  });

  it("addresses a draft to the origin, as a first attempt if asked", async () => {
    await panel.button("Other Actions").click();
    await panel.frame.getByRole("menuitem", { name: "Edit and Send Again…" }).click();
    await workbench.editorText("kafka_dlt-original-topic");
    const lens = (hasText: string) => workbench.page.locator(".codelens-decoration:visible a", { hasText });
    await lens("Make It a First Attempt").waitFor();
    await workbench.picture("dead-letters-draft");
    await lens("Make It a First Attempt").click();
    await lens("Make It a First Attempt").waitFor({ state: "hidden" });
    assert.doesNotMatch(await workbench.editorText("tenant"), /kafka_dlt/);
    await lens(`${HOME}…`).click();
    assert.match(await workbench.dialog("Produce"), /already sent to letters-ui-orders at \d/);
    await workbench.dismiss("The record was written");
    assert.equal(await countHome(), 4);
  });
});
