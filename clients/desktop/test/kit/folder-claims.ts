// For the random test: compares what the current agents say with the disks, after each turn and each frame. A claim about
// another device is compared with that device's disk at the end of its last turn, of which it must have sent word.

import { isWithin } from '@rockpool/client-core/folder-paths';
import { isConflictCopy } from '@rockpool/client-core/folders';
import { devicesOf, hasSecondCopy } from '../../src/features/shared-folders/folder-facts.ts';
import {
  type FolderSettings,
  isWanted,
} from '../../src/features/shared-folders/folder-settings.ts';
import { type Contents, type Labels, labelsOf, nameIn } from './folder-contents.ts';
import type { TestDevice, TestNetwork } from './folder-devices.ts';

/** A person has changed this path, or something below it. */
interface Touch {
  readonly path: string;
  /** The system has had the time to tell the agent. */
  isTold: boolean;
}

interface Disk {
  readonly labels: Labels;
  readonly settings: FolderSettings;
  /** What the agent may not have read yet. */
  readonly unread: readonly Touch[];
  /** The agent cannot read some paths, and must count them as lacking. */
  readonly isFailing?: boolean;
}

interface Watched {
  touches: Touch[];
  /** The last one of which the others must know, and all later ones. */
  readonly disks: Disk[];
  /** Each path with each content that it has ever had. */
  readonly had: Set<string>;
}

/** Events of the watcher and frames of the test's network arrive within a round of the event loop. */
function afterTwoRounds(then: () => void): void {
  setImmediate(() => setImmediate(then));
}

const contentIn = (label = '') => label.replace('*', '');
const isContent = (label: string | undefined) => label !== undefined && label !== '/';
const isTouched = (touches: readonly Touch[], path: string) =>
  touches.some((it) => isWithin(path, it.path));

export class Claims {
  readonly checked = { upToDate: 0, hasSecondCopy: 0, lacks: 0 };
  readonly #contents: Contents;
  readonly #onFalse: (text: string) => void;
  readonly #network: TestNetwork;
  readonly #watched = new Map<TestDevice, Watched>();

  constructor(network: TestNetwork, contents: Contents, onFalse: (text: string) => void) {
    this.#network = network;
    this.#contents = contents;
    this.#onFalse = onFalse;
    network.onDelivered = (to) => this.check(to);
    for (const device of network.devices) {
      const watched = { touches: [], disks: [], had: new Set<string>() };
      this.#watched.set(device, watched);
      device.onTurnEnded = () => {
        this.#noteDisk(device, watched);
        setImmediate(() => this.check(device));
      };
    }
  }

  /** Returns the function to call when the person is done. */
  touch(device: TestDevice, path: string): () => void {
    const touch = { path, isTold: false };
    this.#watched.get(device)?.touches.push(touch);
    return () => afterTwoRounds(() => Object.assign(touch, { isTold: true }));
  }

