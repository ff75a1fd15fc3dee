// @needs kafka @window:kafka

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { TOOLTIPS } from "../workbench/browser";
import { followLink } from "../workbench/follow-link";
import { tryChooseFromMenu } from "../workbench/pointer";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";

// What a program prints leads to what it speaks of: in the example shop, this order is the eighth of its partition.
describe("links in logs and terminals", () => {
  const { kafka } = servers();
  let workbench: SharedWorkbench;

  before(async () => {
    writeFileSync(
      join(WORKSPACE, "app.log"),
      "WARN retry orders-1@7\nINFO see cluster://shop/kafka/topics/payments.\nticket #1\n",
    );
    writeFileSync(join(WORKSPACE, "consumer.py"), '\n\n\n\n\n\nconsumer.subscribe("payments")\n');
    workbench = await useSharedWindow({
      settings: {
        ...TOOLTIPS,
        "clusterObserver.profiles": [{ name: "shop", connections: [{ system: "kafka", brokers: kafka.brokers }] }],
        "clusterObserver.links": [{ pattern: "#(\\d+)", address: "cluster://shop/kafka/topics/orders/2/$1" }],
        // Its text is then in the page.
        "terminal.integrated.gpuAcceleration": "off",
      },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  const log = () => workbench.openFile(WORKSPACE, "app.log");
  const inLog = async (text: string) => {
    const link = workbench.page.locator(".view-line .detected-link", { hasText: text }).first();
    await link.waitFor();
    return link;
  };

  it("open a record that a log names, and one that a pattern of the settings leads to", async () => {
    await log();
    await followLink(await inLog("orders-"));
    await workbench.editorText('"offset": 7,');
    await log();
    await followLink(await inLog("#"));
    await workbench.editorText('"partition": 2,');
  });

  it("lead from a browser or a chat to the same place, after a question", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("shop", "Topics");
    await view.menu(["shop", "Topics", "orders"], "Copy Link");
    const link = await eventually(
      "the link in the clipboard",
      () => workbench.page.evaluate<string>("navigator.clipboard.readText()"),
      (held) => held.includes("://cluster-observer.cluster-observer/shop/kafka/topics/orders"),
    );
    const open = async (url: string) => {
      // Unlike our boxes, this one of VS Code closes if a tree that had the focus takes it back after a repaint.
      await workbench.leaveSidebar();
      await workbench.runCommand("Developer: Open URL");
      await workbench.quickInput.answer(url);
      // VS Code asks first whether the extension may open it at all.
      await workbench.dialog("Open");
      return workbench.dialog("Open");
    };
    assert.match(await open(`${link}/1/7`), /cluster:\/\/shop\/kafka\/topics\/orders\/1\/7/);
    await workbench.editorText('"offset": 7,');
    await open(`${link}?search=O-700099`);
    await workbench.panelFrame().locator("main .list tbody tr", { hasText: "O-700099" }).waitFor();
  });

  it("lead from a topic to the code that names it, and back", async () => {
    const { page } = workbench;
    await workbench.runCommand("View: Close All Editors");
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("shop", "Topics");
    await view.menu(["shop", "Topics", "payments"], "Find in Workspace");
    await page.locator(".search-view .match", { hasText: "consumer.subscribe" }).click();
    await workbench.editorText("consumer.subscribe");
    await workbench.runCommand("Show or Focus Hover");
    await page.locator(".monaco-hover", { hasText: "topic in shop › kafka" }).waitFor();
    await workbench.picture("name-hover");
    await page.locator(".view-line span span", { hasText: "payments" }).first().click({ button: "right" });
    await page.locator(".monaco-menu", { hasText: "Find Everywhere…" }).waitFor();
    await workbench.picture("name-menu");
    assert.ok(await tryChooseFromMenu(page, "Open in Cluster Observer"));
    await page.locator(".tab.active", { hasText: "payments" }).waitFor();
  });

  it("open a record that a program names in a terminal", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.runCommand("Terminal: Create New Terminal");
    await workbench.page.locator(".terminal.focus .xterm-rows").waitFor();
    await workbench.page.keyboard.type("clear; cat app.log\n");
    const printed = workbench.page.locator(".xterm-rows > div", { hasText: /^WARN retry/ }).first();
    await printed.waitFor();
    // Behind "WARN retry ", in letters of about 8 pixels.
    await followLink(printed, 8 * 15);
    await workbench.editorText('"offset": 7,');
  });
});
