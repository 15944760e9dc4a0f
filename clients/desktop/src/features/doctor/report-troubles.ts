// Reports each device that is online but cannot be reached, and reports it again when it can be reached.

import type { ClientView, DeviceView, Id, PathTrouble, PoolView } from '@rockpool/client-core';

export interface TroubleNews {
  readonly pool: PoolView;
  readonly person: { readonly id: Id; readonly name: string };
  readonly device: DeviceView;
  /** Undefined: the device can be reached again. */
  readonly trouble: PathTrouble | undefined;
}

export class TroubleReport {
  /** The code of the last report, by `pool/device`. */
  readonly #reported = new Map<string, string>();

  /** Returns what has changed in this view. */
  update({ pools }: ClientView): readonly TroubleNews[] {
    const news: TroubleNews[] = [];
    for (const pool of pools) {
      for (const { userId: id, name, devices } of pool.members) {
        for (const device of devices) {
          const trouble = this.#troubleToReport(pool, device);
          if (trouble !== 'same') news.push({ pool, person: { id, name }, device, trouble });
        }
      }
    }
    return news;
  }

  #troubleToReport(pool: PoolView, device: DeviceView): PathTrouble | undefined | 'same' {
    const key = `${pool.id}/${device.deviceId}`;
    const reported = this.#reported.get(key);
    const { path, trouble } = device;
    if (trouble !== undefined) {
      if (reported === trouble.code) return 'same';
      this.#reported.set(key, trouble.code);
      return trouble;
    }
    if (path !== 'connecting') this.#reported.delete(key);
    // A device that went offline is not reported: that is no network problem.
    return reported !== undefined && (path === 'direct' || path === 'relayed') ? undefined : 'same';
  }
}
