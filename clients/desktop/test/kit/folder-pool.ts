// A pool of whole engines over fakes, in which computers keep a folder in real directories and phones are its guests. Virtual time
// passes in small steps while a test waits, because the folders use real timers.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type ActionResult, Log } from '@rockpool/client-core';
import {
  Engine,
  fileOf,
  rockpoolOf,
  TestClient,
  type TestDevice,
  TestWorld,
} from '@rockpool/client-core/testing';
import { rowsFor } from '../../src/features/shared-folders/folder-actions.ts';
import { devicesOf, stateOf } from '../../src/features/shared-folders/folder-facts.ts';
import type { FolderRequest } from '../../src/features/shared-folders/folder-request.ts';
import { KeptFolders } from '../../src/features/shared-folders/kept-folders.ts';
import { SharedFolders } from '../../src/features/shared-folders/shared-folders.ts';
import { TIMING, treeOf } from './folder-devices.ts';
import { shortDirectory } from './short-directory.ts';

const STEP_MS = 50;
const WAIT_MAX_MS = 60_000;

export class Member {
  readonly name: string;
  readonly isComputer: boolean;
  readonly root: string;
  readonly device: TestDevice;
  /** Makes it an always-on device from its next start on. */
  diskLimitBytes: number | undefined;
  readonly #pool: FolderPool;
  #running:
    | { client: TestClient; folders?: SharedFolders; kept?: KeptFolders | undefined }
    | undefined;

  constructor(pool: FolderPool, name: string, isComputer: boolean, samePerson?: Member) {
    this.#pool = pool;
    this.name = name;
    this.isComputer = isComputer;
    this.root = join(pool.directory, name);
    this.device = pool.world.device(samePerson?.device.authenticator);
    if (isComputer) this.device.kind = 'desktop';
    this.device.poolsSleep = !isComputer;
    mkdirSync(this.root);
  }

  get isOn(): boolean {
    return this.#running !== undefined;
  }

  get client(): TestClient {
    return required(this.#running).client;
  }

  get folders(): SharedFolders {
    return required(this.#running?.folders);
  }

  get folder() {
    return required([...this.folders.joined.values()][0]);
  }

  get state() {
    return stateOf(this.folders, this.folder);
  }

  get others() {
    return devicesOf(this.folders, this.folder);
  }

  /** The folder as a guest sees it. */
  get shown() {
    return this.client.view.pools[0]?.onDemandFolders?.[0];
  }

  /** The bytes of all files that its engine stores. */
  async storedBytes(): Promise<number> {
    const { blobs } = this.device;
    const sizes = await Promise.all((await blobs.names()).map((name) => blobs.size(name)));
    return sizes.reduce<number>((sum, size = 0) => sum + size, 0);
  }

  async start(fragment = ''): Promise<void> {
    const [tab, { world }] = [{}, this.#pool];
    const platform = this.device.platform(fragment, tab);
    const dataDirectory = `${this.root}.data`;
    const limit = this.diskLimitBytes;
    const kept = limit
      ? new KeptFolders(dataDirectory, limit, new Log(undefined, 'test'))
      : undefined;
    const folders = this.isComputer
      ? await SharedFolders.load({
          ...{ store: this.device.store, dataDirectory, timing: TIMING },
          ...(kept && { keptDirectory: kept.directory, openTree: kept.openTree }),
        })
      : undefined;
    if (folders) kept?.start(folders);
    const ports = folders && { topics: folders.topics, onFolderMail: folders.onFolderMail };
    const engine = new Engine({ ...platform, ...ports });
    const client = new TestClient(world, rockpoolOf(engine), tab, engine);
    this.#running = { client, kept, ...(folders && { folders }) };
    await this.#pool.pass(1_000);
    client.rockpool.setActivePool(client.view.pools[0]?.id);
  }

  async stop(): Promise<void> {
    const { client, folders, kept } = this.#running ?? {};
    this.#running = undefined;
    await this.#pool.during(kept?.stop().then(() => folders?.close()) ?? folders?.close());
    await client?.stop();
  }

  /** Nothing leaves it any more, and nobody is told. */
  async losePower(): Promise<void> {
    const { peers, cluster } = this.#pool.world;
    for (const network of [peers, cluster]) network.losePower(this.client.tab);
    cluster.keepOut(this.client.tab);
    await this.stop();
  }

  /** With the person's passkey. */
  async signIn(): Promise<void> {
    const { client } = this;
    await client.succeeds(client.rockpool.signIn());
    await this.#pool.until('it has the pool', () => client.view.pools.length > 0);
    client.rockpool.setActivePool(client.pool.id);
  }

  write(path: string, content: string | Uint8Array): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), content);
  }

