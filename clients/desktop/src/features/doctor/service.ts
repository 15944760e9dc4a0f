// Reports each device that is online but cannot be reached, and reports it again when it can be reached.

import type { ClientView, DeviceView, Id, PathError, PoolView } from '@rockpool/client-core';
import { deviceInWords, findMemberDevice } from '@rockpool/client-core';
import type { AgentDeps, Notice, Service } from '../../agent/running-features.ts';
import { plainLine } from '../../platform/plain-text.ts';

interface ErrorUpdate {
  readonly pool: PoolView;
  readonly person: { readonly id: Id; readonly name: string };
  readonly device: DeviceView;
  /** The error is undefined if the device can be reached again. */
  readonly error: PathError | undefined;
}

export class ErrorReport {
  /** Maps `pool/device` to the error code that was last reported for that device. */
  readonly #reported = new Map<string, string>();

  /** Returns the devices whose reachability has changed since the previous view. */
  update({ pools }: ClientView): readonly ErrorUpdate[] {
    const updates: ErrorUpdate[] = [];
    for (const pool of pools) {
      for (const { userId: id, name, devices } of pool.members) {
        for (const device of devices) {
          const error = this.#errorToReport(pool, device);
          if (error !== 'same') updates.push({ pool, person: { id, name }, device, error });
        }
      }
    }
    return updates;
  }

  #errorToReport(pool: PoolView, device: DeviceView): PathError | undefined | 'same' {
    const key = `${pool.id}/${device.deviceId}`;
    const reported = this.#reported.get(key);
    const { path, error } = device;
    if (error !== undefined) {
      if (reported === error.code) return 'same';
      this.#reported.set(key, error.code);
      return error;
    }
    if (path !== 'connecting') this.#reported.delete(key);
    // A device that went offline is not reported, because going offline is not a network problem.
    return reported !== undefined && (path === 'direct' || path === 'relayed') ? undefined : 'same';
  }
}

export function start({ tell }: Pick<AgentDeps, 'tell'>): Service {
  const errors = new ErrorReport();
  return {
    onView(view) {
      for (const update of errors.update(view)) tell(noticeOf(update));
    },
  };
}

function noticeOf({ pool: { id, name, members }, person, device, error }: ErrorUpdate): Notice {
  const event = error === undefined ? 'reached' : 'unreachable';
  const through = findMemberDevice(members, device.throughDeviceId);
  const json = {
    event,
    pool: { id, name },
    from: person,
    device: device.deviceId,
    through,
    ...(error && { code: error.code, reason: error.reason, help: error.help }),
  };
  const subject = `${plainLine(name)}  A device of ${plainLine(person.name)}`;
  if (error === undefined) {
    const way = through ? `, connected through ${plainLine(deviceInWords(through))}` : '';
    return { json, text: `${subject} can be reached again${way}.` };
  }
  const more = '`rockpool doctor --network` tests the connection in detail.';
  return { json, text: `${subject} cannot be reached. ${error.reason} ${error.help}\n${more}` };
}
