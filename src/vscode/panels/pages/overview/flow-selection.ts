// Chooses the part of a graph that fits on the page: the troubled boxes first, then the busiest.
import { getOrCreate } from "../../../../core/collections/group-by";
import type { Box, FlowGraph } from "./flow-graph";

/** Boxes of one role, which is about the height of the picture. */
const MAX_OF_ROLE = 8;
/** If not all trouble fits, it takes only so many, so that stopped groups of the past leave room for what is busy now. */
const MAX_TROUBLED = 5;

/** Whether nothing is known to arrive in a topic or queue, and nothing to read it. Such a box would say nothing. */
const isIdle = ({ tone, rate, hasDeadLetters }: Box, isLinked: boolean): boolean =>
  !tone && !rate && !hasDeadLetters && !isLinked;

export function selectBoxes({ boxes, arrows }: FlowGraph): FlowGraph {
  const neighbors = new Map<string, { readonly box: Box; readonly isTroubled: boolean }[]>();
  for (const { from, to, tone } of arrows)
    for (const [id, box] of [
      [from, boxes.get(to)],
      [to, boxes.get(from)],
    ] as const)
      if (box) getOrCreate(neighbors, id, () => []).push({ box, isTroubled: tone !== undefined });
  const listNeighbors = ({ id }: Box) =>
    (neighbors.get(id) ?? [])
      .sort((one, other) => Number(other.isTroubled) - Number(one.isTroubled) || byImportance(one.box, other.box))
      .map(({ box }) => box);

  const chosen = new Map<string, Box>();
  const counts = new Map<string, number>();
  const fits = ({ id, role }: Box) => chosen.has(id) || (counts.get(role) ?? 0) < MAX_OF_ROLE;
  const add = (box: Box) => {
    if (!chosen.has(box.id)) counts.set(box.role, (counts.get(box.role) ?? 0) + 1);
    chosen.set(box.id, box);
  };
  /** A box comes with a neighbor or not at all, since it would otherwise look as if it had none. */
  const addWithNeighbor = (box: Box) => {
    if (!fits(box)) return;
    const neighbor = listNeighbors(box).find(fits);
    if (neighbor) add(neighbor);
    if (neighbor || !neighbors.has(box.id)) add(box);
  };

  const ranked = [...boxes.values()].filter((box) => !isIdle(box, neighbors.has(box.id))).sort(byImportance);
  const troubled = ranked.filter(({ tone }) => tone);
  const first = troubled.length > MAX_OF_ROLE ? troubled.slice(0, MAX_TROUBLED) : troubled;
  for (const box of [...first, ...ranked.filter(({ rate }) => rate), ...troubled]) addWithNeighbor(box);
  // The iteration includes what it adds, so it follows a route to its end.
  for (const box of chosen.values()) for (const neighbor of listNeighbors(box)) if (fits(neighbor)) add(neighbor);
  for (const box of ranked) addWithNeighbor(box);
  return { boxes: chosen, arrows: arrows.filter(({ from, to }) => chosen.has(from) && chosen.has(to)) };
}

const weighTrouble = ({ tone }: Box): number => [undefined, "info", "warning", "error"].indexOf(tone);

const byImportance = (one: Box, other: Box): number =>
  weighTrouble(other) - weighTrouble(one) || (other.rate ?? 0) - (one.rate ?? 0) || (one.id < other.id ? -1 : 1);
