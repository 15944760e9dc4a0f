// Opens rare.json.br of each released commit. The engine is judged only by its view, its actions and its ports.

import { X509Certificate } from 'node:crypto';
import { type BigIntStats, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { stopAll, textsOf } from '@rockpool/client-core/testing';
import { decodeCbor, toHex } from '@rockpool/protocol';
import { readConfig } from '@rockpool/server';
import t from 'tap';
import { readAlwaysOn } from '../../cli/src/always-on-options.ts';
import { serviceOf } from '../../cli/src/service/services.ts';
import { stateOf } from '../../cli/src/service/unit-file.ts';
import { begunSchema } from '../../clients/core/src/features/shared-folders/backup/backup-sender.ts';
import { UPLOAD_STATE_KEY } from '../../clients/core/src/features/shared-folders/backup/stored-folder.ts';
import { unpackBundle } from '../../clients/core/src/features/shared-folders/bundle-file.ts';
import { sharedSecrets } from '../../clients/core/src/features/welcome/shared-secrets.ts';
import { loadUnread } from '../../clients/core/src/pool/unread/stored-unread.ts';
import { isUploaded } from '../../clients/core/testing/apart.ts';
import { joinsUnasked } from '../../clients/desktop/src/agent/joins-unasked.ts';
import { LostOriginals } from '../../clients/desktop/src/features/files/lost-originals.ts';
import { OwnReceiver } from '../../clients/desktop/src/features/nearby/own-receiver.ts';
import { AccessEnds } from '../../clients/desktop/src/features/paid-access/access-ends.ts';
import { HEAD_ROWS } from '../../clients/desktop/src/features/shared-folders/bundles/backup.ts';
import { Owed } from '../../clients/desktop/src/features/shared-folders/bundles/owed.ts';
import { loadSettings } from '../../clients/desktop/src/features/shared-folders/folder-settings.ts';
import { FormerVersions } from '../../clients/desktop/src/features/shared-folders/former-versions.ts';
import { Rows } from '../../clients/desktop/src/features/shared-folders/rows.ts';
import { InPlaceOriginals } from '../../clients/desktop/src/platform/adapters/in-place-originals.ts';
import { openMasterKey } from '../../clients/desktop/src/platform/adapters/master-key.ts';
import { isRestoredCopy } from '../../clients/desktop/src/platform/adapters/store-marker.ts';
import { decodeOriginal, stampOf } from '../../clients/desktop/src/platform/originals/original.ts';
import { OwnMedia } from '../../clients/web/src/features/calls/own-media.ts';
import { chosenLanguage } from '../../clients/web/src/platform/language/choice.ts';
import { KeptFiles } from '../../clients/web/src/shell/composer/kept-files.ts';
import { branchEvidenceRow } from '../../server/src/directory/branch-rows.ts';
import { endedPassesRow } from '../../server/src/directory/ended-passes.ts';
import {
  collectedChains,
  overruledChainEntries,
} from '../../server/src/directory/grace-queries.ts';
import { prefixOf } from '../../server/src/directory/keys.ts';
import { restoredPushKeysRow } from '../../server/src/directory/push-key-row.ts';
import { pairingTries, pendingAccount, userState } from '../../server/src/directory/queries.ts';
import { outboxRow } from '../../server/src/directory/rows.ts';
import { readLauncherFile } from '../../server/src/launcher/launcher-file.ts';
import { phoneCertificate } from '../../server/src/launcher/phone-certificate.ts';
import { BlockFiles } from '../../server/src/mailbox/block-files.ts';
import { Drops } from '../../server/src/mailbox/drops.ts';
import { tableOf } from '../../server/src/mailbox/rows.ts';
import { Replica } from '../../server/src/mailbox/standby/replica.ts';
import { RestoredCluster } from '../../server/test/directory/restored-cluster.ts';
import { MemoryDisk } from '../../server/test/mailbox/sim/memory-disk.ts';
import { open, openAlone, worldOf } from '../kit/released/open-kept-device.ts';
import * as rare from '../kit/released/rare-forms.ts';

const bytes = (hex = '') => new Uint8Array(Buffer.from(hex, 'hex'));
rare.fakeNearbyNetwork();

for (const [commit, forms] of rare.rareSamples()) {
  const { ben, renewing, renewed, replacing, last, everyday, extended } = forms.devices;

  const { silenced, commanded } = forms.devices;
  if (commanded)
    t.test(`${commit}: a copy and the mark of a command's text stay`, async (t) => {
      const a = await openAlone(commanded);
      const { id = '', entries = [] } = a.view.ownPool ?? {};
      t.has(await a.succeeds(a.rockpool.readClipboard(id)), { text: '\tcopied\r\n' });
      t.ok(entries.some((it) => it.kind === 'text' && it.notifiesMe));
      await a.stop();
    });
  if (silenced)
    t.test(
      `${commit}: a pool's name, a silence, a folder's rules and an app pass stay`,
      async (t) => {
        const member = await openAlone(silenced);
        t.has(member.pool, { name: 'Reef', rules: { silenced: [member.view.me?.userId] } });
        t.same(await loadSettings(member.device.store), [rare.GUARDED_FOLDER]);
        t.has(member.view.me?.appPasses, [{ origin: 'https://app.example.org' }]);
        await member.stop();
      },
    );
  const { standby, restoredRows } = forms;
  if (restoredRows)
    t.test(`${commit}: a restored cluster has its keys for pushes`, async (t) => {
      const row = restoredRows[Buffer.from(prefixOf('restoredPushKeys')).toString('hex')]!;
      t.has(restoredPushKeysRow.decode(bytes(row)), rare.RESTORED_PUSH_KEYS);
    });
  if (standby)
    t.test(`${commit}: a mailbox knows its position, and what it has erased`, async (t) => {
      const disk = new MemoryDisk();
      for (const [key, row] of Object.entries(standby.rows)) disk.stored.rows.set(key, bytes(row));
      const replica = await Replica.open({ ...disk, deleted() {}, discard: async () => {} });
      t.same(replica.position, { term: 7, index: 2 });
      t.ok(await replica.isErased(rare.ERASED_OBJECT, standby.timeMs));
    });
  const block = forms.files['blocks/1.block'];
  if (standby && block)
    t.test(`${commit}: a mailbox knows what was dropped, and checks its blocks`, async (t) => {
      const drops = new Drops();
      for (const key of Object.keys(standby.rows).map((it) => Buffer.from(it, 'hex')))
        if (tableOf(key) === 'g') drops.load(key);
      t.ok(drops.ends(rare.DROPPED));
      t.notOk(drops.ends({ ...rare.DROPPED, order: rare.DROPPED.order + 1 }));
      const blocks = new BlockFiles(t.testdir({ '1.block': Buffer.from(block, 'hex') }));
      t.same(await blocks.read(1, rare.ORIGINAL.length), rare.ORIGINAL);
    });

  t.test(`${commit}: choices, a report and two histories are known without a server`, async (t) => {
    const a = await openAlone(last);
    t.has(a.view.me, { hidesAddress: true, quietHours: rare.QUIET_HOURS });
    const ignored = Object.values(a.pool.ignored ?? {}).map(({ name, how }) => `${name} ${how}`);
    t.same(ignored.sort(), ['Ben muted', 'Cem blocked']);
    t.has(a.pool.reports, [{ kind: 'twoRecords', person: { name: 'Cem' } }]);
    t.equal(a.pool.alarm?.level, 'stop');
    t.equal(await a.failureOf(a.rockpool.sendText(a.pool.id, 'x')), 'CHAIN_FORK');
    const nearby = new OwnReceiver(a.device.platform(), a.rockpool, () => {});
    await nearby.load();
    t.has(await nearby.answer({}), { directory: '/srv/in' });
    const hasChosen = (await a.device.store.get('agent/joinsUnasked')) !== undefined;
    t.equal(await joinsUnasked(a.device.store), !hasChosen);
    await a.stop();
  });

  t.test(`${commit}: a download goes on, and retired keys open a whisper`, async (t) => {
    const a = await open(renewed);
    const file = (name: string) => a.files.find((entry) => entry.name === name);
    t.has(file('original')?.transfer, { state: 'complete', isOriginal: true });
    t.has(file('download')?.transfer, { state: 'waiting', bytesHeld: 256 * 1024 });
    t.notOk(a.texts.includes('psst'));
    const b = await open(ben, a.world);
    t.ok(a.texts.includes('psst'));
    for (const [name, sent] of Object.entries({
      original: rare.ORIGINAL,
      download: rare.DOWNLOAD,
    })) {
      const opened = await a.succeeds(a.rockpool.openFile(a.pool.id, file(name)?.id ?? ''));
      t.ok(sent.equals(await a.world.time.settled(opened.read(0, opened.size))), name);
    }
    await stopAll(a, b);
  });

  t.test(`${commit}: interrupted changes of keys end as they did in that commit`, async (t) => {
    const [resumed, finished, replaced] = [
      await open(renewing),
      await open(renewed),
      await open(replacing),
    ];
    t.equal(resumed.view.me?.deviceId, finished.view.me?.deviceId);
    const former = Object.keys(replacing.keys).filter((name) => !(name in last.keys));
    const left = await Promise.all(former.map((name) => replaced.device.keys.get(name)));
    t.strictSame(left, [undefined, undefined], 'the former keys are deleted');
    await stopAll(resumed, finished, replaced);
  });

  if (extended !== undefined)
    t.test(`${commit}: a device that has extended its sign-in is there a year later`, async (t) => {
      const world = worldOf(extended.cluster);
      world.time.jump(365 * 86_400_000);
      const b = await open(extended, world);
      t.equal(b.view.server.status, 'online');
      const { entries = [] } = b.view.pools.find(({ name }) => name === 'Harbour') ?? {};
      t.ok(entries.some((it) => it.kind === 'text' && it.text === 'psst'));
      await b.stop();
    });

  if (everyday !== undefined) {
    t.test(
      `${commit}: previews, forwarded messages, calls and places in the list stay`,
      async (t) => {
        const b = await open(everyday);
        const places = b.view.pools.map(({ name, listPlace }) => `${name} ${listPlace}`);
        t.same(places.sort(), ['Cove archived', 'Harbour pinned']);
        const {
          id = '',
          files = [],
          entries = [],
        } = b.view.pools.find(({ name }) => name === 'Harbour') ?? {};
        t.equal(entries.filter((it) => it.kind === 'text' && it.ring).length, 1);
        const forwarded = files.filter(({ isForwarded }) => isForwarded);
        t.same(
          forwarded.map(({ name }) => name),
          ['original'],
        );
        const photo = files.find(({ name }) => name === 'photo');
        t.has(photo, { album: rare.ALBUM });
        t.has(await b.succeeds(b.rockpool.readPreview(id, photo?.id ?? '')), rare.PREVIEW);
        await b.stop();
      },
    );
  }

  const { later, directory } = forms;
  const { series, oldFiles } = forms.devices;
  if (oldFiles !== undefined) {
    t.test(`${commit}: settled offers stay`, async (t) => {
      const owner = await openAlone(oldFiles);
      owner.rockpool.setActivePool(owner.pool.id);
      await owner.succeeds(owner.rockpool.readOlderFiles(owner.pool.id));
      await owner.world.time.pass(1_000);
      t.equal(owner.pool.files.length, rare.OLD_FILES);
      t.has(owner.pool.files[0], { name: 'first.jpg', transfer: { state: 'complete' } });
      await owner.stop();
    });
  }
  if (series !== undefined) {
    t.test(`${commit}: a series stays, with its answers and cancelled dates`, async (t) => {
      const coach = await openAlone(series);
      const { dates } = await coach.succeeds(coach.rockpool.listEvents(coach.pool.id));
      t.has(dates, [{ title: 'Training' }, { answer: 'yes' }, { isCancelled: true }]);
      await coach.stop();
    });
  }
  if (later !== undefined) {
    t.test(`${commit}: a poll, notes, rulings and the order of arrival stay`, async (t) => {
      const b = await openAlone(later.ruled);
      const [poll, hello] = b.pool.entries.filter(({ kind }) => kind === 'text');
      t.has(poll, {
        author: { name: rare.LONG_NAME },
        poll: { isClosed: true, options: [{ isMine: false }, { text: 'Friday', isMine: true }] },
      });
      t.has(hello, { text: 'hello', mentions: [b.view.me?.userId] });
      t.same(b.texts.slice(-5), ['early', 'from the tablet', 'confirmed', 'kept', 'confirmed']);
      t.notOk(b.pool.entries.some((it) => it.kind === 'text' && it.isUnconfirmed));
      const [wave = 0, early = Infinity] = b.pool.entries
        .filter(({ kind }) => kind === 'text')
        .slice(-6)
        .map((it) => it.timeMs);
      t.ok(early - wave < 60_000, 'a clock that was an hour ahead does not count');
      t.equal((await b.succeeds(b.rockpool.search({ words: 'wave 42' }))).hits.length, 1);
      await b.stop();
    });

    t.test(
      `${commit}: a private chat, a moved message and an agent's rare rows stay`,
      async (t) => {
        const b = await openAlone(later.talked);
        const chat = b.view.pools.find((it) => it.chat);
        t.has(chat?.chat, { state: 'open', partner: { name: rare.LONG_NAME } });
        t.same(textsOf(chat), ['just us?', 'just us']);
        t.same(textsOf(b.view.pools.find((it) => !it.chat)).slice(-3), [
          'left',
          'forgotten',
          'moved',
        ]);
        t.same((await LostOriginals.load(b.device.store)).update(rare.VIEW_WITH_LOSS), []);
        const former = new FormerVersions(new Rows(b.device.store, 'folder'));
        await former.load();
        t.ok(former.has('ignored', rare.IGNORED));
        await b.stop();
      },
    );

    t.test(`${commit}: a device still knows what it waits for`, async (t) => {
      const invited = await openAlone(later.invited);
      t.has(invited.pool.invitedAs, { pool: 'Reef' });
      const fresh = await openAlone(later.fresh);
      t.same(fresh.view.me?.firstSync?.poolIds, [fresh.pool.id]);
      const suspended = await openAlone(later.suspended);
      t.equal(suspended.pool.members.length, 2);
      const behind = await openAlone(later.behind);
      t.has(behind.pool.entries.at(-1), { text: 'beyond', reactions: [{ emoji: '👍' }] });
      t.equal(behind.pool.missing, 2);
      const catchingUp = await openAlone(later.catchingUp);
      t.ok((catchingUp.pool.missing ?? 0) > 2);
      await stopAll(invited, fresh, suspended, behind, catchingUp);
    });

    t.test(`${commit}: a device knows what it has left in the mailbox`, async (t) => {
      const a = await openAlone(later.mailing);
      t.ok(
        isUploaded(
          a,
          a.pool.entries.find((it) => it.kind === 'text' && it.text === 'left')?.id ?? '',
        ),
      );
      const { cluster, time } = a.world;
      cluster.mailbox.state = 'up';
      cluster.startAll();
      await time.pass(120_000);
      t.same(await a.device.store.list('mailboxDrops/'), [], 'the deletion that was due is done');
      await a.stop();
    });
  }

  const keeping = later?.keeping;
  if (keeping !== undefined) {
    t.test(`${commit}: the copies of other devices are known without meeting them`, async (t) => {
      const b = await openAlone(keeping);
      t.has(await b.succeeds(b.rockpool.storage()), {
        files: 3,
        freeableBytes: 3,
        onlyHereFiles: 0,
      });
      t.has(b.view.me, { storageExcessBytes: 2, isStorageFull: true });
      await b.stop();
    });
  }

  const restorable = later?.restorable;
  if (restorable !== undefined) {
    t.test(`${commit}: a device has its person's key, and the opener of the passkey`, async (t) => {
      const e = await openAlone(restorable);
      t.match(e.view.me?.restore, { isOn: true, openingPasskeys: 1 });
      t.same([e.openPool.personKeys.pairs.size, e.texts], [1, ['psst']]);
      await e.stop();
    });
  }

  const removing = later?.removing;
  if (removing !== undefined) {
    t.test(`${commit}: the day of waiting for a lost device's records goes on`, async (t) => {
      const world = worldOf(removing.cluster);
      world.time.jump(86_400_000);
      const a = await open(removing, world);
      t.same(await a.device.store.list('logEndWait/'), [], 'its logs have ended');
      t.equal((await a.device.store.list('mailboxListed/')).length, 1);
      await a.stop();
    });

    t.test(`${commit}: a device knows what others run, and what nobody has seen`, async (t) => {
      const b = await openAlone(later?.talked ?? removing);
      const devices = b.pool.members.flatMap((it) => (it.isMe ? [] : it.devices));
      const writer = { '08f46f77': '0.3.0', '9630f90a': '0.4.0' }[commit] ?? '0.5.0';
      t.same([...new Set(devices.map(({ version }) => version))], [writer]);
      // The order of the pool and the chat follows from their random ids.
      const reef = b.view.pools.find((it) => !it.chat);
      const { absent } = await loadUnread(b.device.store, bytes(reef?.id));
      t.ok(absent.length > 0, 'the message that was deleted before it came');
      await b.stop();
    });
  }

  const talked = later?.talked;
  if (talked && Object.keys(talked.rows).some((key) => key.startsWith('vouched/'))) {
    t.test(`${commit}: a device knows which signatures it has not verified`, async (t) => {
      const b = await openAlone(talked);
      for (const { logs } of b.engine.openPools.values()) {
        for (const { key } of logs.logs())
          await b.world.time.settled(logs.reader.read(key, 0, Infinity));
      }
      await b.stop();
      t.same(await b.device.store.list('vouched/'), []);
    });
  }

  const sending = later?.sending;
  if (sending !== undefined) {
    t.test(`${commit}: a file that a page has not offered is found`, async (t) => {
      const a = await openAlone(sending);
      rare.fakeLocalStorage({});
      const [orphaned] = await a.world.time.settled(
        new KeptFiles(a.rockpool, 'next').orphanedBy('ended'),
      );
      t.has(orphaned, { poolId: a.pool.id, file: { name: 'unsent.txt', size: 4 } });
      const before = textsOf(a.pool);
      await a.succeeds(a.rockpool.sendText(a.pool.id, 'once', { sendId: rare.SEND_ID }));
      t.same(
        textsOf(a.pool),
        textsOf(a.view.ownPool).includes('once') ? before : [...before, 'once'],
      );
      await a.stop();
    });
  }

  const sleeping = later?.sleeping;
  if (sleeping !== undefined && sending !== undefined) {
    t.test(`${commit}: sleeping pools are listed, and open whole`, async (t) => {
      const [a, awake] = [await openAlone(sleeping), await openAlone(sending)];
      const pools = awake.view.pools;
      t.same(a.view.pools.map(({ name }) => name).sort(), pools.map(({ name }) => name).sort());
      for (const pool of pools) {
        a.rockpool.setActivePool(pool.id);
        await a.world.time.pass(1_000);
        t.same(textsOf(a.view.pools.find(({ id }) => id === pool.id)), textsOf(pool));
      }
      await stopAll(a, awake);
    });
  }

  const erasing = later?.erasing;
  if (erasing !== undefined) {
    t.test(`${commit}: the erasing of a pool that was left goes on`, async (t) => {
      const b = await openAlone(erasing);
      const [left] = b.view.me?.leftPoolIds ?? [];
      t.ok(`erasing/${left}` in erasing.rows);
      for (const prefix of ['erasing/', `record/${left}`])
        t.same(await b.device.store.list(prefix), []);
      t.same(textsOf(b.pool), ['just us?', 'just us']);
      await b.stop();
    });
  }

  const called = later?.called;
  if (called !== undefined) {
    t.test(`${commit}: the duration of a call stays`, async (t) => {
      const a = await openAlone(called);
      t.has(a.pool.entries.at(-1), { ring: { state: 'accepted', seconds: 30 } });
      await a.stop();
    });
  }

  const unfinished = later?.unfinished;
  if (unfinished !== undefined) {
    t.test(`${commit}: an account with only a paper key is finished`, async (t) => {
      const gil = await open(unfinished);
      t.match(gil.view.me, { name: 'Gil', isPaperKeyEnough: true });
      await gil.stop();
    });
  }

  const welcomed = later?.welcomed;
  if (welcomed !== undefined) {
    t.test(`${commit}: the key of a link stays until its welcome can be read`, async (t) => {
      const newcomer = await openAlone(welcomed);
      t.ok(await newcomer.device.store.get(`welcomeLink/${newcomer.pool.id}`));
      await newcomer.stop();
    });
  }

  const guest = later?.guest;
  if (guest !== undefined) {
    t.test(`${commit}: a file for a shared folder still waits in its parcel`, async (t) => {
      const eve = await openAlone(guest);
      const [folder] = eve.pool.onDemandFolders ?? [];
      t.has(folder, { name: rare.FOLDER.name, waiting: 1 });
      const opening = eve.rockpool.openFolderFile(eve.pool.id, folder?.id ?? '', 'waiting');
      t.same(await (await eve.succeeds(opening)).read(0, 1), Uint8Array.of(7));
      const owed = new Owed(new Rows(eve.device.store, 'folder'));
      await owed.load();
      t.same([...owed.to(1)], ['batch']);
      await eve.stop();
    });
  }

  const backedUp = later?.backedUp;
  if (backedUp !== undefined) {
    t.test(`${commit}: a device knows what the backup has of a shared folder`, async (t) => {
      const eve = await openAlone(backedUp);
      const folder = eve.pool.onDemandFolders?.find(({ name }) => name === 'Saved');
      t.has(folder, { isBackedUp: true, waiting: 0 });
      const listing = eve.rockpool.listFolder(eve.pool.id, folder?.id ?? '', { count: 9 });
      t.has((await eve.succeeds(listing)).rows, [{ path: 'kept', size: 1 }]);
      const rows = await new Rows(eve.device.store, 'folder').list(HEAD_ROWS);
      const [, head] = rows.find(([key]) => key !== UPLOAD_STATE_KEY) ?? [];
      const begun = new Map(rows).get(UPLOAD_STATE_KEY) ?? Uint8Array.of();
      t.has(decodeCbor(begun, begunSchema, begun.length), { ok: true, value: { head } });
      const read = async (offset: number, length: number) =>
        head?.subarray(offset, offset + length) ?? Uint8Array.of();
      const bundle = await unpackBundle({ size: (head?.length ?? 0) + 1, read });
      t.same([bundle?.batches.length, bundle?.times?.length, bundle?.files.size], [1, 1, 1]);
      await eve.stop();
    });

    t.test(`${commit}: a device knows when paid access ends, and who was silent`, async (t) => {
      const eve = await openAlone(backedUp);
      const ends = await AccessEnds.load(eve.device.store);
      t.same(ends.all(), [{ pool: 'pool', invite: 'invite', untilMs: 7 }]);
      t.ok(eve.engine.credibility.isSilent('07'.repeat(32)));
      await eve.stop();
    });
  }

  const newcomer = later?.newcomer;
  if (newcomer !== undefined) {
    t.test(`${commit}: a deleted account and the secrets of a welcome stay`, async (t) => {
      const max = await openAlone(newcomer);
      t.same(
        max.pool.members.flatMap((it) => (it.isDeleted ? it.name : [])),
        ['Lou'],
      );
      t.ok(sharedSecrets(max.openPool)?.isRead);
      await max.stop();
    });
  }

  const forked = later?.forked;
  if (forked !== undefined && backedUp !== undefined) {
    t.test(`${commit}: a fork, a withdrawal of copies and an erased shape stay`, async (t) => {
      const ida = await openAlone(forked);
      const text = ida.pool.entries.find((it) => it.kind === 'text');
      t.same(text?.kind === 'text' && text.reactions?.map(({ emoji }) => emoji), ['👍']);
      const [hal] = ida.pool.members.flatMap((it) => (it.isMe ? [] : it.devices));
      t.ok(ida.openPool.programs.hasWithdrawn(hal?.deviceId ?? '', 0));
      const shapes: number[] = [];
      const opening = ida.rockpool.openBoard(ida.pool.id, {
        onUpdates: (updates) => shapes.push(...updates.flatMap(({ update }) => [...update])),
        onRead() {},
        onViewers() {},
        onClosed() {},
      });
      await ida.succeeds(opening);
      await ida.world.time.pass(1_000);
      t.same(shapes, [2]);
      await ida.stop();
    });

    t.test(`${commit}: a computer's report that a folder is backed up stays`, async (t) => {
      const eve = await openAlone(backedUp);
      const [fay] = eve.pool.members.flatMap((it) => (it.isMe ? [] : it.devices));
      t.ok(eve.pool.onDemandFolders?.some(({ name }) => name === rare.REPORTED_FOLDER.name));
      const onlyThere = eve.rockpool.foldersOnlyOn(eve.pool.id, fay?.deviceId ?? '');
      t.same(await eve.succeeds(onlyThere), [rare.FOLDER.name]);
      await eve.stop();
    });
  }

  if (directory !== undefined) {
    t.test(`${commit}: a directory goes on after its grace period`, async (t) => {
      const cluster = Object.assign(new RestoredCluster(), { timeMs: directory.timeMs });
      cluster.load(directory.rows);
      t.same(await overruledChainEntries(cluster, 0), { links: 1, chains: 1 });
      const outbox = await cluster.scanGroup(0, { prefix: prefixOf('outbox'), limit: 9 });
      t.equal(outbox.map(({ value }) => outboxRow.decode(value)).length, 1);
      const pieces = await cluster.scanGroup(0, { prefix: prefixOf('branchEvidence'), limit: 9 });
      for (const { value } of pieces) t.equal(branchEvidenceRow.decode(value).author.seq, 1);
      const { ref } = (await collectedChains(cluster, 0).next()).value;
      t.ok(await pendingAccount(cluster, ref));
      t.has(await pairingTries(cluster, ref), { count: 1 });
      const ended = await cluster.scan(ref[0], { prefix: prefixOf('endedPasses'), limit: 9 });
      for (const { value } of ended) t.equal(endedPassesRow.decode(value!).passes.length, 1);
      t.equal(await cluster.settle(ref), 'ok');
      t.equal((await userState(cluster, ref))?.devices.length, 2);
    });
  }

  t.test(`${commit}: the page has its language and its devices for calls`, async (t) => {
    rare.fakeLocalStorage(forms.localStorage);
    t.equal(chosenLanguage(), 'de');
    const { capture, state } = new OwnMedia();
    t.same([capture.state.get().chosen, state.get().isPushToTalk], [rare.CALL_DEVICES, true]);
  });

  t.test(`${commit}: the files of a machine keep their meaning`, async (t) => {
    const directory = t.testdir();
    const at = (path: string) => join(directory, path);
    for (const [path, content] of Object.entries(forms.files)) {
      mkdirSync(dirname(at(path)), { recursive: true });
      writeFileSync(at(path), content, 'hex');
    }
    const key = await openMasterKey(at('master-key'), {
      keyring: { read: async (name) => bytes(forms.keyring[name]), write: async () => {} },
      passphrases: { ask: async () => undefined },
    });
    t.same([toHex(key)], Object.values(forms.keyring));
    if (forked) t.ok(isRestoredCopy(at('store')), 'the mark of a store shows that this is a copy');
    t.same(readLauncherFile(directory)?.nodes, rare.NODES);
    const pem = readFileSync(at(`certificate/phone-${rare.PHONE_ADDRESS}.pem`));
    const { cert } = await phoneCertificate(directory, rare.PHONE_ADDRESS, last.cluster.nowMs);
    t.equal(new X509Certificate(cert).fingerprint, new X509Certificate(pem).fingerprint);

    const settingsOf = (kind: 'node' | 'agent') => {
      const { unit, settingsFile } = serviceOf(kind, rare.fakeMachine(directory));
      t.equal(stateOf(unit), 'as written');
      return parseEnv(readFileSync(settingsFile, 'utf8'));
    };
    t.has(readAlwaysOn({}, settingsOf('agent')), { isAlwaysOn: true, diskLimitBytes: 5e9 });
    t.has(readConfig({ ...settingsOf('node'), ROCKPOOL_DATA: '/srv/node' }, {}), {
      config: { origins: ['https://pool.example'] },
    });

    // No copy of a file has its ctime, so the stamps are compared with what the file system said then.
    const [size, mtimeNs, ctimeNs] = forms.originalStats.map(BigInt);
    const facts = {
      size: rare.ORIGINAL.length,
      stamp: stampOf({ size, mtimeNs, ctimeNs } as BigIntStats),
    };
    const original = (name: string) => decodeOriginal(readFileSync(at(`${name}.original`)));
    t.same(await new InPlaceOriginals(directory).names(), new Set(['file', 'folder']));
    t.has(original('file'), facts);
    t.match(String(original('file')?.path), /\/sent\/Grüße$/);
    t.has(original('folder'), {
      members: [{ ...facts, kind: 'file', path: Buffer.from('Grüße') }],
    });
  });
}
