// @needs kafka

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { commit } from "../../dev/shop/commit";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { type OpenedWorkbench, openWorkbench, TOOLTIPS } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import type { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

const NAME = "zones.ui";
const HOUR_MS = 3_600_000;
/** The time of the first of 24 records, which are an hour apart. */
const START = Date.parse("2026-03-04T00:00:00Z");
const HOST_HOURS = Math.round(-new Date(START).getTimezoneOffset() / 60);
/** Nine hours from the extension host. If that is UTC itself, it is nine more. */
const WINDOW_HOURS = (HOST_HOURS > 3 ? HOST_HOURS - 9 : HOST_HOURS + 9) || -HOST_HOURS;
/** These names have the opposite sign. */
const ZONE = `Etc/GMT${WINDOW_HOURS > 0 ? "-" : "+"}${Math.abs(WINDOW_HOURS)}`;
const OFFSET = `${WINDOW_HOURS > 0 ? "+" : "-"}${`${Math.abs(WINDOW_HOURS)}`.padStart(2, "0")}:00`;

/** The time of a record on the window's clock. */
const toWallClock = (offset: number): string =>
  new Date(START + (offset + WINDOW_HOURS) * HOUR_MS).toISOString().replace("T", " ").slice(0, -1);

describe("a window in another time zone than its extension host", () => {
  const tools = new Tools(servers().kafka);
  const admin = tools.client.admin();
  const topic = ["shop", "Topics", NAME];
  let workbench: OpenedWorkbench;
  let view: TreeView;
  let panel: SearchPanel;

  async function deleteBefore(typed: string): Promise<void> {
    await view.menu(topic, "Delete Records…");
    await workbench.quickInput.pick("Before a date and time");
    await workbench.quickInput.asks("Delete Records: Time");
    await workbench.quickInput.type(typed);
  }

  async function toggleUtc(): Promise<void> {
    await panel.button("More Actions").click();
    await panel.frame.getByRole("menuitemcheckbox", { name: "Show Times in UTC" }).click();
  }

  before(async () => {
    await tools.createTopics({ topic: NAME, numPartitions: 1, configEntries: [{ name: "retention.ms", value: "-1" }] });
    await tools.produce(
      NAME,
      Array.from({ length: 24 }, (_, at) => ({ value: `order-${at}.`, timestamp: `${START + at * HOUR_MS}` })),
    );
    await commit(tools.client, NAME, NAME, [{ partition: 0, offset: "24" }]);
    const profiles = [
      { name: "shop", access: "edit", connections: [{ system: "kafka", brokers: servers().kafka.brokers }] },
    ];
    const settings = {
      "clusterObserver.profiles": profiles,
      "clusterObserver.search.hide": [`time = "${toWallClock(22)}"`],
      ...TOOLTIPS,
    };
    workbench = await openWorkbench({ settings, timeZone: ZONE, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Kafka", { alone: true });
    panel = new SearchPanel(workbench);
    await view.expand("shop", "Topics");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await admin.deleteGroups([NAME]).catch(() => {});
    await admin.disconnect();
    await tools.cleanUp();
  });

  it("shows UTC by name, and takes no time without a zone, until a page has told the zone", async () => {
    await view.expand(...topic, "0");
    assert.match(await view.hover(...topic, "0", "@23"), /Mar 4, 2026, 23:00:00 UTC/);
    await deleteBefore(toWallClock(12));
    await workbench.quickInput.message("has no time zone");
    await workbench.picture("time-zones-unknown");
    await workbench.quickInput.cancel();
  });

  it("has the same times in the page, in the rule that hides a record, and in a tooltip", async () => {
    await (await view.row(...topic)).locator(".monaco-icon-label").click();
    const rows = panel.frame.locator("main .list tbody tr");
    await rows.filter({ hasText: "order-21." }).getByText(toWallClock(21).slice(11, 19)).waitFor();
    assert.equal(await rows.filter({ hasText: "order-22." }).count(), 0);
    const tooltip = await view.hover(...topic, "0", "@21");
    assert.match(tooltip, new RegExp(`2026, ${toWallClock(21).slice(11, 19)}(?! UTC)`));
  });

  it("asks for a zone while the page shows UTC", async () => {
    await toggleUtc();
    await deleteBefore(toWallClock(12));
    await workbench.quickInput.message("or in UTC as an open page shows it");
    await workbench.quickInput.cancel();
    await toggleUtc();
  });

  it("resets offsets to the time that the page shows", async () => {
    await workbench.runCommand("Kafka: Reset Offsets…");
    await workbench.quickInput.asks("Reset Offsets: shop › kafka");
    await workbench.quickInput.answer(NAME);
    await workbench.quickInput.pick("Time");
    await workbench.quickInput.message(`defaults to ${ZONE}`);
    await workbench.quickInput.answer(toWallClock(14));
    const question = await workbench.dialog("Reset Offsets");
    assert.ok(question.includes(`${toWallClock(14)} UTC${OFFSET}`), question);
    await eventually(async () =>
      assert.equal((await admin.fetchOffsets({ groupId: NAME, topics: [NAME] }))[0]?.partitions[0]?.offset, "14"),
    );
  });

  it("deletes the records before the time that the page shows, and repeats it with its zone", async () => {
    await deleteBefore(toWallClock(12));
    await workbench.quickInput.accept();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("time-zones-plan");
    const question = await workbench.dialog("Delete Records");
    assert.ok(question.includes(`${toWallClock(12)} UTC${OFFSET}`), question);
    await eventually(async () => assert.equal((await admin.fetchTopicOffsets(NAME))[0]?.low, "12"));
  });
});
