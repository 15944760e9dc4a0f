// Chooses the desktop of a system, and carries out the steps that it names.

import { spawnSync } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { PLATFORM } from '../platform.ts';
import { linux } from './linux.ts';
import { macos } from './macos.ts';
import type { Desktop, Environment, Step } from './setup.ts';
import { windows } from './windows.ts';

const TOOL_TIMEOUT_MS = 30_000;

export class SetupFailed extends Error {}

export function desktopOf(platform: NodeJS.Platform = PLATFORM): Desktop {
  return platform === 'win32' ? windows : platform === 'darwin' ? macos : linux;
}

/** Resolves to what the person should know about steps that have failed. Rejects with SetupFailed if a needed one has. */
export async function carryOut(steps: readonly Step[], env: Environment): Promise<string[]> {
  const notes: string[] = [];
  for (const step of steps) {
    const note = await runStep(step, env).catch((cause: Error) => {
      throw new SetupFailed(cause.message, { cause });
    });
    if (note) notes.push(note);
  }
  return notes;
}

async function runStep(step: Step, env: Environment): Promise<string | undefined> {
  if ('remove' in step) await rm(step.remove, { recursive: true, force: true });
  else if ('makeDirectory' in step) await mkdir(step.makeDirectory, { recursive: true });
  else if ('write' in step) {
    await mkdir(dirname(step.write), { recursive: true });
    await writeFile(step.write, step.content);
  } else {
    const [program, ...args] = step.run;
    const options = { env, timeout: TOOL_TIMEOUT_MS, windowsHide: true, encoding: 'utf8' } as const;
    const { status, error, stderr } = spawnSync(program, args, options);
    if (status === 0) return undefined;
    if (step.ifFailed !== undefined) return step.ifFailed;
    throw new Error(`${program} has failed. ${error?.message ?? stderr}`.trim());
  }
  return undefined;
}