  remove(path: string): void {
    rmSync(join(this.root, path), { recursive: true, force: true });
  }

  /** Undefined if it changes while it is read. */
  tree(): Record<string, string> | undefined {
    try {
      return treeOf(this.folder.settings.root);
    } catch {
      return undefined;
    }
  }

  holds(tree: Record<string, string>): Promise<void> {
    const describe = () => JSON.stringify([this.state, this.tree()]).slice(0, 500);
    return this.#pool.until(describe, () => isDeepStrictEqual(this.tree(), tree));
  }

  /** Resolves when all that it has for computers that are off is in the mailbox. */
  async leavesChanges(): Promise<void> {
    await this.#pool.during(this.folder.scanNow());
    const { owed } = this.folder.context.ledger;
    const lacking = () => owed.copies().filter((copy) => owed.to(copy).size > 0).length;
    const isLeft = () => lacking() === this.others.filter((it) => it.isInMailbox).length;
    await this.#pool.until(
      () => JSON.stringify([this.state, this.others]),
      () => this.state !== 'working' && isLeft(),
    );
    await this.#pool.pass(3_000);
  }

  /** Resolves when the mailbox has all its batches for guests. */
  async uploadsForOnDemandDevices(): Promise<void> {
    await this.#pool.during(this.folder.scanNow());
    const { bundles } = required(this.folders.mailOf(this.client.pool.id));
    await this.#pool.until('all is left for guests', () => {
      const all = bundles.forOnDemandDevices(this.folder.settings.id);
      const uploaded = all.filter((it) => !bundles.isOwn(it) || bundles.isUploaded(it));
      const named = new Set(uploaded.flatMap(({ batches }) => batches));
      // A file that has just been written is read only after the scan.
      return (
        !this.folder.isBusy && this.folder.context.ledger.batches.ids().every((id) => named.has(id))
      );
    });
    await this.#pool.pass(3_000);
  }

  ask(request: FolderRequest) {
    const context = { rockpool: this.client.rockpool, folders: this.folders };
    return this.#pool.during(rowsFor(context, request, AbortSignal.timeout(WAIT_MAX_MS)));
  }

  share(more: Partial<FolderRequest> = {}) {
    return this.ask({
      action: 'share',
      path: this.root,
      name: 'Club',
      pool: this.client.pool.id,
      ...more,
    });
  }

  async join(more: Partial<FolderRequest> = {}) {
    await this.#pool.until('the folder is offered', () => this.folders.offered().length > 0);
    return this.ask({ action: 'join', folder: 'Club', path: this.root, ...more });
  }

  /** Runs a guest's action on the folder. Throws the code if it fails. */
  async act<T>(
    action: (
      rockpool: TestClient['rockpool'],
      pool: string,
      folder: string,
    ) => Promise<ActionResult<T>>,
  ): Promise<T> {
    await this.#pool.until('the folder is shown', () => this.shown !== undefined);
    const { rockpool, pool } = this.client;
    const result = await this.#pool.during(action(rockpool, pool.id, this.shown?.id ?? ''));
    if (!result.ok) throw new Error(result.error.code);
    return result.value;
  }

  list(listing: { readonly path?: string; readonly words?: string; readonly link?: string } = {}) {
    return this.act((it, ...folder) => it.listFolder(...folder, { count: 100, ...listing }));
  }

  /** Resolves when the guest's list of the directory has these names. */
  async lists(names: readonly string[], path = ''): Promise<void> {
    let listed: readonly string[] = [];
    await this.#pool.until(
      () => listed.join(),
      async () => {
        listed = (await this.list({ path })).rows.map((row) => row.path);
        return isDeepStrictEqual(listed, names);
      },
    );
  }

  add(path: string, content: string | Uint8Array, ifTaken?: 'replace' | 'refuse') {
    const [name = '', ...above] = path.split('/').reverse();
    const file = fileOf(name, typeof content === 'string' ? Buffer.from(content) : content);
    const directory = above.reverse().join('/');
    return this.act((it, ...folder) =>
      it.addToFolder(...folder, directory, file, undefined, ifTaken),
    );
  }

  async read(path: string, isEarlier = false): Promise<Buffer> {
    const file = await this.act((it, ...folder) => it.openFolderFile(...folder, path, isEarlier));
    return Buffer.from(await this.#pool.during(file.read(0, file.size)));
  }
}

