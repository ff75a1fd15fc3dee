// Part of `npm start`: the new window shows the sidebar, the Overview and the walkthrough instead of an empty
// Explorer. Only the first time: later VS Code restores what the user has left open.
const { commands, extensions } = require("vscode");

const SHOWN = "shown";

exports.activate = async ({ workspaceState }) => {
  if (workspaceState.get(SHOWN)) return;
  await workspaceState.update(SHOWN, true);
  await commands.executeCommand("workbench.view.extension.clusterObserver");
  await commands.executeCommand("clusterObserver.showOverview", { type: "profile", profile: { id: "local" } });
  const { id } = extensions.all.find(({ packageJSON }) => packageJSON.name === "cluster-observer");
  await commands.executeCommand("workbench.action.openWalkthrough", { category: `${id}#start`, step: "browse" }, true);
  // The walkthrough's panels open in the first group, and need more width than its text.
  await commands.executeCommand("vscode.setEditorLayout", { orientation: 0, groups: [{ size: 0.64 }, { size: 0.36 }] });
};
