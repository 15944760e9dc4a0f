// Measures a conversation of 100,000 messages in Chromium, and what one message costs in pools of growing size.
import { join } from 'node:path';
import type { Bench, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { openMsWith, pageFigures } from './page-figures.ts';

const MESSAGES = 100_000;
const FEW_MESSAGES = 300;
const SEARCH_MS_MAX = 100;
const JUMP_MS_MAX = 1_000;
const POOL_SIZES = [8, 64, 500] as const;
const MEASURED_MESSAGES = 7;
/** With fewer deliveries a small pool pays for the compiler; with fewer devices it gains from the processor's caches. */
const WARM = { deliveries: 2_000, devices: 64 };
/** 500 engines need about 5 GiB. */
const HEAP_MIB = 8_192;
/** As in the growth bench: 1 is linear, and measurements scatter. */
const EXPONENT_MAX = 1.2;
const TIMEOUT_MS = 20 * 60_000;

export const conversationBench: Bench = {
  name: 'conversation',
  summary: 'opens, scrolls and searches 100,000 messages; CPU for a message in large pools',
  async missingRequirement() {
    return undefined;
  },
  async contestants() {
    const description = 'the built web client in Chromium; client engines over fakes';
    return [{ key: 'ours', description, measure }];
  },
  defaultRounds: 1,
  failure: conversationError,
  ratios: [],
};

async function measure(): Promise<Sample> {
  const figures = { ...(await pageFigures(MESSAGES)) };
  figures['openFewMs'] = await openMsWith(FEW_MESSAGES);
  for (const devices of POOL_SIZES) {
    const { first, warm } = await cpuMsPerMessage(devices, MEASURED_MESSAGES, WARM);
    figures[`cpuMsPerMessage.${devices}`] = first;
    figures[`warmCpuMsPerMessage.${devices}`] = warm;
  }
  return figures;
}

/** Each pool gets a process of its own, so that the garbage of another is not counted. */
export async function cpuMsPerMessage(
  devices: number,
  messages: number,
  warm: typeof WARM,
): Promise<{ readonly first: number; readonly warm: number }> {
  const main = join(import.meta.dirname, 'delivery-main.ts');
  const numbers = [devices, messages, warm.deliveries, warm.devices].map(String);
  const args = [`--max-old-space-size=${HEAP_MIB}`, main, ...numbers];
  const child = await Child.start({ command: process.execPath, args });
  return JSON.parse((await child.finished(TIMEOUT_MS)).trim().split('\n').at(-1) ?? '');
}

export function conversationError(
  figures: Readonly<Record<string, { readonly median: number }>>,
): string | undefined {
  const figure = (name: string) => figures[name]?.median ?? Number.NaN;
  if (!(figure('searchMs') < SEARCH_MS_MAX)) return `a search must take under ${SEARCH_MS_MAX} ms`;
  if (!(figure('jumpToOldestMs') < JUMP_MS_MAX)) return `a jump must take under ${JUMP_MS_MAX} ms`;
  const [smallest, ...larger] = POOL_SIZES;
  const steep = larger.filter((devices) =>
    ['cpuMsPerMessage', 'warmCpuMsPerMessage'].some((name) => {
      const cost = figure(`${name}.${devices}`) / figure(`${name}.${smallest}`);
      return !(cost <= ((devices - 1) / (smallest - 1)) ** EXPONENT_MAX);
    }),
  );
  return steep.length === 0
    ? undefined
    : `the CPU for a message grows faster than its receivers, at ${steep.join(' and ')} devices`;
}
