// TEST_SEED decides the randomness of the clients' tests. It begins anew in each file, so a file runs alike alone and after others.
// Benchmarks, journeys and the writers of released data use the same fakes, and get real randomness and cryptography.

import { createCipheriv, hash, randomInt, randomUUID } from 'node:crypto';
import type { Test } from 'tap';
import { Dice } from './mesh/dice.ts';

const CLIENT_TEST = /clients[\\/]\w+[\\/]test[\\/].*\.test\.ts$/;

let current: ReturnType<typeof begin> | undefined;

function begin(main: string) {
  const file = CLIENT_TEST.exec(main)?.[0];
  const key = hash('sha256', file ? `${seed()} ${file}` : randomUUID(), 'buffer');
  const stream = createCipheriv('aes-256-ctr', key, Buffer.alloc(16));
  return { main, stream, isSeeded: file !== undefined, isCheap: file !== undefined };
}

function seed(): string {
  if (!process.env['TEST_SEED']) {
    process.env['TEST_SEED'] = String(randomInt(1e9));
    process.stderr.write(`TEST_SEED=${process.env['TEST_SEED']}\n`);
  }
  return process.env['TEST_SEED'];
}

function ofThisFile() {
  const [, main = ''] = process.argv;
  if (current?.main !== main) current = begin(main);
  return current;
}

export function randomBytes(length: number): Buffer<ArrayBuffer> {
  return ofThisFile().stream.update(Buffer.alloc(length));
}

export function newDice(): Dice {
  return new Dice(randomBytes(4).readInt32BE());
}

export const isSeeded = (): boolean => ofThisFile().isSeeded;
export const hasCheapCryptography = (): boolean => ofThisFile().isCheap;

/** For a bench that only counts. */
export function useCheapCryptography(): void {
  ofThisFile().isCheap = true;
}

/** For a test, or a whole file, that is about secrecy or brings real keys. The seed does not decide such keys. */
export function useRealCryptography(t: Pick<Test, 'teardown' | 'parent'>): void {
  const state = ofThisFile();
  const { isCheap } = state;
  state.isCheap = false;
  if (t.parent !== undefined) t.teardown(() => Object.assign(state, { isCheap }));
}
