import assert from 'node:assert/strict';
import type { ClusterTest } from '../journey.ts';
import { searchCanaries } from './canary.ts';

// The files of three nodes are much larger. If less was read, the search used the wrong directory.
const SEARCHED_BYTES_MIN = 50_000;
/** The type of the frame by which each page authenticates its device, in CBOR: 0x64 ("d"), then four characters. */
const AUTH_FRAME = 'dauth';

/** Checks that no canary was sent to servers, stored by them or printed. */
export async function assertNoCanarySent(
  test: ClusterTest,
  canaries: readonly string[],
): Promise<void> {
  const { dataDirectory, output } = test.cluster;
  const traffic = test.sentTraffic();
  for (const [place, sent] of Object.entries(traffic)) {
    assert.ok(sent.includes(AUTH_FRAME), `${place} was recorded`);
  }
  const places = { ...traffic, 'the printed output': output };
  const { bytesRead, finds } = await searchCanaries(canaries, dataDirectory, places);
  assert.deepEqual(finds, []);
  assert.ok(bytesRead > SEARCHED_BYTES_MIN, `only ${bytesRead} bytes were searched`);
}
