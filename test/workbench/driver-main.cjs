// The entry point of the extension in a shared window (see driver.ts). It activates the built extension, and on request
// deactivates it, clears its stored data and activates it again, which costs far less than a reload of the window.
const { rmSync } = require("node:fs");
const { connect } = require("node:net");
const { createInterface } = require("node:readline");
const { pathToFileURL } = require("node:url");
const { commands, ConfigurationTarget, window, workspace } = require("vscode");

/** VS Code keeps context keys and the badges of views after their owner has disposed of everything. */
const contextKeys = new Set();
const treeViews = new Set();
const { executeCommand } = commands;
const { createTreeView } = window;
commands.executeCommand = (id, ...args) => {
  if (id === "setContext") contextKeys.add(args[0]);
  return executeCommand(id, ...args);
};
window.createTreeView = (id, options) => {
  const view = createTreeView(id, { ...options, treeDataProvider: loads.wrap(options.treeDataProvider) });
  treeViews.add(view);
  return view;
};

/**
 * The loading of trees in one activation. If a view is disposed of while a refresh waits for its root, VS Code never
 * ends that refresh. All later ones wait for it, so the view keeps the rows of the old activation.
 */
class TreeLoads {
  #pending = new Set();
  #requests = 0;
  #hasEnded = false;

  wrap(provider) {
    return {
      getTreeItem: provider.getTreeItem.bind(provider),
      getParent: provider.getParent?.bind(provider),
      resolveTreeItem: provider.resolveTreeItem?.bind(provider),
      onDidChangeTreeData: (listener) => provider.onDidChangeTreeData((rows) => this.#hasEnded || listener(rows)),
      getChildren: (row) => {
        this.#requests++;
        if (this.#hasEnded) return [];
        const end = Promise.withResolvers();
        this.#pending.add(end);
        return Promise.race([provider.getChildren(row), end.promise]).finally(() => this.#pending.delete(end));
      },
    };
  }

  /** Responds to all requests with no rows, until the window sends no more. */
  async end() {
    this.#hasEnded = true;
    for (const { resolve } of this.#pending) resolve([]);
    for (let seen; seen !== this.#requests;) {
      seen = this.#requests;
      for (let trip = 0; trip < 3; trip++) await executeCommand("noop");
    }
  }
}

let loads = new TreeLoads();

exports.activate = async (context) => {
  const { main, socket } = context.extension.packageJSON.driver;
  const loaded = await import(pathToFileURL(context.asAbsolutePath(main)).href);
  const extension = loaded.default ?? loaded;
  const subscriptions = [];
  const start = () => extension.activate(Object.create(context, { subscriptions: { value: subscriptions } }));
  const stop = async () => {
    for (const view of treeViews) Object.assign(view, { badge: undefined, description: undefined });
    treeViews.clear();
    const closing = extension.deactivate();
    for (const subscription of subscriptions.splice(0)) subscription.dispose();
    await closing;
  };

  const requests = {
    execute: executeCommand,
    async activate() {
      await start();
      // The window learns of the new commands asynchronously. It answers this request after it has them all.
      await commands.getCommands();
    },
    async deactivate() {
      await loads.end();
      loads = new TreeLoads();
      await stop();
    },
    async clearState() {
      await Promise.all([...contextKeys].map((key) => executeCommand("setContext", key, undefined)));
      for (const memento of [context.workspaceState, context.globalState])
        for (const key of memento.keys()) await memento.update(key, undefined);
      for (const key of await context.secrets.keys()) await context.secrets.delete(key);
      rmSync(context.globalStorageUri.fsPath, { recursive: true, force: true });
    },
    async configure(target, key, value) {
      await workspace.getConfiguration().update(key, value, ConfigurationTarget[target]);
    },
    async closeEditors() {
      // One at a time and only while some are unsaved: closing all at once would ask about them.
      const tabs = () => window.tabGroups.all.flatMap((group) => group.tabs);
      for (let left = tabs().length; left > 0 && tabs().some(({ isDirty }) => isDirty); left--)
        await executeCommand("workbench.action.revertAndCloseActiveEditor");
      await executeCommand("workbench.action.closeAllGroups");
      for (const terminal of window.terminals) terminal.dispose();
    },
  };

  const api = await start();
  exports.deactivate = stop;
  const test = connect(socket);
  createInterface(test).on("line", async (line) => {
    const [name, ...args] = JSON.parse(line);
    try {
      await requests[name](...args);
      test.write("{}\n");
    } catch (error) {
      test.write(`${JSON.stringify({ error: String(error?.stack ?? error) })}\n`);
    }
  });
  return api;
};
