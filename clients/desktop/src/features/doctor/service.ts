// Reports each device that is online but cannot be reached, and reports it again when it can be reached.

import type { ClientView, DeviceView, Id, PathTrouble, PoolView } from '@rockpool/client-core';
import { deviceInWords, findMemberDevice } from '@rockpool/client-core';
import type { AgentDeps, Notice, Service } from '../../agent/running-features.ts';
import { plainLine } from '../../platform/plain-text.ts';

interface TroubleNews {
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

export function start({ tell }: Pick<AgentDeps, 'tell'>): Service {
  const troubles = new TroubleReport();
  return {
    onView(view) {
      for (const news of troubles.update(view)) tell(noticeOf(news));
    },
  };
}

function noticeOf({ pool: { id, name, members }, person, device, trouble }: TroubleNews): Notice {
  const event = trouble === undefined ? 'reached' : 'unreachable';
  const through = findMemberDevice(members, device.throughDeviceId);
  const json = {
    event,
    pool: { id, name },
    from: person,
    device: device.deviceId,
    through,
    ...(trouble && { code: trouble.code, reason: trouble.reason, help: trouble.help }),
  };
  const subject = `${plainLine(name)}  A device of ${plainLine(person.name)}`;
  if (trouble === undefined) {
    const way = through ? `, connected through ${plainLine(deviceInWords(through))}` : '';
    return { json, text: `${subject} can be reached again${way}.` };
  }
  const more = '`rockpool doctor --network` tests the connection in detail.';
  return { json, text: `${subject} cannot be reached. ${trouble.reason} ${trouble.help}\n${more}` };
}
