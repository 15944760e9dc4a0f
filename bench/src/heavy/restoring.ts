// Signs in with the person's passkey in an empty browser, over the slow link, while no other device is online.
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FakeAuthenticator } from '@rockpool/client-core/testing';
import { openProfile } from '@rockpool/e2e';
import { Child } from '../harness/child.ts';
import type { Link } from '../mailbox/link-main.ts';
import { timeNamedList } from './restored-list.ts';

const SHOWN_MAX_MS = 120_000;
/** A person takes at least this long to confirm the prompt. */
const PROMPT_MS = 2_000;

declare global {
  /** Set in the page. */
  var answerPrompt: (challenge: number[], prf: number[]) => Promise<Record<string, string>>;
  var promptEndMs: number;
}

interface Restored {
  readonly origin: string;
  readonly directory: string;
  readonly passkey: FakeAuthenticator;
  /** The pools and chats, and the texts of which each has one as its newest. */
  readonly count: number;
  readonly newest: readonly string[];
}

export async function measureRestoring(
  { origin, directory, passkey, count, newest }: Restored,
  profilePath?: string,
) {
  await using running = new AsyncDisposableStack();
  const args = [join(import.meta.dirname, '../mailbox/link-main.ts')];
  const child = await Child.start({ command: process.execPath, args, servesCalls: true });
  running.defer(() => child.stop());
  const link: Link = JSON.parse(
    await child.call('listen', JSON.stringify({ port: Number(new URL(origin).port) })),
  );
  const proxy = `socks5://127.0.0.1:${link.socksPort}`;
  const context = await openProfile(await mkdtemp(join(directory, 'empty-')), { proxy });
  running.defer(() => context.close());
  const page = await context.newPage();
  // Chromium's virtual authenticator cannot be given the secret of a passkey's PRF.
  await page.exposeFunction('answerPrompt', async (challenge: number[], prf: number[]) => {
    const asked = { rpId: '', challenge: Uint8Array.from(challenge), prf: Uint8Array.from(prf) };
    const answer = Object.entries(await passkey.port(origin).authenticate(asked));
    return Object.fromEntries(
      answer.map(([name, bytes]) => [name, Buffer.from(bytes).toString('base64url')]),
    );
  });
  await page.addInitScript(replacePrompt, PROMPT_MS);
  const listMs = await timeNamedList(page, count);
  await page.setViewportSize({ width: 1100, height: 5_000 });
  await page.goto(origin);
  await page.getByText('Connecting').waitFor({ state: 'detached' });
  const devTools = await context.newCDPSession(page);
  if (profilePath !== undefined)
    await devTools.send('Profiler.enable').then(() => devTools.send('Profiler.start'));
  await page.getByRole('button', { name: 'Sign in with a passkey' }).click();
  const until = async (rows: number) => {
    const shown = page.waitForFunction(
      msIfShown,
      { rows, newest },
      { polling: 50, timeout: SHOWN_MAX_MS },
    );
    return Number(await (await shown).jsonValue());
  };
  const figures = { restoreFirstMs: await until(1), restoreMs: await until(count) };
  if (profilePath !== undefined)
    await writeFile(profilePath, JSON.stringify((await devTools.send('Profiler.stop')).profile));
  return { restoreListMs: await listMs(), ...figures };
}

/** Runs in the page. */
function msIfShown({ rows, newest }: { rows: number; newest: readonly string[] }) {
  const shown = [...document.querySelectorAll('.pool-rail-list li')].filter(
    ({ textContent }) =>
      /Pool \d|Friend \d/.test(textContent) && newest.some((text) => textContent.includes(text)),
  );
  return shown.length >= rows && performance.now() - promptEndMs;
}

/** Runs in the page. It answers as a password manager does, with plain objects. */
function replacePrompt(promptMs: number): void {
  navigator.credentials.get = async (options) => {
    const { challenge, extensions } = options?.publicKey ?? {};
    const listOf = (bytes: unknown) => [...(bytes as Uint8Array)];
    const answer = await answerPrompt(listOf(challenge), listOf(extensions?.prf?.eval?.first));
    const { credential: id = '', authData, clientData, sig, userHandle, secret } = answer;
    await new Promise((resolve) => setTimeout(resolve, promptMs));
    globalThis.promptEndMs = performance.now();
    return {
      ...{ id, type: 'public-key' },
      response: {
        authenticatorData: authData,
        clientDataJSON: clientData,
        signature: sig,
        userHandle,
      },
      getClientExtensionResults: () => ({ prf: { results: { first: secret } } }),
    };
  };
}
