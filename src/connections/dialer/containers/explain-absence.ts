// Says why no container of a stack runs under a name, and what runs instead.

import { access } from "node:fs/promises";
import { basename } from "node:path";
import { shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { formatLogCommand, formatUpCommand } from "../../containers/command-lines";
import { type Container, isUp } from "../../containers/container";
import type { EngineMaker } from "../../containers/engine-facts";
import {
  isRunning,
  listNamesakes,
  listStackProjects,
  readDefinedNames,
  type StackName,
  type StackProject,
} from "../../containers/own-stack";
import { adviseProjectName, missingComposeFile, projectNameTaken } from "./failures";

/** What runs in place of the wanted container, and how to use it. */
interface Alternatives {
  readonly why: Text;
  readonly fix: Text;
}

/** @param project The project that the stack means, if it has containers. */
export async function explainAbsence(
  host: string,
  stack: StackName,
  project: StackProject | undefined,
  all: readonly Container[],
  maker: EngineMaker,
): Promise<Failure> {
  const isMissing = await access(stack.file).then(
    () => false,
    () => true,
  );
  if (isMissing && !project) return missingComposeFile(stack.file);
  const namesake = (await listNamesakes(stack, all)).find((one) => isNamed(one, host));
  if (namesake) return projectNameTaken(namesake, stack, maker);
  const what = text("No container of {0} is running under the name {1}.", shown(basename(stack.file)), shown(host));
  const alternatives =
    findRestarting(host, project, maker) ??
    (project && isRunning(project) ? await findOtherServices(host, project) : await findOtherProjects(stack, all));
  if (alternatives) return new Failure({ code: "refused", what: { ...what, hasAlternatives: true }, ...alternatives });
  return new Failure({ code: "refused", what, fix: text("Start it with “{0}”.", formatUpCommand(maker, stack)) });
}

const isNamed = ({ name, compose }: Container, host: string): boolean =>
  [name, compose?.service].some((one) => one?.toLowerCase() === host.toLowerCase());

function findRestarting(host: string, project: StackProject | undefined, maker: EngineMaker): Alternatives | undefined {
  const container = project?.containers.find((one) => isNamed(one, host));
  if (container?.state !== "restarting") return undefined;
  return {
    why: text("The container {0} has exited, and is waiting to be restarted.", shown(container.name)),
    fix: text("Look for the error in its log: {0}", formatLogCommand(maker, container.id)),
  };
}

async function findOtherProjects(stack: StackName, all: readonly Container[]): Promise<Alternatives | undefined> {
  const projects = await listStackProjects({ file: stack.file }, all);
  const names = projects.filter((one) => isRunning(one) && !one.isOfSibling).map(({ name }) => name);
  const [first] = names;
  if (first === undefined) return undefined;
  const list = shown(names.join(", "));
  const why = stack.project
    ? text("The project {0} is not running. These projects of the file are: {1}.", stack.project, list)
    : text("Other projects of this file are running: {0}.", list);
  return { why, fix: adviseProjectName(first) };
}

async function findOtherServices(host: string, { containers }: StackProject): Promise<Alternatives | undefined> {
  const isHost = (name: string | undefined) => name?.toLowerCase() === host.toLowerCase();
  const running = containers.filter(isUp);
  const replicas = running.filter(({ compose }) => isHost(compose?.service)).map(({ name }) => name);
  if (replicas.length)
    return {
      why: text("The name means the service's first replica. Others are running: {0}.", shown(replicas.join(", "))),
      fix: text("Start the first one, or use the name of another as the host."),
    };
  if (containers.some((one) => isNamed(one, host))) return undefined;
  const defined = await readDefinedNames(containers.flatMap(({ compose }) => compose?.files ?? []));
  if (defined?.some(isHost)) return undefined;
  const services = new Set(running.map(({ compose }) => compose?.service));
  return {
    why: text("These services are running: {0}.", shown([...services].join(", "))),
    fix: text("Check the host in the connection's address."),
  };
}
