// Playwright's waiting assertions, with one deadline for journeys, tap tests and benches.
import { expect as base } from '@playwright/test';

/** Long, because a busy machine can freeze and journeys do not measure speed. */
export const WAIT_MAX_MS = 60_000;
/** Each poll costs processor time in the page, which other journeys need during a long wait. */
const intervals = [50, 50, 100, 250];

export const expect = base.configure({ timeout: WAIT_MAX_MS });

/** Waits for a value that no locator describes. If it does not come, the error shows the last value read. */
export async function becomes<Value>(
  read: () => Value | Promise<Value>,
  expected: Value,
): Promise<void> {
  await expect.poll<unknown>(read, { intervals }).toStrictEqual(expected);
}

/** Waits for a condition with a deadline of its own, such as the start of containers. */
export async function waitUntil(
  message: string,
  timeout: number,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  await expect.poll(holds, { message, timeout, intervals }).toBe(true);
}

/** Waits until `read` no longer throws. It must only observe: an action that is repeated would hide a fault. */
export async function eventually<Value>(
  read: () => Value | Promise<Value>,
  timeout = WAIT_MAX_MS,
): Promise<Value> {
  let value!: Value;
  await expect(async () => {
    value = await read();
  }).toPass({ intervals, timeout });
  return value;
}
