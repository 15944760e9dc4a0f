import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

const WAIT_MAX_MS = 60_000;
const POLL_MS = 50;

/** Asserts a state that follows a visible one only after a moment. If it does not come, the error shows the last value read. */
export async function becomes<Value>(
  read: () => Value | Promise<Value>,
  expected: Value,
): Promise<void> {
  const deadline = performance.now() + WAIT_MAX_MS;
  let value = await read();
  while (!isDeepStrictEqual(value, expected) && performance.now() < deadline) {
    await sleep(POLL_MS);
    value = await read();
  }
  assert.deepEqual(value, expected);
}
