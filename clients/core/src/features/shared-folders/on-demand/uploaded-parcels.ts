// [FOLD-22] Reads the parcels that computers have left for guests, while none of them is on.

import { acceptedChanges } from '../batch-rules.ts';
import type { ParcelContent } from '../parcel-file.ts';
import type { Parcel, Parcels } from '../parcels.ts';
import type { OnDemandIndex } from './on-demand-index.ts';
import type { OnDemandTopic } from './on-demand-topic.ts';

export class UploadedParcels {
  /** A parcel had a batch that could not be taken in. */
  isPartial = false;
  readonly #index: OnDemandIndex;
  readonly #topic: OnDemandTopic;
  readonly #parcels: Parcels;
  readonly #read = new WeakMap<Parcel, ParcelContent>();
  readonly #reading = new Set<Parcel>();

  constructor(index: OnDemandIndex, topic: OnDemandTopic, parcels: Parcels) {
    this.#index = index;
    this.#topic = topic;
    this.#parcels = parcels;
  }

  get unreadCount(): number {
    return this.#unread().length;
  }

  get isFetching(): boolean {
    const isAsked = (it: Parcel) => this.#reading.has(it) || this.#parcels.isRequested(it);
    return this.#unread().some((it) => isAsked(it) && this.#parcels.canCome(it));
  }

  contents(): readonly ParcelContent[] {
    return this.#parcels
      .forOnDemandDevices(this.#index.id)
      .flatMap((it) => this.#read.get(it) ?? []);
  }

  /** Begins the downloads, and takes in those that have ended. Resolves to whether there were any. */
  async read(): Promise<boolean> {
    const due = this.#unread().filter((it) => !this.#reading.has(it));
    for (const parcel of due) this.#reading.add(parcel);
    const taken = await Promise.all(
      due.map((it) => this.#take(it).finally(() => this.#reading.delete(it))),
    );
    return taken.includes(true);
  }

  #unread(): readonly Parcel[] {
    const { id } = this.#index;
    if (this.#topic.computersOf(id).length > 0) return [];
    return this.#parcels.forOnDemandDevices(id).filter((it) => !this.#read.has(it));
  }

  async #take(parcel: Parcel): Promise<boolean> {
    const content = await this.#parcels.open(parcel);
    if (content === undefined) return false;
    const { deps } = this.#topic;
    for (const bytes of content.batches) {
      const changes = await acceptedChanges(
        deps,
        this.#index,
        deps.describe(parcel.device).id,
        bytes,
      );
      if (typeof changes === 'string' || !this.#index.hasSpace) this.isPartial = true;
      else if (changes) this.#index.add(bytes, changes);
    }
    this.#read.set(parcel, content);
    return true;
  }
}
