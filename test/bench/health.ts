import { measureRefresh, type RefreshBench } from "./health/refresh";
import { measureRules, type RulesBench } from "./health/rules";

export interface HealthBench {
  readonly refresh: RefreshBench;
  readonly rules: RulesBench;
}

export async function run({ smoke }: { readonly smoke: boolean }): Promise<HealthBench> {
  const refresh = await measureRefresh(
    smoke
      ? { brokers: 1, topics: 10, partitions: 4, rounds: 1 }
      : { brokers: 3, topics: 1_000, partitions: 10, rounds: 5 },
  );
  return { refresh, rules: await measureRules(smoke ? 2_000 : 200_000, smoke ? 1 : 7) };
}
