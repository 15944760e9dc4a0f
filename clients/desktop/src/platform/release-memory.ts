// Releases unused memory when the agent is idle. V8 collects garbage only while a program allocates, so an idle agent
// would keep hundreds of MiB for hours after scanning a large folder, and about 15 MiB after its start or after serving
// a window.

import { createRequire, flushCompileCache } from 'node:module';
import { performance } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { HAS_LINUX_LIBC } from '@rockpool/system/abilities';

/**
 * A garbage collection stops all other work for a moment, so the event loop's utilisation must have been this low for
 * this long.
 */
const REST = { ms: 5_000, utilization: 0.05 };
const GROWTH_BYTES_MIN = 16 * 2 ** 20;
/** After this time, a starting engine has connected and has loaded the rest of its code. */
const SOON_MS = 20_000;

let timer: NodeJS.Timeout | undefined;
/** This is the size of the heap after the last collection. The initial value is more than an agent without files needs. */
let keptBytes = 32 * 2 ** 20;

export function releaseMemorySoon(afterMs = SOON_MS, restMs = REST.ms): void {
  setTimeout(() => {
    // Resetting the baseline forces a collection, however small the heap is.
    keptBytes = Number.NEGATIVE_INFINITY;
    releaseMemoryWhenIdle(restMs);
  }, afterMs).unref();
}

export function releaseMemoryWhenIdle(restMs = REST.ms): void {
  if (timer !== undefined || heapBytes() < keptBytes + GROWTH_BYTES_MIN) return;
  const before = performance.eventLoopUtilization();
  const release = () => {
    timer = undefined;
    if (performance.eventLoopUtilization(before).utilization > REST.utilization) {
      return releaseMemoryWhenIdle(restMs);
    }
    // Node keeps its compile cache in memory until the cache is written, which otherwise happens only at the exit.
    flushCompileCache();
    collectGarbage();
    keptBytes = heapBytes();
    // The allocator is trimmed later, because the buffers that the collection has found are freed in the background.
    setTimeout(trimAllocator, restMs).unref();
  };
  timer = setTimeout(release, restMs).unref();
}

/** Releases memory at once. Meant for a command, where the pause delays no other work. */
export async function releaseMemory(): Promise<void> {
  collectGarbage();
  trimAllocator();
}

function collectGarbage(): void {
  // The flag exposes `gc` only in new contexts. The flavour `last-resort` also shrinks V8's young generation.
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}

function heapBytes(): number {
  return getHeapStatistics().total_physical_size;
}

/** The GNU C library does not return freed memory that lies below memory that is still in use. See malloc_trim(3). */
function trimAllocator(): void {
  if (!HAS_LINUX_LIBC) return;
  try {
    const koffi: typeof import('koffi') = createRequire(import.meta.url)('koffi');
    koffi.load(null).func('int malloc_trim(size_t)')(0);
  } catch {
    // koffi is optional, and other C libraries neither have this function nor need it.
  }
}
