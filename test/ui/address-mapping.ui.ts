// @needs nothing @window:standalone

import assert from "node:assert/strict";
import { freePort } from "../../dev/servers/process";
import { eventually } from "../support/eventually";
import { type FakeBroker, fakeBroker, metadataOf } from "../systems/kafka/fake-broker";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

// The brokers are fakes, which saves two JVMs. `advertised.servers.ts` gets the same failures from real ones.
describe("the offer to map an advertised address", () => {
  let workbench: SharedWorkbench;
  let named: FakeBroker;
  let leader: FakeBroker;
  let closedPort: number;

  before(async () => {
    closedPort = await freePort();
    const partitions = [{ partitionIndex: 0, errorCode: 0, timestamp: -1n, offset: 0n, leaderEpoch: 0 }];
    const answers = {
      Metadata: () => ({
        ...metadataOf({ host: "", port: 0 }, "orders"),
        brokers: [closedPort, named.port].map((port, at) => ({ nodeId: at + 1, host: "127.0.0.1", port, rack: null })),
      }),
      ListOffsets: () => ({ throttleTimeMs: 0, topics: [{ name: "orders", partitions }] }),
      ListGroups: () => ({ throttleTimeMs: 0, errorCode: 0, groups: [] }),
    };
    const versions = {
      DescribeCluster: -1,
      DescribeConfigs: -1,
      DescribeLogDirs: -1,
      DescribeQuorum: -1,
      DescribeAcls: -1,
      ListPartitionReassignments: -1,
    };
    [named, leader] = [await fakeBroker({ answers, versions }), await fakeBroker({ answers, versions })];
    const profiles = [{ name: "docker", connections: [{ system: "kafka", brokers: [`127.0.0.1:${named.port}`] }] }];
    workbench = await useSharedWindow({
      settings: { "clusterObserver.profiles": profiles, "clusterObserver.timeout": 120 },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await Promise.all([named?.close(), leader?.close()]);
  });

  async function assertProposal(): Promise<void> {
    await workbench.quickInput.asks("Edit Profile “docker”: Kafka › Broker address mapping");
    const box = workbench.page.locator(".quick-input-box input");
    await eventually(async () => assert.equal(await box.inputValue(), `127.0.0.1:${closedPort}=`));
  }

  it("follows a click on the warning in a tree", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("docker", "Consumer Groups");
    await workbench.page.getByRole("treeitem", { name: /The cluster advertises/ }).click();
    await workbench.dismiss("The cluster advertises", "Map Addresses…");
    await assertProposal();
    await workbench.quickInput.cancel();
  });

  it("is on a topic's page, which reads again with the saved map", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("docker", "Topics");
    await (await view.row("docker", "Topics", "orders")).locator(".monaco-icon-label").click();
    const panel = new SearchPanel(workbench);
    await panel.button("Map Addresses…").waitFor();
    assert.doesNotMatch((await panel.progress()).join(), /0 records/);
    await workbench.picture("address-mapping");
    await panel.button("Map Addresses…").click();
    await assertProposal();
    await workbench.quickInput.answer(`127.0.0.1:${closedPort}=127.0.0.1:${leader.port}`);
    await panel.frame.getByText("There are no records.").waitFor();
  });
});
