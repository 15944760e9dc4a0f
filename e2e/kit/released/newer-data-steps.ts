// Gives real pages what a newer version would write, and checks that they ask for an update.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { decodeServerFrame, encodeCbor } from '@rockpool/protocol';
import { accessibilityFaults } from '../browser/accessibility.ts';
import type { ClusterTest } from '../journey.ts';
import { whisper } from '../messages/message-actions.ts';
import { options } from '../options.ts';
import type { Person } from '../person.ts';

const NEWER = encodeCbor({ v: 2 });
const STORE_IS_NEWER = 'A newer version of Rockpool has stored the data on this device';

/** Both have the same pool open, in which `reader` has read `text`. Afterwards the page of `reader` does not start. */
export async function newerDataSteps(
  test: ClusterTest,
  { writer, reader, text }: { writer: Person; reader: Person; text: string },
): Promise<void> {
  const says = async (name: string, words: string) => {
    await reader.page.getByText(words).first().waitFor();
    const { shotsDirectory } = options;
    if (shotsDirectory === undefined) return;
    await reader.page.screenshot({ path: join(shotsDirectory, `newer-${name}.png`) });
  };

  await test.step('a whisper of a newer version asks for an update', async () => {
    await reader.rename('Reader');
    await writer.page.evaluate(encryptNextAsNewer);
    await writer.add('Whisper to a member');
    await writer.page.getByRole('dialog').getByRole('button', { name: 'Reader' }).click();
    await whisper(writer, 'from the future');
    await says('whisper', 'wrote something that this version cannot show. Update');
  });

  await test.step('a statement of a newer version asks for an update', async () => {
    await reader.page.routeWebSocket(/\/ws\b/, (socket) => {
      socket.connectToServer().onMessage((bytes) => socket.send(withNewerStatement(bytes)));
    });
    await reader.reload();
    await reader.reads(text);
    await says('statement', 'this version of Rockpool cannot read. Update');
    assert.deepEqual(await accessibilityFaults(reader.page), []);
  });

  await test.step('stored data of a newer version asks for an update', async () => {
    // A page without an engine, which would otherwise write to the database too.
    const idle = new URL('/livez', reader.page.url()).href;
    const changes = { account: { row: 'account' }, store: { row: 'storeVersion' }, database: {} };
    for (const [name, change] of Object.entries(changes)) {
      await reader.open(idle);
      await reader.page.evaluate(storeAsNewer, { ...change, value: [...NEWER] });
      await reader.open(new URL('/', idle).href);
      await says(name, STORE_IS_NEWER);
      await reader.page.getByText('Update Rockpool.').waitFor();
    }
  });
}

function withNewerStatement(bytes: string | Buffer): string | Buffer {
  const read = typeof bytes === 'string' ? undefined : decodeServerFrame(new Uint8Array(bytes));
  if (read?.ok && read.value.type === 'chains') {
    // A device fetches each chain that differs and comes without entries.
    const differing = Array.from({ length: read.value.count }, (_, at) => [at, [], 0]);
    return Buffer.from(encodeCbor({ ...read.value, differing }));
  }
  if (!read?.ok || read.value.type !== 'chain' || read.value.chain !== 'pool') return bytes;
  const chainEntries = [...read.value.links, { envelope: NEWER, time: Date.now() }];
  return Buffer.from(encodeCbor({ ...read.value, links: chainEntries }));
}

/** Runs in the page. Raises `v` in the next content that is encrypted, which canonical CBOR has as its first field. */
function encryptNextAsNewer(): void {
  const { subtle } = crypto;
  const encrypt = subtle.encrypt.bind(subtle);
  subtle.encrypt = (algorithm, key, data) => {
    const isText = data instanceof Uint8Array && new TextDecoder().decode(data).includes('future');
    if (!isText) return encrypt(algorithm, key, data);
    subtle.encrypt = encrypt;
    return encrypt(algorithm, key, data.with(3, 2));
  };
}

/** Runs in the page. Without a row, it raises the version of the database. */
async function storeAsNewer({ row, value }: { row?: string; value: number[] }): Promise<void> {
  const result = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  const database = await result(indexedDB.open('rockpool', row === undefined ? 2 : 1));
  if (row !== undefined) {
    const rows = database.transaction('rows', 'readwrite').objectStore('rows');
    // Each row must stop the page by itself.
    rows.delete('account');
    rows.put(Uint8Array.from(value), row);
    await new Promise((resolve) => rows.transaction.addEventListener('complete', resolve));
  }
  database.close();
}
