// [FOLD-22] Lets a device such as a browser use a folder while no computer is online, by reading the bundles that the
// computers have uploaded to the mailbox for that purpose.

import { acceptedChanges } from '../batch-rules.ts';
import type { BundleContent } from '../bundle-file.ts';
import type { Bundle, Bundles } from '../bundles.ts';
import type { OnDemandIndex } from './on-demand-index.ts';
import type { OnDemandTopic } from './on-demand-topic.ts';

export class UploadedBundles {
  /** This is true if a bundle had a batch that could not be applied. */
  isPartial = false;
  readonly #index: OnDemandIndex;
  readonly #topic: OnDemandTopic;
  readonly #bundles: Bundles;
  readonly #read = new WeakMap<Bundle, BundleContent>();
  readonly #reading = new Set<Bundle>();

  constructor(index: OnDemandIndex, topic: OnDemandTopic, bundles: Bundles) {
    this.#index = index;
    this.#topic = topic;
    this.#bundles = bundles;
  }

  get unreadCount(): number {
    return this.#unread().length;
  }

  get isFetching(): boolean {
    const isAsked = (it: Bundle) => this.#reading.has(it) || this.#bundles.isRequested(it);
    return this.#unread().some((it) => isAsked(it) && this.#bundles.canCome(it));
  }

  contents(): readonly BundleContent[] {
    return this.#bundles
      .forOnDemandDevices(this.#index.id)
      .flatMap((it) => this.#read.get(it) ?? []);
  }

  /** Starts the downloads, and applies the bundles that have arrived. Resolves with true if any bundle was applied. */
  async read(): Promise<boolean> {
    const due = this.#unread().filter((it) => !this.#reading.has(it));
    for (const bundle of due) this.#reading.add(bundle);
    const taken = await Promise.all(
      due.map((it) => this.#download(it).finally(() => this.#reading.delete(it))),
    );
    return taken.includes(true);
  }

  #unread(): readonly Bundle[] {
    const { id } = this.#index;
    if (this.#topic.computersOf(id).length > 0) return [];
    return this.#bundles.forOnDemandDevices(id).filter((it) => !this.#read.has(it));
  }

  async #download(bundle: Bundle): Promise<boolean> {
    const content = await this.#bundles.open(bundle);
    if (content === undefined) return false;
    const { deps } = this.#topic;
    for (const bytes of content.batches) {
      const changes = await acceptedChanges(
        deps,
        this.#index,
        deps.describe(bundle.device).id,
        bytes,
      );
      if (typeof changes === 'string' || !this.#index.hasSpace) this.isPartial = true;
      else if (changes) this.#index.add(bytes, changes);
    }
    this.#read.set(bundle, content);
    return true;
  }
}
