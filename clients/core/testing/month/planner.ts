// Makes up the steps of a seed. A few devices are online together for some minutes, and then none is for days. The planner
// looks at the screens, so that most steps are possible; what it has chosen can be played again without it.

import type { Dice } from '../mesh/dice.ts';
import { KINDS } from './device-steps.ts';
import type { Screen } from './model/screen.ts';
import type { Pool } from './pool.ts';
import type { Scene } from './scene.ts';
import {
  FOUNDER,
  MAILBOX_EVENTS,
  type MailboxMode,
  type PoolName,
  parseStep,
  personOf,
  type Step,
} from './steps.ts';

export interface PlanOptions {
  readonly people: number;
  readonly days: number;
  readonly mailbox?: MailboxMode | undefined;
  readonly backup?: boolean | undefined;
}

type Steps = Generator<string, void>;

const VISITS_PER_DAY = 1 / 6;
const VISITS_MIN = 14;
const SILENCE_HOURS = 365 * 24;
const DEVICES_TOGETHER = [1, 1, 1, 2, 2, 2, 2, 2, 3, 4];
const DEVICES_PER_PERSON_MAX = 6;
/** The people of the chat. They stay in their pools, so their first messages are never copied (CHAT-6). */
const CHATTING = ['a', 'b'];
/** A verb that is named more often is drawn more often. */
const WRITING = 'send send send send file file note draft whisper whisper'.split(' ');
const NOT_IN: Record<PoolName, readonly string[]> = {
  club: [],
  team: ['note'],
  chat: ['note', 'draft', 'whisper'],
};

export function* planOf(scene: Scene, options: PlanOptions): Iterable<Step> {
  for (const step of new Planner(scene, options).steps()) yield parseStep(step);
}

class Planner {
  readonly #scene: Scene;
  readonly #options: PlanOptions;
  readonly #dice: Dice;
  /** A time limit soon deletes most of what the other checks are about, so only some pools get one. */
  readonly #hasTimeLimits: boolean;
  /** A second pool with other members, of whom two have a private chat. */
  readonly #hasTeam: boolean;
  /** More files are sent, and most devices have space for one or two. */
  readonly #hasSmallDisks: boolean;
  /** The servers accept no extensions for this many days, so devices renew their keys first. */
  readonly #upgradeDay: number | undefined;
  /** Nobody comes for a year, after this share of the visits. */
  readonly #silenceShare: number | undefined;
  #labels = 0;
  #people = 1;

  constructor(scene: Scene, options: PlanOptions) {
    this.#scene = scene;
    this.#options = options;
    this.#dice = scene.world.diceFor('the plan');
    this.#hasTimeLimits = this.#dice.chance(0.3);
    const dice = scene.world.diceFor('the ingredients');
    this.#hasTeam = dice.chance(0.35);
    this.#hasSmallDisks = dice.chance(0.3);
    this.#upgradeDay = dice.chance(0.4) ? dice.between(65, 100) : undefined;
    this.#silenceShare = dice.chance(0.3) ? dice.between(3, 9) / 10 : undefined;
  }

