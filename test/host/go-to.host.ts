// @needs own:redis @gate

import assert from "node:assert/strict";
import { commands, type QuickPick, type QuickPickItem, window } from "vscode";
import { formatAddress, parseAddress } from "../../src/core/address";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { goToAnything } from "../../src/vscode/commands/go-to-picker";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const DATABASE = "cluster://dev/redis/0";

describe("Go to…, if the servers answer after the first names are listed", () => {
  const { createQuickPick } = window;
  let server: OwnServer;
  let observer: Observer;
  let picker: QuickPick<QuickPickItem>;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    await client.mset("ride", "1", "ride-7", "2").finally(() => client.disconnect());
  });

  beforeEach(async () => {
    observer = createPlainObserver({
      profiles: [{ name: "dev", connections: [{ system: "redis", url: server.url }] }],
    });
    observer.knownNames.isEnabled = true;
    await observer.find(parseAddress(`${DATABASE}/ride-7`), new AbortController().signal);
    // Only this name is known, also if the picker searches again.
    observer.knownNames.isEnabled = false;
    window.createQuickPick = () => {
      picker = createQuickPick();
      return picker;
    };
  });

  afterEach(async () => {
    window.createQuickPick = createQuickPick;
    picker?.hide();
    await observer.dispose();
  });

  after(() => server?.stop());

  const isActive = (name) => eventually(() => assert.equal(picker.activeItems[0]?.label, name));

  /** Types “ride”, and holds the server's answers back. `enter` passes them on together, and returns what Enter opens. */
  async function typeRide(favorites = []) {
    const released = Promise.withResolvers();
    const held = new Set();
    for (const method of ["find", "suggest"]) {
      const ask = observer[method].bind(observer);
      observer[method] = async (...args) => {
        const answer = await ask(...args);
        held.add(method);
        await released.promise;
        return answer;
      };
    }
    let opened = "";
    const host = {
      services: { observer, profiles: observer.profiles, consent: { isAllowed: () => true } },
      listFavorites: () => favorites,
      async openFavorite({ label }) {
        opened = label;
      },
      async openLink({ address }) {
        opened = formatAddress(address);
      },
    };
    const ended = goToAnything(host, "dev", "ride");
    await eventually(() => assert.equal(held.size, 2));
    await isActive("ride-7");
    return async function enter() {
      released.resolve();
      await eventually(() => assert.equal(picker.busy, false));
      await commands.executeCommand("workbench.action.acceptSelectedQuickOpenItem");
      await ended;
      return opened;
    };
  }

  it("opens the whole name, and not the longer one that was first in the list", async () => {
    const enter = await typeRide();
    assert.equal(await enter(), `${DATABASE}/ride`);
  });

  it("opens the favorite that the user has moved to", async () => {
    const enter = await typeRide([{ label: "ride to work", address: `${DATABASE}/ride-7` }]);
    await commands.executeCommand("workbench.action.quickOpenSelectNext");
    await isActive("$(star-full) ride to work");
    assert.equal(await enter(), "ride to work");
  });
});
