import type { HealthSample } from "../../../../core/contract/health";
import { text } from "../../../../core/text";

/** What one kind of node adds to a sample. */
export type Part = Partial<Omit<HealthSample, "takenAt" | "hasOneNodePerRole">>;

/** What stops without a NameNode, and without a majority of JournalNodes, since the active NameNode exits then. */
export const EVERYTHING = text("all reads and writes");