  *steps(): Steps {
    const { people, days, mailbox, backup } = this.#options;
    if (mailbox) yield `use-mailbox ${mailbox}`;
    if (backup) yield 'use-backup';
    if (this.#upgradeDay !== undefined) yield 'level 3';
    yield `${FOUNDER} invite i0 ${people - 1}`;
    while (this.#people < people) {
      const device = this.#newPerson();
      yield* [`${device} join i0`, `${device} go`];
    }
    yield* [`a2 sign-in ${this.#dice.pick(KINDS)}`, `${FOUNDER} role b owner`];
    if (this.#hasTimeLimits) yield `${FOUNDER} kept-days ${this.#dice.pick([7, 30, 60])}`;
    if (this.#hasTeam) yield* this.#makeTeam();
    const visits = Math.max(VISITS_MIN, Math.round(days * VISITS_PER_DAY));
    const pauses = Array.from({ length: visits }, () => this.#dice.between(1, 10) ** 2);
    const hoursEach = (24 * days) / pauses.reduce((sum, pause) => sum + pause);
    const silentAt = Math.floor(visits * (this.#silenceShare ?? 1));
    let hoursToUpgrade = 24 * (this.#upgradeDay ?? 0);
    for (const [at, pause] of pauses.entries()) {
      yield* this.#leave();
      const hours = at === silentAt ? SILENCE_HOURS : Math.ceil(pause * hoursEach);
      if (hoursToUpgrade > 0 && hoursToUpgrade <= hours) yield 'level 4';
      hoursToUpgrade -= hours;
      yield `hours ${hours}`;
      if (mailbox) yield* this.#changeMailbox();
      yield* this.#visit();
      if (mailbox) yield* this.#changeMailbox();
      // Only a meeting of everybody shows whether a device that was set back has mended its logs.
      if (this.#scene.allFacts.some((it) => it.mendable().length > 0) && this.#dice.chance(0.15))
        yield 'gather';
    }
    yield 'gather';
  }

  *#makeTeam(): Steps {
    const invite = this.#label('i');
    yield* [`${FOUNDER} create`, 'in team', `${FOUNDER} invite ${invite} 2`];
    for (const device of ['b1', this.#newPerson()]) yield `${device} join ${invite}`;
    yield* [`${FOUNDER} role b owner`, 'seconds 15'];
    if (this.#hasTimeLimits) yield `${FOUNDER} kept-days ${this.#dice.pick([7, 30, 60])}`;
  }

  /** The pauses leave time for the mailbox. */
  *#startChat(): Steps {
    const { team } = this.#scene.pools;
    const able = this.#inUse().filter((it) => team.facts.remains(it));
    const two = this.#dice.chance(0.5) ? CHATTING : CHATTING.toReversed();
    const [first, second] = two.map((person) => able.findLast((it) => personOf(it) === person));
    if (first === undefined || second === undefined) return;
    yield* this.#enter('team');
    yield* [`${first} come`, 'seconds 15', `${first} chat ${personOf(second)}`, 'in chat'];
    yield* [`${first} send ${this.#label('m')}`, 'seconds 15', 'in team'];
    yield* [`${second} come`, 'seconds 15', `${second} chat ${personOf(first)}`, 'seconds 15'];
  }

  *#enter(pool: PoolName): Steps {
    if (this.#scene.pool.name !== pool) yield `in ${pool}`;
  }

  *#changeMailbox(): Steps {
    const isUp = this.#scene.world.cluster.mailbox.state === 'up';
    if (!isUp && this.#dice.chance(0.6)) yield 'mailbox up';
    if (this.#dice.chance(0.2)) yield `mailbox ${this.#dice.pick(MAILBOX_EVENTS)}`;
  }

  *#visit(): Steps {
    const dice = this.#dice;
    if (dice.chance(0.06)) return yield* this.#writeWithWrongClock();
    const { team, chat } = this.#scene.pools;
    if (team.id !== undefined && chat.id === undefined && dice.chance(0.5))
      yield* this.#startChat();
    for (let count = dice.pick(DEVICES_TOGETHER); count > 0; count--) {
      const name = dice.pick(dice.chance(0.1) ? this.#all() : this.#inUse());
      yield `${name} come`;
    }
    if (dice.chance(0.7)) yield 'seconds 2';
    for (let count = dice.between(2, 7); count > 0; count--) {
      const names = this.#scene.running.map(({ name }) => name);
      if (names.length === 0) break;
      const name = dice.pick(names);
      const shown = this.#scene.madePools.filter((pool) => this.#screenOf(name, pool));
      if (this.#hasTeam && shown.length > 0) yield* this.#enter(dice.pick(shown).name);
      yield* this.#act(name);
    }
    if (this.#scene.world.cluster.nodes.some(({ up }) => !up)) yield 'start-servers';
    if (dice.chance(0.85)) yield 'meet';
    for (const pool of this.#scene.madePools) yield* this.#rule(pool);
  }

  *#leave(): Steps {
    const dice = this.#dice;
    const scene = this.#scene;
    for (const { name, kind, isCutOff, backup } of scene.running) {
      if (dice.chance(0.3)) yield `${name} restart`;
      if (kind === 'anchor' && !isCutOff && scene.isInUse(name) && dice.chance(0.4)) continue;
      yield `${name} ${dice.chance(0.3) ? 'crash' : 'go'}`;
      if (backup === undefined && dice.chance(0.25)) yield `${name} copy`;
      else if (backup !== undefined && dice.chance(0.12)) yield `${name} restore`;
    }
  }

  *#act(device: string): Steps {
    const screen = this.#screenOf(device);
    if (screen === undefined) return;
    if (this.#hasSmallDisks) yield* this.#useDisk(device, screen);
    const roll = this.#dice.between(1, 100);
    const isThief = this.#scene.facts.device(device).isStolen;
    if (roll <= 40) yield* this.#write(device, screen);
    else if (roll <= 64 || isThief) yield* this.#change(device, screen);
    else if (roll <= 76) yield this.#read(device, screen);
    else if (roll <= 81) yield this.#fault(device);
    else if (roll <= 89) yield* this.#manageDevices(device);
    else yield* this.#managePool(device, screen);
  }

  *#useDisk(device: string, { messages }: Screen): Steps {
    const dice = this.#dice;
    const { facts } = this.#scene;
    const files = messages.filter((it) => it.hasContent && facts.message(it.label).isFile);
    if (dice.chance(0.15)) yield `${device} file ${this.#label('m')}`;
    if (!facts.device(device).isShortOfSpace) {
      if (dice.chance(0.6)) yield `${device} small-disk ${dice.between(1, 2)}`;
    } else if (dice.chance(0.15)) yield `${device} free-up`;
    else if (files.length > 0 && dice.chance(0.2))
      yield `${device} drop ${dice.pick(files).label} ${dice.chance(0.3) ? 'agree' : 'keep-last'}`;
  }

  *#write(device: string, { draft }: Screen): Steps {
    const dice = this.#dice;
    const label = this.#label('m');
    const to = dice.pick([...this.#scene.facts.members]);
    const isUnsent = draft !== undefined && !this.#scene.facts.texts.has(draft);
    if (isUnsent && dice.chance(0.5)) return yield `${device} send ${draft}`;
    const kind = dice.pick(WRITING.filter((it) => !NOT_IN[this.#scene.pool.name].includes(it)));
    if (kind !== 'whisper') yield `${device} ${kind} ${label}`;
    else yield `${device} ${dice.chance(0.25) ? 'whisper-file' : 'whisper'} ${label} ${to}`;
    if (kind === 'file' && dice.chance(0.3)) yield `${device} link ${label}`;
  }

  *#change(device: string, screen: Screen): Steps {
    const dice = this.#dice;
    const { facts } = this.#scene;
    const person = personOf(device);
    const verb = dice.pick(['reply', 'edit', 'edit', 'delete', 'react', 'react', 'pin']);
    const mustBeOwn = verb === 'edit' || (verb === 'delete' && dice.chance(0.7));
    const choices = screen.messages.filter(({ label }) => {
      const { isNote, author, readers } = facts.message(label);
      return !isNote && (verb === 'delete' || !readers) && (!mustBeOwn || author === person);
    });
    if (choices.length === 0) return yield* this.#write(device, screen);
    const marked = choices.filter((it) =>
      verb === 'pin' ? it.isPinned : it.reactions.includes(person),
    );
    const undoes = (verb === 'pin' || verb === 'react') && marked.length > 0 && dice.chance(0.5);
    const { label } = dice.pick(undoes ? marked : choices.slice(-6));
    if (verb === 'reply') yield `${device} reply ${this.#label('m')} ${label}`;
    else if (verb === 'edit') yield `${device} edit ${label} ${this.#label('e')}`;
    else if (verb === 'delete') yield `${device} delete ${label}`;
    else yield `${device} ${verb} ${label} ${undoes ? 'off' : 'on'}`;
  }

  #read(device: string, { messages }: Screen): string {
    const some = messages.filter(({ isUnread }) => isUnread && this.#dice.chance(0.5));
    const isAll = some.length === 0 || this.#dice.chance(0.4);
    return `${device} read ${isAll ? 'all' : some.map(({ label }) => label)}`;
  }

  #fault(device: string): string {
    const node = this.#dice.pick(['1', '2']);
    const ofDevice = ['lose-server', 'crash', 'export'].map((verb) => `${device} ${verb}`);
    return this.#dice.pick([...ofDevice, `stop-node ${node}`, 'stop-servers', 'drop-connections']);
  }

  *#writeWithWrongClock(): Steps {
    yield* this.#enter('club');
    const device = this.#dice.pick(this.#remaining());
    yield `${device} wrong-clock ${this.#dice.pick([-7, 7])}`;
    yield* [`${device} send ${this.#label('m')}`, `${device} note ${this.#label('m')}`];
  }

  *#manageDevices(device: string): Steps {
    const dice = this.#dice;
    const own = this.#remainingOf(personOf(device));
    if (!own.includes(device)) return;
    if (dice.chance(0.25)) return yield* this.#lose(dice.pick(own));
    if (own.length > 1 && dice.chance(0.3)) {
      yield `${device} sign-out`;
      return yield* this.#tryToComeBack(device, dice.pick(own));
    }
    if (own.length < DEVICES_PER_PERSON_MAX && dice.chance(0.5)) {
      yield `${this.#newDevice(device)} sign-in ${dice.pick(KINDS)}`;
    }
  }

  /** A thief uses the device, and its person removes it: from another one, or from a new one that has no history. */
  *#lose(lost: string): Steps {
    const dice = this.#dice;
    if (dice.chance(0.5)) yield `${lost} invite ${this.#label('i')} 1`;
    yield `${lost} stolen`;
    for (let count = dice.between(0, 3); count > 0; count--) yield* this.#act(lost);
    if (dice.chance(0.5)) yield 'seconds 2';
    yield* this.#prepareRemoval(lost);
    const own = this.#remainingOf(personOf(lost));
    const isNew = own.length === 0 || dice.chance(0.3);
    const remover = isNew ? this.#newDevice(lost) : dice.pick(own);
    if (!this.#scene.world.cluster.isUp) yield 'start-servers';
    if (isNew) yield `${remover} sign-in ${dice.pick(KINDS)}`;
    yield `${remover} shut-out ${lost}`;
    yield* this.#tryToComeBack(lost, remover);
  }

  /** The remover is alone and may lack what a member has just got, or the removed stays connected to one without a server. */
  *#prepareRemoval(removed: string): Steps {
    const dice = this.#dice;
    const roll = dice.between(1, 10);
    const others = this.#remaining().filter((it) => personOf(it) !== personOf(removed));
    if (roll <= 6) for (const { name } of this.#scene.running) yield `${name} go`;
    if (roll <= 2 || roll === 7 || others.length === 0) return;
    const both = [dice.pick(others), removed];
    for (const name of both) yield `${name} come`;
    yield 'seconds 10';
    if (roll > 7) return yield* both.map((name) => `${name} lose-server`);
    for (let count = dice.between(1, 4); count > 0; count--) {
      const screen = this.#screenOf(removed);
      if (screen === undefined) break;
      yield* dice.chance(0.4) ? this.#write(removed, screen) : this.#change(removed, screen);
    }
    yield* ['seconds 2', ...both.map((name) => `${name} go`)];
  }

  *#tryToComeBack(removed: string, writer: string): Steps {
    const { invites, devices, facts } = this.#scene;
    if (facts.remains(removed)) return;
    const [invite] = [...invites].findLast(([, { device }]) => device === removed) ?? [];
    if (invite !== undefined) yield `${this.#newPerson()} find ${invite}`;
    if (devices.get(removed)?.backup) yield `${this.#newDevice(removed)} from-copy ${removed}`;
    if (facts.device(removed).isStolen && this.#dice.chance(0.5)) {
      yield `${removed} send ${this.#label('m')}`;
    }
    yield* [`${writer} send ${this.#label('m')}`, 'meet'];
  }

  *#managePool(device: string, screen: Screen): Steps {
    const dice = this.#dice;
    const { facts } = this.#scene;
    const person = personOf(device);
    if (this.#scene.pool.name === 'chat') return yield* this.#addToChat(device);
    const mayLeave = (it: string) =>
      facts.members.size > 2 && !(this.#hasTeam && CHATTING.includes(it));
    if (!screen.members.includes(`${person} owner`)) {
      if (mayLeave(person) && dice.chance(0.15)) yield `${device} remove ${person}`;
      return;
    }
    const other = dice.pick([...facts.members]);
    const roll = dice.between(1, 10);
    if (roll <= 3 && mayLeave(other)) yield* this.#removeMember(device, other);
    else if (roll <= 5) yield* this.#invite(device);
    else if (roll <= 6) yield `${device} role ${other} ${dice.pick(['owner', 'owner', 'member'])}`;
    else if (roll <= 7)
      yield `${device} history ${dice.pick(['all', 'sinceJoining', 'sinceJoining'])}`;
    else if (roll <= 9 && this.#hasTimeLimits)
      yield `${device} kept-days ${dice.pick([0, 7, 30, 30])}`;
    else yield `${device} picture ${dice.between(0, 255)}`;
  }

  /** [CHAT-7] The engine must refuse the invite. If it does not, a third person joins. */
  *#addToChat(device: string): Steps {
    const { facts, invites } = this.#scene;
    if (facts.members.size !== 2 || !facts.remains(device)) return;
    const invite = this.#label('i');
    yield `${device} invite ${invite} 1`;
    if (!invites.has(invite)) return;
    yield* [`${this.#newPerson()} join ${invite}`, 'meet'];
  }

  *#removeMember(remover: string, person: string): Steps {
    const devices = this.#remainingOf(person);
    if (devices.length === 0) return;
    const removed = this.#dice.pick(devices);
    yield* this.#prepareRemoval(removed);
    yield `${remover} remove ${person}`;
    yield* this.#tryToComeBack(removed, remover);
  }

  *#invite(device: string): Steps {
    const { facts } = this.#scene;
    const invite = this.#label('i');
    yield `${device} invite ${invite} 1`;
    const former = [...facts.devices].filter(([name, { isStolen }]) => {
      const isOut = ({ of }: { readonly of: string }) => of === name;
      const hasLeft = facts.removals.some(({ of, isOver }) => of === personOf(name) && !isOver);
      return hasLeft && !isStolen && !facts.removals.some(isOut);
    });
    if (this.#dice.chance(0.15)) yield `${device} withdraw ${invite}`;
    const returns = former.length > 0 && this.#dice.chance(0.5);
    yield `${returns ? this.#dice.pick(former)[0] : this.#newPerson()} join ${invite}`;
  }

  *#rule(pool: Pool): Steps {
    for (const { name } of this.#scene.running) {
      if (!pool.facts.remains(name)) continue;
      for (const person of this.#screenOf(name, pool)?.questions ?? []) {
        if (this.#dice.chance(0.2)) continue;
        yield* this.#enter(pool.name);
        yield* [`${name} ${this.#dice.chance(0.35) ? 'disown' : 'keep'} ${person}`, 'meet'];
      }
    }
  }

  #inUse(): readonly string[] {
    return this.#all().filter((name) => this.#scene.isInUse(name));
  }

  #remaining(): readonly string[] {
    return this.#all().filter((name) => this.#scene.facts.remains(name));
  }

  #remainingOf(person: string): readonly string[] {
    return this.#remaining().filter((it) => personOf(it) === person);
  }

  /** The list includes the devices that are removed or stolen, which still show the pool until they hear of that. */
  #all(): readonly string[] {
    return [...this.#scene.devices.keys()];
  }

  #screenOf(name: string, pool = this.#scene.pool): Screen | undefined {
    const device = this.#scene.devices.get(name);
    return device && this.#scene.screenOf(device, pool);
  }

  #label(kind: string): string {
    return `${kind}${++this.#labels}`;
  }

  #newPerson(): string {
    const digits = [...(this.#people++).toString(26)];
    return `${digits.map((it) => String.fromCharCode(97 + Number.parseInt(it, 26))).join('')}1`;
  }

  #newDevice(sibling: string): string {
    const person = personOf(sibling);
    const own = this.#all().filter((it) => personOf(it) === person);
    return `${person}${own.length + 1}`;
  }
}
