// Part of `npm start`: the new window shows the sidebar, the newest orders and the walkthrough instead of an empty
// Explorer. Only the first time: later VS Code restores what the user has left open.
const { commands, extensions, Uri } = require("vscode");

const SHOWN = "shown";

exports.activate = async ({ workspaceState }) => {
  if (workspaceState.get(SHOWN)) return;
  await workspaceState.update(SHOWN, true);
  await commands.executeCommand("workbench.view.extension.clusterObserver");
  await commands.executeCommand("clusterObserver.search", Uri.parse("cluster://local/kafka/topics/orders"));
  const { id } = extensions.all.find(({ packageJSON }) => packageJSON.name === "cluster-observer");
  await commands.executeCommand("workbench.action.openWalkthrough", { category: `${id}#start`, step: "browse" }, true);
  // The walkthrough's panels open in the first group, and need more width than its text.
  await commands.executeCommand("vscode.setEditorLayout", { orientation: 0, groups: [{ size: 0.64 }, { size: 0.36 }] });
};
