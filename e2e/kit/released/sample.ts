// What the writer and the reader of released data agree on. Kept data contains these values, so never change one.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { type CommandResult, runCommand } from '@rockpool/desktop/testing';
import { freeTcpPorts } from '@rockpool/server';
import { eventually } from '../waiting.ts';

/** Fixed, because browsers keep their data by origin. */
export const PORT = 27480;
/** The people's own files. Fixed, because agents store absolute paths. Only who listens on PORT may use it. */
export const HOME = '/tmp/rockpool-released-home';
/** The pool with all that the first release could not store. */
export const HARBOUR = 'Harbour';
export const NOTICES = 'Notices';
/** Only this pool has a mailbox, which would otherwise bring a device what its own data lacks. */
export const POST = 'Post';
/** Two blocks. */
export const MAILED_FILE = { name: 'parcel.bin', content: 'kelp '.repeat(53_000) };
export const READER = 'archivist';
export const TEXTS = {
  question: 'Who brings the bucket?',
  answer: 'I do',
  edited: 'I do, and boots',
  mistake: 'a mistake',
  whisper: 'a secret cake',
  ofRemoved: 'Cem was here',
  note: 'milk and bread',
  sharedDraft: 'buy stamps',
  whisperDraft: 'half a secret',
  lockedDraft: 'half a thought behind the lock',
  windowDraft: 'half a thought in the window',
  onBoard: 'Low water',
  oldPlan: 'the first plan',
  plan: 'the second, better plan',
  letter: 'left in the mailbox',
  poll: 'Which day?',
  imported: 'The key is under the geranium',
  unsent: 'sent, but not yet stored',
} as const;

const READY_TIMEOUT_MS = 120_000;

export async function emptyHome(): Promise<void> {
  await rm(HOME, { recursive: true, force: true });
  await mkdir(HOME, { mode: 0o700 });
}

export async function outputOf(command: Promise<CommandResult>): Promise<string> {
  const { code, out, errors } = await command;
  assert.equal(code, 0, errors + out);
  return out.trim();
}

/** Runs a cluster of one node while `use` gives it commands. */
export async function withNode(
  rockpool: readonly string[],
  directory: string,
  use: (run: (args: readonly string[]) => Promise<CommandResult>) => Promise<unknown>,
): Promise<void> {
  const [http, peer] = await freeTcpPorts(2);
  const env = {
    ROCKPOOL_PUBLIC_ORIGIN: `http://localhost:${PORT}`,
    ROCKPOOL_DATA: directory,
    ROCKPOOL_HTTP_ADDRESS: '127.0.0.1',
    ROCKPOOL_HTTP_PORT: String(http),
    ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
    ROCKPOOL_PEER_PORT: String(peer),
    ROCKPOOL_STUN_PORT: '0',
    ROCKPOOL_METRICS_PORT: '0',
    ROCKPOOL_LOG_LEVEL: 'error',
  };
  const [program = '', ...args] = rockpool;
  const node = spawn(program, [...args, 'node'], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  const closed = once(node, 'close');
  try {
    const readyz = `http://127.0.0.1:${http}/readyz`;
    await eventually(async () => assert.ok((await fetch(readyz)).ok), READY_TIMEOUT_MS);
    await use((command) => runCommand(command, { rockpool, env }));
  } finally {
    node.kill();
    await closed;
  }
}

/**
 * Runs in the page. Chromium exports a virtual passkey without the key of its secrets (the extension `prf`), so here
 * the secret is the hash of the salt.
 */
export function repeatablePasskeySecrets(): void {
  const { credentials } = navigator;
  if (credentials === undefined) return;
  for (const name of ['create', 'get'] as const) {
    const ask = credentials[name].bind(credentials);
    const replaced = async (options?: CredentialCreationOptions & CredentialRequestOptions) => {
      const answer = await ask(options);
      const salt = options?.publicKey?.extensions?.prf?.eval?.first;
      if (answer === null || salt === undefined) return answer;
      const prf = { results: { first: await crypto.subtle.digest('SHA-256', salt) } };
      return Object.assign(answer, { getClientExtensionResults: () => ({ prf }) });
    };
    Object.assign(credentials, { [name]: replaced });
  }
}
