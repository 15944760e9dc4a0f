// What has happened in a run, as the people know it: who wrote what, who was removed, and what each device has shown.

import { personOf } from '../steps.ts';
import type { Screen } from './screen.ts';

export interface Removal {
  /** Either a member with all devices, or one device with its copies. */
  readonly of: string;
  /** The device that has made it. */
  readonly by: string;
  readonly timeMs: number;
  /** What that device is known to have had then, by the `order` of each act. */
  readonly stored: ReadonlySet<number>;
  /** The people who came in with an invite of the removed. */
  readonly finders: Set<string>;
  /** True once the removed member has joined again, which ends the removal. */
  isOver: boolean;
}

/** Something that a device has written. */
export interface Act {
  readonly device: string;
  /** The id that the device had then. */
  readonly keys: string;
  /** See `lifeOf`. */
  readonly life: string;
  readonly order: number;
  readonly timeMs: number;
  readonly knownRemovals: ReadonlySet<Removal>;
  /** The device's clock was ahead, so the device writes it again later. */
  readonly isAhead: boolean;
}

/** A change of the pool's time limit. */
export interface TimeLimit extends Act {
  readonly keptDays: number;
  readonly overrules: ReadonlySet<TimeLimit>;
}

type Moment = Pick<Act, 'keys' | 'order'>;

export interface Message {
  readonly label: string;
  readonly author: string;
  /** The people who can read a whisper or a note. Undefined if it is for the pool. */
  readonly readers: readonly string[] | undefined;
  readonly isNote: boolean;
  readonly isFile: boolean;
  readonly written: Act;
  readonly deletions: Act[];
  /** All that was written about it, including itself. */
  readonly acts: Act[];
  /** The ids and times with which it was shown. It gets new ones when its device writes it again. */
  readonly ids: Set<string>;
  readonly times: Set<number>;
  /** The devices that have ever listed it, by `lifeOf`. */
  readonly shownOn: Map<string, string>;
  /** The people who have had it on a screen, or have skipped it. */
  readonly readBy: Set<string>;
}

export interface DeviceFacts {
  /** The device from whose backup a thief has made this one; otherwise its own name. */
  readonly origin: string;
  isStolen: boolean;
  isClockAhead?: boolean;
  /** It may lack files that others have. */
  isShortOfSpace?: true;
  readonly knownRemovals: Set<Removal>;
  /** The labels of the messages and edits that it has listed, and of the messages that it has listed as read. */
  readonly seen: Set<string>;
  readonly read: Set<string>;
  /** What it has written, and what the devices had that it has met, by the `order` of each act. */
  readonly stored: Set<number>;
  /** The ids of the entries that it has listed as deleted. */
  readonly deleted: Set<string>;
  /** The time limits that it is known to have heard of, each with the latest time at which it did. */
  readonly heardLimits: Map<TimeLimit, number>;
  /** The time limits that wait for it in the mailbox, each with the last time at which it ran and could not fetch them. */
  readonly mailedLimits: Map<TimeLimit, number>;
  /** When it was last seen running. */
  seenMs: number;
  /** Its present id. */
  keys: string;
  backup: Moment | undefined;
  restores: number;
  /** When its person last signed in because its keys had expired. */
  signedInAgain?: Moment;
  /** The backup to which it was set back, until it has met everybody with the keys of that time. */
  setBackTo: Moment | undefined;
  /** It has renewed those keys first, and can mend only the logs of its present ones. */
  isBeyondMending: boolean;
}

