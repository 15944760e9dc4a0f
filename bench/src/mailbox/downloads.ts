// How fast a device gets a file from the mailbox, and how fast the same bytes come by plain HTTPS. Both end on the disk.
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setDefaultCACertificates } from 'node:tls';
import { fileOf } from '@rockpool/client-core/testing';
import { nodeHttp } from '@rockpool/desktop/testing';
import type { Sample } from '../harness/bench.ts';
import { writeRandomFile } from '../transfer/random-file.ts';
import { succeed } from './engine-device.ts';
import { ownerWithMailbox, type Setting, startSetting } from './setting.ts';

const MIB_PER_SECOND_OF_BENCH = 16;

export async function mailboxDownloads(seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const setting = await startSetting(running);
  const { owner, invite } = await ownerWithMailbox(setting);
  const reader = await setting.device('reader');
  await reader.createAccount(invite);
  await owner.say('welcome');
  await reader.untilPool('the pool has come', ({ mailbox }) => mailbox?.isOn === true);
  succeed(await reader.rockpool.setFileSettings({ askAboveBytes: 1 }));
  return await overSlowLink(setting, seconds, async (origin, path) => {
    await reader.stop();
    // Each link gets another content, because a device does not fetch what it has.
    const content = await readFile(path);
    content.write(origin);
    succeed(await owner.rockpool.offerFile(owner.poolId, fileOf(origin.slice(-5), content)));
    await owner.untilUploaded();
    const id = owner.rockpool.view().pools[0]?.files.at(-1)?.id ?? '';
    await owner.stop();
    reader.start({ http: nodeHttp(origin) });
    await reader.untilPool('the card has come', ({ files }) => files.some((it) => it.id === id));
    const startMs = performance.now();
    succeed(await reader.rockpool.fetchFile(reader.poolId, id));
    await reader.untilPool('the file has come', ({ files }) =>
      files.some((it) => it.id === id && it.transfer.state === 'complete'),
    );
    const tookMs = performance.now() - startMs;
    await reader.stop();
    owner.start();
    await owner.untilPool('the owner is back', () => true);
    return tookMs;
  });
}

export async function plainDownloads(seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const setting = await startSetting(running);
  return await overSlowLink(setting, seconds, async (origin) => {
    const startMs = performance.now();
    const [answer] = await once(get(`${origin}/plain`), 'response');
    await pipeline(answer, createWriteStream(join(setting.directory, 'copy'), { flush: true }));
    return performance.now() - startMs;
  });
}

/** `download` resolves to its milliseconds. */
async function overSlowLink(
  { directory, link }: Setting,
  seconds: number,
  download: (origin: string, path: string) => Promise<number>,
): Promise<Sample> {
  const mib = MIB_PER_SECOND_OF_BENCH * seconds;
  const path = await writeRandomFile(directory, mib * 2 ** 20);
  setDefaultCACertificates([link.certificate]);
  const ms = await download(`https://localhost:${link.slowPort}`, path);
  return { downloadMiBPerSecond: (1000 * mib) / ms };
}
