// [FOLD-25] Connects an on-demand device's folder to the backup. The device keeps its changes in bundles until the
// backup has them.

import type { Bytes } from '@rockpool/protocol';
import { rowKeys } from '../../../base/store/row-keys.ts';
import type { BackupDeps } from '../backup/copy.ts';
import { FolderBackup } from '../backup/folder-backup.ts';
import { decodeStoredBatch } from '../batch-rules.ts';
import type { BundleContent } from '../bundle-file.ts';
import type { Bundle, Bundles } from '../bundles.ts';
import type { OnDemandIndex } from './on-demand-index.ts';
import type { OnDemandTopic } from './on-demand-topic.ts';

export interface OnDemandDeps extends BackupDeps {
  readonly topic: OnDemandTopic;
  readonly bundles: Bundles;
  onChanged(): void;
}

/**
 * Loads the bundles with this device's own changes, so that they can be uploaded, and adds their batches to the index.
 */
class OwnBundles {
  revision = 0;
  readonly contents = new Map<Bundle, BundleContent>();
  readonly batches = new Map<string, Bytes>();
  readonly files = new Map<string, BundleContent>();

  /** Resolves with true if the set of bundles has changed. */
  async read({ bundles }: OnDemandDeps, index: OnDemandIndex): Promise<boolean> {
    const own = bundles.all(index.id).filter((it) => bundles.isOwn(it));
    const before = [...this.contents.keys()];
    for (const bundle of own.filter((it) => !this.contents.has(it))) {
      const content = await bundles.open(bundle);
      for (const bytes of content?.batches ?? [])
        index.add(bytes, decodeStoredBatch(bytes).changes);
      if (content) this.contents.set(bundle, content);
    }
    const known = new Set(own);
    const gone = before.filter((it) => !known.has(it));
    if (gone.length === 0 && this.contents.size === before.length) return false;
    for (const bundle of gone) this.contents.delete(bundle);
    this.batches.clear();
    this.files.clear();
    for (const [{ batches }, content] of this.contents) {
      for (const [at, bytes] of content.batches.entries())
        this.batches.set(batches[at] ?? '', bytes);
      for (const hash of content.files.keys()) this.files.set(hash, content);
    }
    this.revision++;
    return true;
  }
}

export class OnDemandBackup extends FolderBackup {
  readonly #deps: OnDemandDeps;
  readonly #index: OnDemandIndex;
  readonly #own: OwnBundles;

  constructor(deps: OnDemandDeps, index: OnDemandIndex) {
    const { openPool, records, topic } = deps;
    const { platform, writer } = openPool.deps;
    const [prefix, own] = [rowKeys.folderHeads(openPool.ref[1], index.id), new OwnBundles()];
    const mayTidy = () =>
      !platform.network.isMetered?.() &&
      (this.state()?.error === 'noRoom' || !records.computersOf(index.id).some((it) => it.writes));
    super(deps, {
      ...{ id: index.id, definition: index.definition, index: index.index, topic: topic.deps },
      heads: {
        list: async () => {
          await writer.settled();
          const rows = await platform.store.list(prefix);
          // A release up to 0.4.0 may have erased the batches but kept these rows, so the rows are ignored while the
          // index is empty.
          return index.index.size === 0
            ? []
            : rows.map(([key, head]) => [key.slice(prefix.length), head] as const);
        },
        put: (key, head) => writer.putUnawaited(prefix + key, head),
      },
      add: (bytes, changes) => {
        if (!index.hasSpace) return false;
        index.add(bytes, changes);
        return true;
      },
      revision: () => `${index.revision} ${own.revision}`,
      has: (item) => own.batches.has(item) || own.files.has(item),
      batch: (id) => own.batches.get(id),
      get: async (hash, part) => own.files.get(hash)?.get(hash, part),
      // Other devices' batches are due too. One of them may rename a file that this device added, and whose content
      // the backup still lacks.
      due: (ids) => [...new Set([...own.batches.keys(), ...ids])].filter((it) => ids.has(it)),
      mayWork: (work) => work !== 'tidy' || mayTidy(),
      onChanged: deps.onChanged,
    });
    this.#deps = deps;
    this.#index = index;
    this.#own = own;
  }

  /** Calls of this method must not overlap. */
  async update(): Promise<void> {
    if (!this.isOn) return;
    if (await this.#own.read(this.#deps, this.#index)) this.#deps.onChanged();
    this.check();
  }

  /** Returns this device's bundles from which the backup has everything that the folder needs. */
  saved(): ReadonlySet<Bundle> {
    const lacked = this.#own.contents.size > 0 ? this.lacked() : undefined;
    const isSaved = ([{ batches }, { files }]: readonly [Bundle, BundleContent]) =>
      lacked && ![...batches, ...files.keys()].some((it) => lacked.has(it));
    return new Set([...this.#own.contents].filter(isSaved).map(([bundle]) => bundle));
  }
}