export class Facts {
  readonly devices = new Map<string, DeviceFacts>();
  readonly messages = new Map<string, Message>();
  /** Messages and edits by their labels. */
  readonly texts = new Map<string, { readonly message: Message; readonly act: Act }>();
  readonly removals: Removal[] = [];
  readonly members = new Set<string>();
  /** The times before each join. What is dated then is history for that person. */
  readonly absences: { person: string; fromMs: number; toMs: number }[] = [];
  /** The times outside the pool of those who joined while newcomers may have got no history. */
  readonly hiddenTimes: { person: string; fromMs: number; toMs: number }[] = [];
  /** Changes of the rules and the picture. */
  readonly settings: (Act & { readonly hidesHistory?: boolean })[] = [];
  readonly limits: TimeLimit[] = [];
  /** `spared`: the texts that the ruling device showed as confirmed. */
  readonly disownings: { readonly person: string; readonly spared: ReadonlySet<string> }[] = [];
  readonly drafts: (Act & { readonly label: string })[] = [];
  readonly nowMs: () => number;
  /** The restores that count as mended, because the remaining devices have met since. */
  readonly #mended: { device: DeviceFacts; backup: Moment | undefined; timeMs: number }[] = [];
  #order = 0;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  addDevice(name: string, origin = name): DeviceFacts {
    const [knownRemovals, seen, read] = [new Set<Removal>(), new Set<string>(), new Set<string>()];
    const backups = { keys: '', backup: undefined, restores: 0, setBackTo: undefined };
    this.devices.set(name, {
      origin,
      isStolen: false,
      isBeyondMending: false,
      knownRemovals,
      deleted: new Set(),
      stored: new Set(),
      heardLimits: new Map(),
      mailedLimits: new Map(),
      seenMs: 0,
      seen,
      read,
      ...backups,
    });
    return this.device(name);
  }

  device(name: string): DeviceFacts {
    const device = this.devices.get(name);
    if (device === undefined) throw new Error(`there is no device ${name}`);
    return device;
  }

  message(label: string): Message {
    const message = this.messages.get(label);
    if (message === undefined) throw new Error(`nobody has written ${label}`);
    return message;
  }

  act(device: string): Act {
    const knownRemovals = new Set(this.device(device).knownRemovals);
    this.device(device).stored.add(this.#order);
    return {
      device,
      keys: this.device(device).keys,
      life: this.lifeOf(device),
      order: this.#order++,
      timeMs: this.nowMs(),
      knownRemovals,
      isAhead: this.device(device).isClockAhead === true,
    };
  }

  write(device: string, label: string, to: string | undefined, isFile = false): void {
    const [author, written] = [personOf(device), this.act(device)];
    const message: Message = {
      label,
      author,
      readers: to === undefined ? undefined : [author, to],
      isNote: to === author,
      isFile,
      written,
      deletions: [],
      acts: [written],
      ids: new Set(),
      times: new Set(),
      shownOn: new Map(),
      readBy: new Set([author]),
    };
    this.messages.set(label, message);
    this.texts.set(label, { message, act: written });
  }

  writeAbout(device: string, label: string): Act {
    const act = this.act(device);
    this.message(label).acts.push(act);
    return act;
  }

  join(device: string): void {
    const person = personOf(device);
    const earlier = this.removals.filter(({ of }) => of === person);
    const mayHide = this.settings.some(({ hidesHistory }) => hidesHistory);
    const fromMs = earlier.find(({ isOver }) => !isOver)?.timeMs ?? 0;
    this.absences.push({ person, fromMs, toMs: this.nowMs() });
    if (mayHide) this.hiddenTimes.push({ person, fromMs, toMs: this.nowMs() });
    for (const removal of earlier) {
      removal.isOver = true;
      this.device(device).knownRemovals.add(removal);
    }
    this.members.add(person);
    // Their device has missed those meetings, and may bring the other branch of a forked log.
    for (const { device: restored, backup, timeMs } of this.#mended.toReversed()) {
      if (earlier.length === 0 || timeMs < fromMs) break;
      restored.setBackTo = backup;
      restored.isBeyondMending ||= backup?.keys !== restored.keys;
    }
  }

  remove(by: string, of: string, stored: Removal['stored']): void {
    const removal = {
      of,
      by,
      stored,
      timeMs: this.nowMs(),
      finders: new Set<string>(),
      isOver: false,
    };
    this.removals.push(removal);
    this.members.delete(of);
    if (!this.covers(removal, by)) this.device(by).knownRemovals.add(removal);
    for (const name of this.devices.keys()) if (this.covers(removal, name)) this.#forget(name);
  }

  copy(name: string): void {
    this.device(name).backup = this.act(name);
  }

  restore(name: string): void {
    const device = this.device(name);
    device.restores++;
    device.setBackTo ??= device.backup;
    device.keys = device.backup?.keys ?? '';
    device.knownRemovals.clear();
    this.#forget(name);
  }

  /** Others cannot know that a device was set back. If it renews the old keys again, it is a further device for them. */
  lifeOf(name: string): string {
    return `${name} ${this.device(name).restores}`;
  }

  setKeys(name: string, keys: string): void {
    const device = this.device(name);
    if (device.keys !== keys) device.mailedLimits.clear();
    device.keys = keys;
    device.isBeyondMending ||= device.setBackTo !== undefined && device.setBackTo.keys !== keys;
  }

  /** The devices that were set back, and have mended their logs once everybody has met. */
  mendable(): readonly DeviceFacts[] {
    const remaining = [...this.devices].filter(([name]) => this.remains(name)).map(([, it]) => it);
    return remaining.filter(({ setBackTo, isBeyondMending }) => setBackTo && !isBeyondMending);
  }

  /** Everybody has met. An id names a place, and one in a forked log had two messages, so the screens must name those anew. */
  mend(): void {
    for (const device of this.mendable()) {
      for (const { ids, written } of this.messages.values()) {
        const isForked = written.isAhead || written.order > (device.setBackTo?.order ?? 0);
        if (this.device(written.device) !== device || !isForked) continue;
        for (const { deleted } of this.devices.values()) for (const id of ids) deleted.delete(id);
        ids.clear();
      }
      this.#mended.push({ device, backup: device.setBackTo, timeMs: this.nowMs() });
      device.setBackTo = undefined;
    }
  }

  #forget(name: string): void {
    this.device(name).seen.clear();
    this.device(name).read.clear();
    this.device(name).deleted.clear();
    this.device(name).heardLimits.clear();
    this.device(name).mailedLimits.clear();
    this.device(name).stored.clear();
  }

  covers({ of, finders }: Removal, device: string): boolean {
    const person = personOf(device);
    return of === person || of === this.device(device).origin || finders.has(person);
  }

  /** Whether a member uses this device, and it is not removed. */
  remains(device: string): boolean {
    return this.hasAccess(device) && !this.device(device).isStolen;
  }

  /** Also a stolen device has, until it is removed. */
  hasAccess(device: string): boolean {
    const isRemoved = this.removals.some((it) => !it.isOver && this.covers(it, device));
    return this.members.has(personOf(device)) && !isRemoved;
  }

  /** The devices were online with the servers for long enough to hear of everything. */
  hearOfRemovals(devices: Iterable<string>): void {
    for (const name of devices) {
      for (const removal of this.removals) this.device(name).knownRemovals.add(removal);
    }
  }

  /** Notes what a device lists. */
  see(name: string, screen: Screen): void {
    const device = this.device(name);
    device.seenMs = this.nowMs();
    for (const id of screen.deletedIds) device.deleted.add(id);
    for (const shown of screen.messages) {
      const { ids, times, shownOn } = this.message(shown.label);
      ids.add(shown.id);
      times.add(shown.timeMs);
      shownOn.set(this.lifeOf(name), name);
      if (!this.remains(name)) continue;
      if (!shown.isUnread) device.read.add(shown.label);
      for (const label of [shown.label, ...shown.edits]) device.seen.add(label);
    }
  }
}
