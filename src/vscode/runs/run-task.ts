import { l10n, type Task, tasks } from "vscode";
import type { Address } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { pickOne, pickProfile } from "../command-kit/command";
import { escapeMarkup } from "../escape-markup";
import { inform } from "../notifications";
import { listRunPlaces } from "../panels/pages/changes/setting-places";
import type { Services } from "../services";
import { settings } from "../settings";
import { saveFirstCheckpoint } from "./debug-mark";
import type { RunHost } from "./run-host";

/**
 * Marks, runs a task, and shows the changes when it ends in any way.
 * @param name of the task, from a keybinding; otherwise the user picks one
 */
export async function runTaskAndShowChanges(host: RunHost, name: unknown): Promise<void> {
  const task = await chooseTask(typeof name === "string" ? name : undefined);
  if (task) await runMarked(host, task);
}

/** @param chosen the places that the user picked for the previous run */
async function runMarked(host: RunHost, task: Task, chosen?: readonly Address[]): Promise<void> {
  const { services, changes } = host;
  const isRunning = () => tasks.taskExecutions.some((execution) => isSameTask(execution.task, task));
  // VS Code would ask whether to restart it, and no event says what the user chose.
  if (isRunning()) {
    const what = text("The task “{0}” is already running.", formatLabel(task));
    throw new Failure({
      code: "invalid",
      what,
      fix: text("Stop it first, or use “Mark Current State” and “Show Changes”."),
    });
  }
  const listed = listRunPlaces(services);
  const places = listed.length ? listed : (chosen ?? (await chooseProfile(services)));
  if (places.length === 0) return;
  if (settings.checkpointBeforeFirstRun()) await saveFirstCheckpoint(host, places);
  const editorMark = await changes.load();
  const name = formatLabel(task);
  const options = { isSilent: true, isFromSetting: listed.length > 0, getRun: () => ({ name, isTask: true }) };
  if (!(await editorMark.markNow(places, options))) return;
  changes.lastRun = { name, isRunning, start: () => runMarked(host, task, editorMark.chosenPlaces) };
  if (task.isBackground)
    void inform(l10n.t("This task keeps running. To see its changes so far, click the mark in the status bar."));
  await runToEnd(task);
  if (changes.state.mark) await editorMark.showChanges({ preserveFocus: true, hasEnded: true });
}

async function chooseTask(name: string | undefined): Promise<Task | undefined> {
  const all = await tasks.fetchTasks();
  const named = (getName: (task: Task) => string) => all.filter((task) => getName(task) === name);
  const matches = name === undefined ? all : [named(formatLabel), named((task) => task.name)].find(hasItems);
  if (!matches) throw new Failure({ code: "notFound", what: text("There is no task named “{0}”.", name ?? "") });
  if (name !== undefined && matches.length === 1) return matches[0];
  const items = matches
    .toSorted((one, other) => Number(isConfigured(other)) - Number(isConfigured(one)))
    .map((task) => ({
      label: escapeMarkup(formatLabel(task)),
      description: escapeMarkup(typeof task.scope === "object" ? task.scope.name : ""),
      detail: task.detail && escapeMarkup(task.detail),
      task,
    }));
  const none = l10n.t("This workspace has no tasks. Add one with “Tasks: Configure Task”.");
  return (await pickOne(items, { placeHolder: l10n.t("Select the task to run"), none }))?.task;
}

async function chooseProfile(services: Services): Promise<readonly Address[]> {
  const question = { title: l10n.t("Run Task and Show Changes"), none: l10n.t("There is no profile to mark.") };
  const profile = await pickProfile(() => services.observer.connections(), question);
  return profile ? [profile] : [];
}

/**
 * Resolves at the task's first end event: a failed task sends two. That event also comes for a task without a process,
 * for one that is terminated, and for one whose dependency has failed.
 */
async function runToEnd(task: Task): Promise<void> {
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const listener = tasks.onDidEndTask(({ execution }) => isSameTask(execution.task, task) && resolve());
  try {
    await tasks.executeTask(task);
    await ended;
  } finally {
    listener.dispose();
  }
}

const hasItems = (list: readonly unknown[]): boolean => list.length > 0;

/** Whether a task comes from a tasks.json, and not from an extension that detects tasks. */
const isConfigured = ({ source }: Task): boolean => source === "Workspace" || source === "User";

/** As VS Code labels it: `npm: test` for a detected task. */
const formatLabel = (task: Task): string => (isConfigured(task) ? task.name : `${task.source}: ${task.name}`);

const formatScope = ({ scope }: Task): string => (typeof scope === "object" ? scope.uri.toString() : "");

const isSameTask = (one: Task, other: Task): boolean =>
  formatLabel(one) === formatLabel(other) && formatScope(one) === formatScope(other);
