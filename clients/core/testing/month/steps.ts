// The steps of a plan, and their text: `a1 send m3; b1 come; meet; hours 30`. Letters name a person, and with a number one of
// their devices. A step starts its device if that is off. One that is not possible does nothing, so any part of a plan is a plan.

/** What a device can do, with the arguments. */
export const DEVICE_VERBS = {
  come: '',
  go: '',
  crash: '',
  restart: '',
  'lose-server': '',
  'wrong-clock': 'DAYS',
  'sign-in': 'KIND',
  'sign-out': '',
  copy: '',
  restore: '',
  stolen: '',
  'from-copy': 'DEVICE',
  'shut-out': 'DEVICE',
  create: '',
  chat: 'PERSON',
  invite: 'INVITE USES',
  withdraw: 'INVITE',
  join: 'INVITE',
  find: 'INVITE',
  role: 'PERSON ROLE',
  remove: 'PERSON',
  keep: 'PERSON',
  disown: 'PERSON',
  /** Demands that the device shows the message, and does not mark it as unconfirmed. */
  shows: 'MESSAGE',
  /** Demands that the device does not store the message. */
  lacks: 'MESSAGE',
  'kept-days': 'DAYS',
  history: 'RULE',
  picture: 'NUMBER',
  send: 'MESSAGE',
  reply: 'MESSAGE TO',
  file: 'MESSAGE',
  whisper: 'MESSAGE PERSON',
  'whisper-file': 'MESSAGE PERSON',
  note: 'MESSAGE',
  draft: 'MESSAGE',
  edit: 'MESSAGE EDIT',
  delete: 'MESSAGE',
  react: 'MESSAGE on|off',
  pin: 'MESSAGE on|off',
  link: 'MESSAGE',
  read: 'MESSAGE,…|all',
  'small-disk': 'FILES',
  'free-up': '',
  drop: 'MESSAGE keep-last|agree',
  export: '',
} as const;

export const WORLD_VERBS = {
  in: 'POOL',
  hours: 'NUMBER',
  seconds: 'NUMBER',
  level: '3|4',
  'stop-node': 'NAME',
  'stop-servers': '',
  'start-servers': '',
  'drop-connections': '',
  'use-mailbox': 'together|apart',
  'use-backup': '',
  mailbox: 'EVENT',
  meet: '',
  gather: '',
} as const;

/** `apart`: no two devices are ever online together. */
export const MAILBOX_MODES = ['together', 'apart'] as const;
export type MailboxMode = (typeof MAILBOX_MODES)[number];

/** What new servers, pools and accounts have. */
export const DEFAULTS = { mailbox: 'together', backup: true } as const;

/** The club is there from the start. The chat is started in the team. `in` chooses the pool of the next steps. */
export const POOLS = ['club', 'team', 'chat'] as const;
export type PoolName = (typeof POOLS)[number];

export const MAILBOX_EVENTS = ['up', 'down', 'full', 'silent', 'empty', 'copy', 'restore'] as const;

export type DeviceVerb = keyof typeof DEVICE_VERBS;
export type WorldVerb = keyof typeof WORLD_VERBS;

export type Step =
  | { readonly device: string; readonly verb: DeviceVerb; readonly args: readonly string[] }
  | { readonly device?: undefined; readonly verb: WorldVerb; readonly args: readonly string[] };

export const FOUNDER = 'a1';

export function personOf(device: string): string {
  return device.replace(/\d+$/, '');
}

export function textOf({ device, verb, args }: Step): string {
  return [device ?? [], verb, args].flat().join(' ');
}

export function parseStep(text: string): Step {
  const words = text.trim().split(/\s+/);
  const device = /^[a-z]+\d+$/.test(words[0] ?? '') ? words.shift() : undefined;
  const [verb = '', ...args] = words;
  const usage = new Map(Object.entries(device === undefined ? WORLD_VERBS : DEVICE_VERBS)).get(
    verb,
  );
  if (usage === undefined) throw new Error(`unknown step: ${text.trim()}`);
  if (args.length !== usage.split(' ').filter(Boolean).length) {
    throw new Error(`the step "${text.trim()}" must have the form: ${verb} ${usage}`);
  }
  return { device, verb, args } as Step;
}

export function parsePlan(text: string): readonly Step[] {
  const steps = text.split(/[;\n]/).filter((step) => step.trim() !== '');
  return steps.map(parseStep);
}
