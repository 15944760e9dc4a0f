// Runs `npm run examples`, and uses its apps.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Person } from '../person.ts';

export const REPOSITORY = join(import.meta.dirname, '..', '..', '..');
const VITE = join(REPOSITORY, 'node_modules', 'vite', 'bin', 'vite.js');

/** `enter` is put before the command, for a network namespace. */
export async function serveExamples(server: string, enter: readonly string[] = [], port = 0) {
  const [program = '', ...args] = [
    ...enter,
    process.execPath,
    VITE,
    'examples',
    '--port',
    `${port}`,
  ];
  const env = { ...process.env, SERVER: server, FORCE_COLOR: undefined, NO_COLOR: '1' };
  const vite = spawn(program, args, { cwd: REPOSITORY, env, stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(vite, 'close');
  let output = '';
  const origin = await new Promise<string>((resolve, reject) => {
    void closed.then(() => reject(new Error(`the examples did not start: ${output}`)), reject);
    vite.stdout.on('data', (text) => {
      output += text;
      const [, found] = /(http:\/\/localhost:\d+)\//.exec(output) ?? [];
      if (found) resolve(found);
    });
  });
  return {
    origin,
    async [Symbol.asyncDispose]() {
      vite.kill('SIGKILL');
      await closed;
    },
  };
}

export async function statusSays({ page }: Person, words: string): Promise<void> {
  await page.getByRole('status').filter({ hasText: words }).waitFor();
}

export async function addItem(person: Person, text: string): Promise<void> {
  await person.page.getByRole('textbox', { name: 'New item' }).fill(text);
  await person.press('Add');
}

export const itemOf = ({ page }: Person, name: string) => page.getByRole('checkbox', { name });

export async function startCamera(person: Person): Promise<void> {
  await person.page.context().grantPermissions(['camera', 'microphone']);
  await person.press('Start my camera');
}

/** Waits until this member's video has shown further frames. */
export async function seesMoving({ page }: Person, name: string): Promise<void> {
  const seen = await page.evaluateHandle(() => new Map<HTMLVideoElement, number>());
  await page.waitForFunction(
    ([name, first]) => {
      const tile = [...document.querySelectorAll('figure')].find(
        (it) => it.textContent?.trim() === name,
      );
      const video = tile?.querySelector('video');
      if (!video) return false;
      const frames = video.getVideoPlaybackQuality().totalVideoFrames;
      if (!first.has(video)) first.set(video, frames);
      return video.videoWidth > 0 && !video.paused && frames > first.get(video)! + 3;
    },
    [name, seen] as const,
    { polling: 200 },
  );
}
