// Runs in a real browser: the contract suites for this client's adapters, and one end of a connection to
// another platform. e2e/ serves the page and controls it.

import type { IcePaths } from '@rockpool/client-core';
import {
  blobSuite,
  Side,
  type SuiteTest,
  storeSuite,
  transportSuite,
} from '@rockpool/client-core/suites';
import { browserBlobs } from '../src/platform/adapters/blobs.ts';
import { LOCKED_DATABASE, openDatabase } from '../src/platform/adapters/database.ts';
import { browserKeyStore } from '../src/platform/adapters/key-store.ts';
import { cipherWithKey } from '../src/platform/adapters/lock/cipher.ts';
import { encryptedBlobs } from '../src/platform/adapters/lock/encrypted-blobs.ts';
import { encryptedStore } from '../src/platform/adapters/lock/encrypted-store.ts';
import { browserPeers } from '../src/platform/adapters/peer-connections.ts';
import {
  fillReserve,
  RESERVE_NAME,
  releaseReserveWhenFull,
} from '../src/platform/adapters/reserve.ts';
import { openStoreAsOwner } from '../src/platform/adapters/store.ts';
import { storedOriginals } from '../src/platform/adapters/stored-originals.ts';
import { changeState } from '../src/platform/service-worker/notifications.ts';

/** One assertion, or one test that threw. */
export interface Outcome {
  readonly title: string;
  readonly ok: boolean;
  readonly detail: string;
}

/** A minimal test runner: runs tests one after another and collects their results. */
class PageTest implements SuiteTest {
  readonly outcomes: Outcome[];
  readonly #title: string;
  #last: Promise<void> = Promise.resolve();

  constructor(title: string, outcomes: Outcome[]) {
    this.#title = title;
    this.outcomes = outcomes;
  }

  test(name: string, run: (t: SuiteTest) => Promise<void>): void {
    const inner = new PageTest(name, this.outcomes);
    this.#last = this.#last.then(async () => {
      try {
        await run(inner);
        inner.#note(true, 'ended');
      } catch (error) {
        inner.#note(false, String(error));
      }
    });
  }

  ok(found: unknown, what = 'should hold'): void {
    this.#note(Boolean(found), what);
  }

  equal(found: unknown, wanted: unknown, what = ''): void {
    this.#note(Object.is(found, wanted), `${what} ${String(found)} is not ${String(wanted)}`);
  }

  same(found: unknown, wanted: unknown, what = ''): void {
    const [left, right] = [JSON.stringify(found), JSON.stringify(wanted)];
    this.#note(left === right, `${what} ${left} is not ${right}`);
  }

  async done(): Promise<readonly Outcome[]> {
    await this.#last;
    return this.outcomes;
  }

  #note(ok: boolean, detail: string): void {
    this.outcomes.push({ title: this.#title, ok, detail });
  }
}

type Suite = 'store' | 'blobs' | 'locked store' | 'locked blobs' | 'transport';

async function run(suite: Suite): Promise<readonly Outcome[]> {
  const t = new PageTest(suite, []);
  if (suite === 'store') storeSuite(t, openStorePlace);
  else if (suite === 'locked store') storeSuite(t, openLockedStorePlace);
  else if (suite === 'blobs') blobSuite(t, openBlobPlace);
  else if (suite === 'locked blobs') blobSuite(t, openLockedBlobPlace);
  else transportSuite(t, { left: browserPeers, right: browserPeers });
  return t.done();
}

async function openStorePlace(name?: string) {
  let database = await openDatabase(name);
  const own = () => openStoreAsOwner(database, crypto.getRandomValues(new Uint8Array(16)));
  return {
    store: await own(),
    async reopen() {
      await database.close();
      database = await openDatabase(name);
      return own();
    },
    close: () => database.close(),
  };
}

async function openBlobPlace() {
  let blobs = browserBlobs();
  return {
    blobs,
    async reopen() {
      blobs.close();
      blobs = browserBlobs();
      return blobs;
    },
    close: async () => blobs.close(),
  };
}

const cipher = cipherWithKey(new Uint8Array(32));

async function openLockedStorePlace() {
  const place = await openStorePlace(LOCKED_DATABASE);
  return {
    store: encryptedStore(place.store, await cipher),
    reopen: async () => encryptedStore(await place.reopen(), await cipher),
    close: place.close,
  };
}

async function openLockedBlobPlace() {
  const place = await openBlobPlace();
  const encrypted = async (blobs: typeof place.blobs) =>
    encryptedBlobs({ ...blobs, names: async () => (await blobs.names?.()) ?? [] }, await cipher);
  return {
    blobs: await encrypted(place.blobs),
    reopen: async () => encrypted(await place.reopen()),
    close: place.close,
  };
}

/** Tests access to a file that a suspended tab has locked. */
async function heldElsewhere() {
  const [sleeping, awake] = [browserBlobs(), browserBlobs()];
  await sleeping.write('e1', 0, Uint8Array.of(1, 2, 3));
  const read = [...(await awake.read('e1', 1, 2))];
  const size = await awake.size('e1');
  const write = () =>
    awake.write('e1', 0, Uint8Array.of(9)).then(
      () => true,
      () => false,
    );
  const written = await write();
  // Other files are available without a delay.
  await awake.write('e2', 0, Uint8Array.of(1));
  sleeping.close();
  await until(async () => await write());
  const later = [...(await awake.read('e1', 0, 3))];
  await Promise.all([awake.remove('e1'), awake.remove('e2')]);
  awake.close();
  return { read, size, written, later };
}

