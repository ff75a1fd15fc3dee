import { shown } from "../../../core/bytes";
import { withRemedy } from "../../../core/container-remedy";
import { Failure } from "../../../core/failure";
import { advise, type Text, text, verbatim } from "../../../core/text";
import { serverWords } from "../../../systems/kit/network-failure";
import { formatUnpauseCommand, formatUpCommand } from "../../containers/command-lines";
import { type Container, findGroup } from "../../containers/container";
import type { EngineMaker } from "../../containers/engine-facts";
import { formatStackName, type StackName } from "../../containers/own-stack";
import { identifyRelayScope } from "../../containers/relay-consent";
import { classifyNetworkError } from "../route-failures";

/**
 * @param service The project's own service, if it is known not to run.
 * @param file The connection's Compose file, if the holder was started from it too.
 */
export function portTaken(port: number, holder: Container, profile: string, service?: string, file?: string): Failure {
  const { key, name } = findGroup(holder);
  const other = shown(name);
  const what = service
    ? text(
        "Port {0} now belongs to the project {1}. The service {2} of {3} is not running.",
        String(port),
        other,
        shown(service),
        profile,
      )
    : text("Port {0} now belongs to the project {1}, and not to {2}.", String(port), other, profile);
  return new Failure({
    code: "refused",
    what: withRemedy(what, { kind: "showContainers", subject: key, name: other }),
    why: text("The container {0} was started in {1}.", shown(holder.name), shown(holder.compose?.folder ?? "")),
    fix: file
      ? text(
          "Stop that container, and start this project's. To use it instead, set the field “compose” to “{0}”.",
          shown(formatStackName({ file, project: name })),
        )
      : text("Stop that container, and start this project's."),
  });
}

/** @param namesake See `listNamesakes`. */
export const projectNameTaken = ({ name, compose }: Container, stack: StackName, maker: EngineMaker): Failure =>
  new Failure({
    code: "refused",
    what: { ...text("The container {0} belongs to another folder.", shown(name)), hasAlternatives: true },
    why: text(
      "The project {0} was created in {1}, and Compose reuses the containers of that name.",
      shown(compose?.project ?? ""),
      shown(compose?.folder ?? ""),
    ),
    fix: text(
      "Replace them with “{0}”, which keeps their volumes. Or stop them, and give this project another {1} in its .env file.",
      formatUpCommand(maker, stack, "--force-recreate"),
      "COMPOSE_PROJECT_NAME",
    ),
  });

export const adviseProjectName = (project: string): Text =>
  text("To use the project {0}, add “#{0}” to the path in the field “compose”.", shown(project));

export const noSuchContainer = (address: string): Failure =>
  new Failure({
    code: "refused",
    what: text("No running container has the address {0}.", shown(address)),
    fix: text("Check that it is running."),
  });

export const missingComposeFile = (file: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("The Compose file {0} does not exist.", shown(file)),
    fix: text("Correct the path in the field “{0}”.", "compose"),
    field: "compose",
  });

export const noEngine = (address: string): Failure =>
  new Failure({
    code: "unreachable",
    what: text("{0} is in a container, but no container engine responds on this machine.", shown(address)),
    fix: text("Start Docker or Podman, and check that you may use its socket."),
  });

export const engineTurnedOff = (address: string): Failure =>
  new Failure({
    code: "unreachable",
    what: text("{0} is in a container, but the container engine is not used.", shown(address)),
    fix: advise(
      text("Turn on the setting {0}, and trust this workspace.", verbatim("clusterObserver.containers.enabled")),
      {
        outside: "Turn on the setting {0}.",
      },
    ),
  });

export const containerChanged = ({ name }: Container): Failure =>
  new Failure({ code: "closed", what: text("The container {0} has just stopped.", shown(name)) });

export const containerPaused = ({ name }: Container, maker: EngineMaker): Failure =>
  new Failure({
    code: "unreachable",
    what: text("The container {0} is paused.", shown(name)),
    fix: text("Continue with “{0}”.", formatUnpauseCommand(maker, [name])),
  });

export const refusedInContainer = ({ name }: Container, port: number, reason: string): Failure =>
  new Failure({
    code: classifyNetworkError(reason),
    what: text("The container {0} accepts no connection at port {1}.", shown(name), String(port)),
    why: reason ? serverWords(reason) : undefined,
    fix: text("The server may still be starting. Otherwise, check the port and the container's log."),
  });

const describeClosedPort = ({ name }: Container, port: number) =>
  text("Port {0} of the container {1} is not published, and cannot be reached from here.", String(port), shown(name));

/** @param line The entry for the service's `ports`. */
export const relayNotAllowed = (container: Container, port: number, line: string): Failure =>
  new Failure({
    code: "unreachable",
    what: withRemedy(describeClosedPort(container, port), {
      kind: "allowRelays",
      subject: identifyRelayScope(container),
    }),
    fix: advise(text("Allow a relay in the container, or add “{0}” to the service's “ports”.", line), {
      outside:
        "Use --allow-relay to run the container's own bash or nc as a relay, or add “{0}” to the service's “ports”.",
      agent: "Ask the user to allow a relay in the container, or to add “{0}” to the service's “ports”.",
    }),
  });

export const noRelayProgram = (container: Container, port: number, line: string): Failure =>
  new Failure({
    code: "unreachable",
    what: describeClosedPort(container, port),
    why: text("No relay could be started: it needs sh and dd, and bash or nc."),
    fix: text("Add “{0}” to the service's “ports”.", line),
  });
