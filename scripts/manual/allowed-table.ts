// The tables of what may be sent to each system, as the systems declare it.
import { ENGINE_REQUESTS } from "../../src/connections/containers/allowed";
import type { System } from "../../src/core/contract/system";
import { systems } from "../../src/systems/index";
import { MAY_EDIT } from "../../src/systems/kit/allowed";
import { formatTable } from "./format-table";

const listEngineRequests = (wanted: "GET" | "POST"): readonly string[] =>
  Object.values(ENGINE_REQUESTS).flatMap(({ method, path }) =>
    method === wanted ? `${method} ${path.replace("ID", "{id}")}` : [],
  );

const ENGINE: Pick<System, "allowed"> & { readonly title: string } = {
  title: "Docker or Podman",
  allowed: [
    { names: listEngineRequests("GET") },
    { when: "for a relay that you have allowed", names: listEngineRequests("POST") },
  ],
};

export function formatAllowedRequests(): string {
  const rows = [...systems, ENGINE].flatMap(({ title, allowed }) =>
    allowed.map(({ when, names }) => ({
      needsEdit: when?.includes(MAY_EDIT) ?? false,
      cells: [
        (when ? `${title}, ${when}` : title).replace(` ${MAY_EDIT}`, ""),
        `\`${[...new Set(names)].sort().join(", ")}\``,
      ],
    })),
  );
  const listCells = (isEdit: boolean) => rows.filter(({ needsEdit }) => needsEdit === isEdit).map(({ cells }) => cells);
  return [
    formatTable(["Sent to", "In any profile"], listCells(false)),
    formatTable(["Sent to", "Only where `access` is `edit`"], listCells(true)),
  ].join("\n\n");
}