  check(device: TestDevice): void {
    const watched = this.#watched.get(device);
    if (watched === undefined || !device.hasFolder) return;
    const { state, folders, folder } = device;
    if (!['upToDate', 'waiting', 'alone'].includes(state)) return;
    const untold = watched.touches.filter(({ isTold }) => !isTold);
    const own = { labels: labelsOf(device.root), settings: folder.settings, unread: untold };
    const index = this.#indexOf(device);
    const deny = (claim: string, reasons: readonly string[]) => {
      if (reasons.length > 0) this.#onFalse(`device ${device.user[0]}, ${claim}: ${reasons}`);
    };
    deny(state, differences(index, own));
    const followed = folders.followings(folder).map((it) => this.#deviceWith(it.device));
    const connected = followed.flatMap((it) => this.#watched.get(it) ?? []);
    if (state === 'upToDate') {
      this.checked.upToDate++;
      for (const { disks } of connected)
        deny(
          'the others are upToDate',
          fewest(disks, (it) => differences(index, it)),
        );
    }
    if (hasSecondCopy(folders, folder)) {
      this.checked.hasSecondCopy++;
      const disks = connected.flatMap((it) => it.disks);
      deny(
        'hasSecondCopy',
        fewest(disks, (it) => lackedBy(index, it)),
      );
    }
    for (const { id, lacks } of devicesOf(folders, folder)) {
      if (lacks === undefined) continue;
      this.checked.lacks++;
      const other = this.#deviceWith(id);
      const claim = `device ${other.user[0]} lacks ${lacks.files}`;
      deny(claim, this.#againstLacks(device, other, lacks.files, own));
    }
  }

  #againstLacks(device: TestDevice, other: TestDevice, files: number, own: Disk) {
    const watched = this.#watched.get(other);
    if (watched === undefined) return ['that device is not watched'];
    const following = device.folders.followings(device.folder).find((it) => it.device === other.id);
    if (following?.progress !== undefined) {
      return fewest(watched.disks, (disk) => {
        const lacked = lackedBy(this.#indexOf(device), disk);
        const isDoubtful = disk.unread.length > 0 || disk.isFailing;
        const isRight = isDoubtful ? files >= lacked.length : files === lacked.length;
        return isRight ? [] : [`it lacks ${lacked.length}`, ...lacked];
      });
    }
    // It is worked out from an earlier report, and the device may have got files from a third one since.
    const neverHad = Object.entries(own.labels).flatMap(([path, label]) => {
      const isKnown = isContent(label) && !isTouched(own.unread, path);
      return isKnown && !watched.had.has(`${path}=${contentIn(label)}`) ? path : [];
    });
    return files >= neverHad.length ? [] : ['it has never had', ...neverHad];
  }

  #noteDisk(device: TestDevice, watched: Watched): void {
    const [folder] = device.isStopped ? [] : device.folders.joined.values();
    if (folder === undefined) return;
    const isLooking = folder.halt === undefined;
    const isFailing = folder.scanner.problems.size > 0;
    if (isLooking && !folder.scanner.isBusy && !isFailing && folder.failure === undefined)
      watched.touches = watched.touches.filter(({ isTold }) => !isTold);
    const unread = watched.touches.filter(({ isTold }) => isLooking || !isTold);
    const labels = labelsOf(device.root);
    // The agent shares its own conflict copies as it does a person's files.
    for (const path of isLooking && folder.scanner.isBusy ? Object.keys(labels) : []) {
      if (isConflictCopy(path) && !folder.context.ledger.held(path))
        unread.push({ path, isTold: true });
    }
    const disk = { labels, settings: folder.settings, unread, isFailing };
    watched.disks.push(disk);
    afterTwoRounds(() => watched.disks.splice(0, watched.disks.indexOf(disk)));
    // The disk may have changed again since the agent has read it.
    const held = [...folder.context.ledger.allHeld()].map(([path, it]) => {
      return [path, this.#contents.labelOf(it)];
    });
    for (const [path, label] of [...Object.entries(disk.labels), ...held]) {
      watched.had.add(`${path}=${contentIn(label)}`);
    }
  }

  #indexOf({ folder }: TestDevice): Labels {
    const { index } = folder.context.ledger;
    const labels = [...index.paths()].flatMap((path) => {
      const label = this.#contents.labelOf(index.target(path));
      return label === undefined ? [] : [[path, label]];
    });
    return Object.fromEntries(labels);
  }

  #deviceWith(id: string): TestDevice {
    const device = this.#network.deviceWith(id);
    if (device === undefined) throw new Error(`no device has the id ${id}`);
    return device;
  }
}

/** A claim is true if nothing speaks against it on one of the disks. */
function fewest(disks: readonly Disk[], against: (disk: Disk) => readonly string[]) {
  return disks.map(against).sort((a, b) => a.length - b.length)[0] ?? ['no device has told it'];
}

/** Where the disk is not as the index says, but for files that are not wanted. */
function differences(index: Labels, { labels, settings, unread }: Disk): readonly string[] {
  return Object.keys({ ...index, ...labels }).flatMap((path) => {
    const [due, found] = [index[path], labels[path]];
    const isLeftOut = found === undefined && nameIn(due) !== '' && !isWanted(settings, path);
    const isRight = found === due || isLeftOut || isTouched(unread, path);
    return isRight ? [] : `${path} is ${found}, not ${due}`;
  });
}

/** The files and links of the index that the disk lacks. */
function lackedBy(index: Labels, { labels, unread }: Disk): readonly string[] {
  return Object.keys(index).filter((path) => {
    const isThere = contentIn(labels[path]) === contentIn(index[path]);
    return isContent(index[path]) && !isThere && !isTouched(unread, path);
  });
}
