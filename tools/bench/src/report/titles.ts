import { comparisons } from "../subjects/all-comparisons.js";
import { workloads } from "../workloads/all-workloads.js";

const titles = new Map([...comparisons, ...workloads].map(({ name, title }) => [name, title]));

/** Returns the title of a comparison or a workload. */
export const titleOf = (name: string): string => titles.get(name) ?? name;
