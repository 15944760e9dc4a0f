// The mailbox of a run: its faults, and what somebody could open with a copy of all that it has ever stored.

import { toHex } from '@rockpool/protocol';
import { decoded, SHORT_ID_BYTES, wrappedKeysSchema } from '../../src/mailbox/forms.ts';
import type { FakeMailbox, MailboxDisk } from '../fake-mailbox.ts';
import type { Disk } from './device.ts';
import { labelsIn } from './labels.ts';
import type { Traces } from './model/screen.ts';
import { MAILBOX_EVENTS } from './steps.ts';

export class WatchedMailbox {
  readonly #mailbox: FakeMailbox;
  #backup: MailboxDisk | undefined;
  /** By key (hex): the devices that it was granted to, by the beginnings of their ids, and the texts that it has sealed. */
  readonly #keys = new Map<
    string,
    { readonly devices: Set<string>; readonly labels: Set<string> }
  >();
  readonly #read = new WeakSet<Uint8Array>();

  constructor(mailbox: FakeMailbox) {
    this.#mailbox = mailbox;
  }

  happen(named: string): void {
    const mailbox = this.#mailbox;
    const event = MAILBOX_EVENTS.find((it) => it === named);
    if (event === undefined) throw new Error(`the mailbox can be: ${MAILBOX_EVENTS.join(', ')}`);
    if (event === 'empty') mailbox.restore();
    else if (event === 'copy') this.#backup = mailbox.disk;
    else if (event === 'restore') mailbox.restore(this.#backup);
    else mailbox.state = event;
  }

  /** Encrypted bytes stay readable in this simulation. */
  readNewItems(): void {
    const { disk, backup } = this.#mailbox;
    for (const { kind, name, data } of [...disk.items, ...backup.disk.items]) {
      if (!['key', 'records', 'file'].includes(kind) || this.#read.has(data)) continue;
      this.#read.add(data);
      const id = toHex(name.subarray(0, SHORT_ID_BYTES));
      const key = this.#keys.get(id) ?? { devices: new Set(), labels: new Set() };
      this.#keys.set(id, key);
      const wrappedKeys = kind === 'key' ? decoded(data, wrappedKeysSchema)?.grants : [];
      if (wrappedKeys === undefined) throw new Error('a device has uploaded malformed grants');
      for (const [device] of wrappedKeys) key.devices.add(toHex(device));
      for (const label of labelsIn(data)) key.labels.add(label);
    }
  }

  /** Each file of the simulation is one block. */
  backupHasFile(label: string): boolean {
    return this.#mailbox.backup.disk.items.some(
      ({ kind, isDeleted, data }) =>
        kind === 'file' && !isDeleted && labelsIn(data).includes(label),
    );
  }

  /** The texts under keys that were granted to any id of this disk. */
  tracesFor({ idsOnDisk }: Disk): Traces {
    const shortIds = [...idsOnDisk].map((id) => id.slice(0, 2 * SHORT_ID_BYTES));
    const keys = [...this.#keys.values()].filter((it) => shortIds.some((id) => it.devices.has(id)));
    const labels = keys.flatMap((key) => [...key.labels]);
    return new Map(labels.map((label) => [label, "a copy of the mailbox's disk"]));
  }
}
