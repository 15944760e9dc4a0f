// Starts the shared-folders plugin for each pool. An agent syncs folders to disk, and other devices read them on
// demand.

import type { Platform } from '../../base/ports.ts';
import { succeeded } from '../../base/result.ts';
import { Soon } from '../../base/soon.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PoolMailbox } from '../../view/mailbox.ts';
import type { PlatformWithTopics } from '../program-topics/api.ts';
import { failed, type sharedFolders } from './api.ts';
import { BackupBundles } from './backup/backup-bundles.ts';
import type { BackupDeps } from './backup/copy.ts';
import { Bundles } from './bundles.ts';
import { FolderRecords } from './folder-records.ts';
import { OnDemandFolders } from './on-demand/on-demand-folders.ts';

/** Gives an agent's shared folders access to a pool's records, mailbox and backup. */
export interface FolderMail extends BackupDeps {
  /** The pool id is in hex. */
  readonly pool: string;
  readonly bundles: Bundles;
  /** Returns the size of the largest file that the pool's mailbox currently accepts, or undefined if the mailbox is off. */
  fileBytesMax(): number | undefined;
  /** Returns the members' browsers and phones (ids in hex), which cannot sync a folder to disk. */
  onDemandDevices(): readonly string[];
  mailbox(): MailboxFacts;
}

interface MailboxFacts extends Pick<PoolMailbox, 'files'> {
  /** This is true if the mailbox may have bundles that this device does not know of yet. */
  readonly isUnread: boolean;
  /** Says why the mailbox currently accepts no bundle. */
  readonly obstacle: 'unreachable' | 'noRoom' | undefined;
  /**
   * The mailbox's size limit for a file, regardless of free space. It is undefined until the mailbox has reported it.
   */
  readonly limitBytes: number | undefined;
}

export interface PlatformWithFolders extends Platform {
  /**
   * This is called for each pool that opens, after the pool's topics are created. The returned function is called
   * whenever anything in `mail` may have changed.
   */
  onFolderMail?(mail: FolderMail): () => void;
}

/** Changes of a pool's view within this time are handled together. */
const GATHER_MS = 100;
/** No bundles are uploaded once the mailbox is this full, because they would soon push people's files out of it. */
const MAILBOX_USED_PERCENT_MAX = 80;

export function start(engine: FeatureContext): DevicePluginOf<typeof sharedFolders, OpenPool> {
  // Only one handler can receive the `folders` topic. An agent supplies its own, which syncs the folders to disk.
  const { topics }: PlatformWithTopics = engine.platform;
  return {
    pool: (openPool) =>
      topics?.['folders'] ? forAgent(engine, openPool) : new OnDemandFolders(openPool),
  };
}

function mailboxFacts(engine: FeatureContext, openPool: OpenPool): MailboxFacts {
  const offer = engine.view().me?.mailbox;
  const { files = {}, isFetching, error } = openPool.view().mailbox ?? {};
  const isReached = openPool.deps.session.online && error !== 'down' && !offer?.isDown;
  const isFull = (offer?.usedPercent ?? 0) >= MAILBOX_USED_PERCENT_MAX;
  return {
    files,
    isUnread: isReached && isFetching === true,
    obstacle: isReached ? (isFull ? 'noRoom' : undefined) : 'unreachable',
    limitBytes: offer?.fileBytesMax || undefined,
  };
}

function forAgent(engine: FeatureContext, openPool: OpenPool): PoolPluginOf<typeof sharedFolders> {
  const platform: PlatformWithFolders = engine.platform;
  const changing = new Soon(openPool.scope, GATHER_MS, () => {
    backup.check();
    onChanged?.();
  });
  const records = new FolderRecords(openPool, changing.request);
  const bundles = new Bundles(openPool, records, changing.request);
  const backup = new BackupBundles(openPool, records, changing.request);
  const fileBytesMax = () => {
    const offer = engine.view().me?.mailbox;
    if (!openPool.view().mailbox?.isOn) return undefined;
    return offer && offer.usedPercent < MAILBOX_USED_PERCENT_MAX ? offer.fileBytesMax : 0;
  };
  const onDemandDevices = () =>
    [...openPool.members.all().values()].flatMap(({ devices }) =>
      [...devices].flatMap(([id, { kind }]) => (kind === 'browser' || kind === 'phone' ? id : [])),
    );
  const mailbox = () => mailboxFacts(engine, openPool);
  const mail = {
    pool: openPool.id,
    openPool,
    records,
    bundles,
    backup,
    fileBytesMax,
    onDemandDevices,
    mailbox,
  };
  const onChanged = platform.onFolderMail?.(mail);
  const refuse = () => failed('FOLDER_UNKNOWN');
  openPool.events.on('published', changing.request);
  return {
    readers: [bundles, backup],
    view: () => records.view(),
    actions: {
      foldersOnlyOn: async (device) => succeeded(await records.onlyOn(device)),
      startFolder: refuse,
      setFolderBackup: (id, isOn) => records.changeBackup(id, isOn),
      listFolder: refuse,
      openFolderFile: refuse,
      addToFolder: refuse,
      renameInFolder: refuse,
      deleteInFolder: refuse,
      makeSubfolder: refuse,
      listDeletedInFolder: refuse,
      restoreInFolder: refuse,
      listFolderVersions: refuse,
      restoreFolderVersion: refuse,
    },
  };
}