/** Reads from each database while every transaction is aborted, as when the site's data is cleared. */
async function readWhileAborted() {
  const { store } = await openStorePlace();
  const keys = browserKeyStore(await openDatabase());
  const real = IDBDatabase.prototype.transaction;
  IDBDatabase.prototype.transaction = function (...options) {
    const transaction = real.apply(this, options);
    queueMicrotask(() => transaction.abort());
    return transaction;
  };
  const reads = await Promise.allSettled([
    changeState((state) => state),
    store.get('a'),
    store.list('a'),
    keys.get('a'),
    storedOriginals.all(),
  ]);
  await shortDelay();
  return reads.map(({ status }) => status);
}

/** Fills the disk with files, and then writes a message. */
async function fillDevice() {
  const blobs = browserBlobs();
  await fillReserve(blobs);
  const held = await blobs.size(RESERVE_NAME);
  let told = 0;
  const retryWhenFull = releaseReserveWhenFull(blobs, () => told++);
  // Fill up to the last bytes by retrying with smaller pieces.
  let at = 0;
  for (let piece = 1 << 20; piece >= 1; ) {
    const fits = await blobs.write('f1', at, new Uint8Array(piece)).then(
      () => true,
      () => false,
    );
    if (fits) at += piece;
    else piece >>= 1;
  }
  // Open the database only now: Chromium caches its free space for a while.
  const { store, close } = await retryWhenFull(() => openStorePlace());
  await retryWhenFull(() => store.write([['full/a', new Uint8Array(64 * 1024)]]));
  const kept = (await store.get('full/a'))?.length;
  await blobs.remove('f1');
  await close();
  return { held, told: told > 0, kept, reserveLeft: await blobs.size(RESERVE_NAME) };
}

/** The page's end of a connection to another platform. It sends every frame back. */
function echo(begins: boolean, say: Side['sendSignal'], paths?: IcePaths): Side {
  const side = new Side(browserPeers, false, {}, paths);
  side.sendSignal = say;
  const answer = (line: ReturnType<Side['channel']>) => {
    const { onMessage } = line.events;
    line.events.onMessage = (frame) => {
      onMessage(frame);
      line.channel?.send(frame);
    };
  };
  answer(side.channel('bulk'));
  if (begins) side.create('bulk');
  return side;
}

/** Opens channels, on which the other end speaks first. Counts those whose first frame was lost. */
async function greet(count: number, onConnected: () => Promise<void>): Promise<number> {
  const [left, right] = [new Side(browserPeers, false), new Side(browserPeers, true)];
  const first = left.create('first');
  left.connectSignals(right);
  await first.until('open', () => first.isOpen);
  await onConnected();
  let lost = 0;
  for (let at = 0; at < count; at++) {
    const other = right.channel(`${at}`);
    other.events.onOpen = () => other.channel?.send(Uint8Array.of(1));
    other.events.onMessage = () => other.channel?.send(Uint8Array.of(2));
    const line = left.create(`${at}`);
    line.events.onOpen = () => line.channel?.send(Uint8Array.of(0));
    await line.until('a frame arrives', () => line.received.length > 0);
    if (line.received[0]?.[0] !== 1) lost++;
  }
  return lost;
}

type TurnAccess = NonNullable<IcePaths['turn']>;

/** Connects two ends in this page through a relay, and renews the credentials of one. */
async function renew(first: TurnAccess, second: TurnAccess) {
  const [left, right] = [false, true].map((polite) => {
    return new Side(browserPeers, polite, {}, { stun: [], turn: first, relayOnly: true });
  }) as [Side, Side];
  const line = left.create('bulk');
  const other = right.channel('bulk');
  left.connectSignals(right);
  for (const each of [line, other]) await each.until('open', () => each.isOpen);
  const before = ufragOf(left.sdp);
  const taken = left.connection.takePaths({ stun: [], turn: second, relayOnly: true });
  left.connection.restartIce();
  await until(
    async () => ufragOf(left.sdp) !== before && left.connection.signalingState === 'stable',
  );
  line.channel?.send(Uint8Array.of(1));
  await other.until('it arrives', () => other.received.length === 1);
  // Statistics are updated shortly after the first bytes. The calling test has a deadline.
  await until(async () => (await left.connection.stats()).relayed);
  return { taken, relayed: true, echoed: true, before, after: ufragOf(left.sdp) };
}

/** This file runs in a page, which cannot load the helper of the other tests. */
async function until(holds: () => Promise<unknown>): Promise<void> {
  const deadline = AbortSignal.timeout(60_000);
  while (!(await holds())) {
    deadline.throwIfAborted();
    await shortDelay();
  }
}

function shortDelay(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 20));
}

function ufragOf(sdp = ''): string {
  return /^a=ice-ufrag:(.*)$/m.exec(sdp)?.[1] ?? '';
}

const proxy = { run, heldElsewhere, readWhileAborted, fillDevice, echo, greet, renew };
declare global {
  interface Window {
    /** The interface for the test that controls this page. */
    ports: typeof proxy;
  }
}
window.ports = proxy;