export class FolderPool {
  readonly world = new TestWorld();
  readonly mailbox = this.world.cluster.mailbox;
  readonly directory: string;
  /** Called after each step of time. */
  onStep: (() => void) | undefined;
  readonly #members: Member[] = [];

  private constructor(directory: string) {
    this.directory = directory;
  }

  /** Each is a person of their own, and is on. Names that begin with "phone" are guests. */
  static async of<Name extends string>(
    test: Parameters<typeof shortDirectory>[0],
    names: readonly Name[],
    { hasMailbox = true } = {},
  ) {
    const pool = new FolderPool(shortDirectory(test));
    const members = pool.#members;
    test.teardown(() => pool.only());
    pool.mailbox.state = 'up';
    for (const name of names) await pool.add(name, hasMailbox);
    await pool.pass(10_000);
    const named = Object.fromEntries(names.map((name, at) => [name, members[at]]));
    return { pool, ...(named as Record<Name, Member>) };
  }

  /** The first one makes the pool. It must be on for a later one, unless it has made the `invite` before. */
  async add(name: string, hasMailbox = true, invite?: string): Promise<Member> {
    const [member, [owner]] = [new Member(this, name, !name.startsWith('phone')), this.#members];
    this.#members.push(member);
    await member.start(
      invite ?? (await owner?.client.inviteFragment()) ?? this.world.adminFragment,
    );
    const { client } = member;
    await client.succeeds(client.rockpool.createAccount());
    if (!owner) await client.succeeds(client.rockpool.createPool('Harbour'));
    if (!owner) await client.succeeds(client.rockpool.setMailbox(client.pool.id, hasMailbox));
    client.rockpool.setActivePool(client.pool.id);
    return member;
  }

  /** An empty device of the same person, which is off. */
  furtherDevice(name: string, of: Member): Member {
    const member = new Member(this, name, !name.startsWith('phone'), of);
    this.#members.push(member);
    return member;
  }

  /** The bytes of the files in the mailbox. */
  get fileBytes(): number {
    const files = this.mailbox.disk.items.filter(({ kind }) => kind === 'file');
    return files.reduce((sum, { data }) => sum + data.length, 0);
  }

  /** Stops all others first, so that they are never on together with these. */
  async only(...members: readonly Member[]): Promise<void> {
    for (const it of this.#members) if (it.isOn && !members.includes(it)) await it.stop();
    for (const it of members) if (!it.isOn) await it.start();
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.world.time.nowMs() + ms;
    await this.until('time has passed', () => this.world.time.nowMs() >= endMs);
  }

  async until(what: string | (() => string), holds: () => boolean | Promise<boolean>) {
    for (const endMs = Date.now() + WAIT_MAX_MS; !(await holds()); ) {
      if (Date.now() > endMs)
        throw new Error(`timed out: ${typeof what === 'string' ? what : what()}`);
      await this.world.time.pass(STEP_MS);
      await sleep(1);
      this.onStep?.();
    }
  }

  async during<T>(work: T | Promise<T>): Promise<T> {
    let isDone = false;
    void Promise.allSettled([work]).then(() => {
      isDone = true;
    });
    await this.until('the work is done', () => isDone);
    return work;
  }
}

function required<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('the device is off, or has no folder');
  return value;
}
