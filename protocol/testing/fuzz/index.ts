// The fuzzer, for the tests of all packages. It is an entry of its own, because each of its threads loads it again.

export { fuzz } from './fuzz.ts';
export { sampleOf, valueIn } from './mutate.ts';
export type { FuzzTarget } from './target.ts';
