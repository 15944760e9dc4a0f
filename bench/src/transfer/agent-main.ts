// A desktop agent that the bench controls: the engine with the desktop's platform. It creates its account with a fake
// passkey.
import { createHash, randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import {
  type ActionResult,
  type Broadcast,
  createRockpool,
  type FileEntry,
  type ListenerStatus,
  type Rockpool,
} from '@rockpool/client-core';
import { FakeAuthenticator } from '@rockpool/client-core/testing';
import { type DesktopPlatform, openDesktopPlatform } from '@rockpool/desktop';
import { originalSource } from '@rockpool/desktop/testing';
import { serveCalls } from '../harness/serve-calls.ts';
import { PASSPHRASE } from './agent-settings.ts';
import { FILM_TRACKS, filmChunks } from './film.ts';

const SLICE_BYTES = 2 ** 20;
const FRAMES_PER_SECOND = 25;

const [, , dataDirectory = '', direct] = process.argv;
let desktop: DesktopPlatform | undefined;
let rockpool: Rockpool | undefined;
let film: Broadcast | undefined;
let copies = 0;

serveCalls({
  async start(link) {
    const { origin, hash } = new URL(link);
    desktop = await openDesktopPlatform({
      dataDirectory,
      origin,
      arrivalFragment: hash.slice(1),
      directPort: direct === 'off' ? direct : 0,
      keyring: undefined,
      passphrases: { ask: async () => PASSPHRASE },
      onStoreFailed: (error) => {
        throw error;
      },
    });
    const passkeys = new FakeAuthenticator().port(origin);
    rockpool = createRockpool({ ...desktop.platform, passkeys });
    await until(() => engine().view().stage === 'signedOut');
    unwrap(await engine().createAccount());
    return '';
  },
  async createPool() {
    const { poolId } = unwrap(await engine().createPool('Bench'));
    return unwrap(await engine().invite(poolId)).link;
  },
  invite: async () => unwrap(await engine().invite(pool()?.id ?? '')).link,
  async connected() {
    await until(() => {
      const devices = pool()?.members.flatMap((member) => member.devices) ?? [];
      return devices.some((device) => !device.isThis && device.path === 'direct');
    });
    return '';
  },
  async sees(words) {
    const [count, path] = words.split(' ');
    await until(() => {
      const devices = pool()?.members.flatMap((member) => member.devices) ?? [];
      const online = devices.filter((device) => !device.isThis && device.path !== 'offline');
      return online.length === Number(count) && (!path || online.at(-1)?.path === path);
    });
    return '';
  },
  async reads(text) {
    await until(
      () => pool()?.entries.some((it) => it.kind === 'text' && it.text === text) === true,
    );
    return '';
  },
  async declineFiles() {
    unwrap(await engine().setFileSettings({ askAboveBytes: 0 }));
    return '';
  },
  relayedBytes: async () => `${unwrap(await engine().relaying()).usedBytes}`,
  async broadcast(bitsPerSecond) {
    const video = { codec: 'vp8', width: 960, height: 540 };
    const { push } = unwrap(await engine().startBroadcast(pool()?.id ?? '', { video }));
    const data = randomBytes(Number(bitsPerSecond) / 8 / FRAMES_PER_SECOND);
    let frame = 0;
    setInterval(() => {
      const timestampUs = (frame * 1e6) / FRAMES_PER_SECOND;
      void push([{ track: 'video', isKey: frame++ % 50 === 0, timestampUs, data }]);
    }, 1000 / FRAMES_PER_SECOND);
    return '';
  },
  async broadcastFilm(path) {
    const chunks = filmChunks(JSON.parse(await readFile(path, 'utf8')));
    film = unwrap(await engine().startBroadcast(pool()?.id ?? '', FILM_TRACKS));
    const [{ push }, startMs] = [film, performance.now()];
    void (async () => {
      for (const chunk of chunks) {
        const waitMs = startMs + chunk.timestampUs / 1000 - performance.now();
        if (waitMs > 0) await setTimeout(waitMs);
        if (!(await push([chunk])).ok) return;
      }
    })();
    return '';
  },
  async endFilm() {
    await film?.end();
    return '';
  },
  copies: () => `${copies}`,
  async listen() {
    await until(() => pool()?.broadcasts !== undefined);
    const { promise, resolve: onChunks } = Promise.withResolvers();
    const { id = '', broadcasts = [] } = pool() ?? {};
    const onStatus = (status: ListenerStatus) => {
      copies = status.copies;
    };
    unwrap(await engine().listen(id, broadcasts[0]?.id ?? '', { onChunks, onStatus }));
    await promise;
    return '';
  },
  async say(text) {
    unwrap(await engine().sendText(pool()?.id ?? '', text));
    return '';
  },
  async offer(path) {
    unwrap(await engine().offerFile(pool()?.id ?? '', await originalSource(path)));
    return '';
  },
  async waitForCompletion(name) {
    await until(() => isComplete(name));
    return '';
  },
  async digest(name) {
    const content = unwrap(await engine().openFile(pool()?.id ?? '', entry(name)?.id ?? ''));
    const hash = createHash('sha256');
    for (let offset = 0; offset < content.size; offset += SLICE_BYTES) {
      hash.update(await content.read(offset, SLICE_BYTES));
    }
    return hash.digest('hex');
  },
});

process.once('SIGTERM', async () => {
  await rockpool?.stop();
  await desktop?.close();
  process.exit();
});

function engine(): Rockpool {
  if (rockpool === undefined) throw new Error('the agent has not joined yet');
  return rockpool;
}

function unwrap<Value>(result: ActionResult<Value>): Value {
  if (result.ok) return result.value;
  throw new Error(`${result.error.code}: ${result.error.message}`);
}

/** Resolves as soon as the engine's view fulfils the condition. */
function until(condition: () => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    const check = () => {
      try {
        if (!condition()) return;
        resolve();
      } catch (error) {
        reject(error);
      }
      unsubscribe();
    };
    const unsubscribe = engine().subscribe(check);
    check();
  });
}

function pool() {
  return engine().view().pools[0];
}

function entry(name: string): FileEntry | undefined {
  const files = (pool()?.entries ?? []).filter((each) => each.kind === 'file');
  return files.find((file) => file.name === name);
}

function isComplete(name: string): boolean {
  const transfer = entry(name)?.transfer;
  if (transfer?.failure !== undefined) throw new Error(`the transfer failed: ${transfer.failure}`);
  return transfer?.state === 'complete';
}
