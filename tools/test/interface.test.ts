import { join } from 'node:path';
import t from 'tap';
import { documented } from '../interface/documented.ts';
import { findBreaks } from '../interface/find-breaks.ts';
import { listExports } from '../interface/list-exports.ts';
import { listCommands } from '../interface/list-interface.ts';
import { formatListing, parseListing } from '../interface/listing.ts';

/** A module with its changes as «released|current», and the breaks that they are. */
const CASES: Record<string, readonly [source: string, ...breaks: string[]]> = {
  'a renamed export': ['export const «a|b» = 1', 'a is gone'],
  'a renamed method': [
    'export declare class LastBatch { private constructor(); static open(): Promise<LastBatch>; «requireReached|requireNotBehind»(): void }',
    'LastBatch.open()<1>.requireReached is gone',
  ],
  'a new required field deep in an argument': [
    'interface Config { port: number; «|origins: string[]» } export declare function startNode(options: { config: Config }): void',
    'startNode(argument 1).config.origins is now required',
  ],
  "a renamed option of a program's own transport": [
    'interface Udp<S> { serve(sockets: S[], options: { «discovers|natDiscovery»: boolean }): void } export declare function start<S>(udp?: () => Udp<S>): void',
    'start(argument 1)().serve(argument 2).discovers is gone',
  ],
  'an option that a mapped type now omits': [
    "interface Thread { disk: 1; peerAddress?: string } export declare function open(options: Omit<Omit<Thread, 'disk'>, «never|'peerAddress'»>): void",
    'open(argument 1).peerAddress is gone',
  ],
  'a new field of a result that is an argument too': [
    'interface Figures { «|level: number» } export declare function figures(): Figures; export declare function groupsNewerIn(other: Figures): void',
    'groupsNewerIn(argument 1).level is now required',
  ],
  'new required arguments': [
    'export class A { constructor(a«?|»: string, «|b: number») {} }',
    'A.new(argument 1) is now required',
    'A.new(argument 2) is now required',
  ],
  'changed types and words': [
    "export declare function f(a: «string|number», b: 'on' | '«off|no»'): { id«|?»: string }",
    'f(argument 1) no longer has string',
    "f(argument 2) no longer has 'off'",
    'f().id may now be missing',
  ],
  'a field that one kind of event has lost': [
    "export type Event = { kind: 'a'; id: string } | { kind: 'b'; «id: string|» }",
    'type:Event.id is gone',
  ],
  'additions and relaxed options': [
    'export interface O { a«|?»: 1; «|b?: 2» } export function f(o: O, on: (a: 1, «|b: 2») => void, «|c = 1, ...d: 1[]») { return { «|more: 1» } } «|export const g = 1»',
  ],
  'a renamed inner type that contains itself': [
    'interface «A|B» { next?: «A|B» } export declare function f(«a: A|b: B»): void',
  ],
  'a new method of a class that programs only pass on': [
    'export class Store { #rows = 1; «|clear() {}» } export declare function f(store: Store): void',
  ],
};

t.test('changes of exports are told apart', async (t) => {
  const cases = Object.entries(CASES);
  const files = (side: string) =>
    Object.fromEntries(
      cases.map(([, [source]], at) => [`${at}.mts`, source.replace(/«(.*?)\|(.*?)»/g, side)]),
    );
  const directory = t.testdir({ released: files('$1'), current: files('$2') });
  const list = (side: string) =>
    listExports(new Map(cases.map((_, at) => [`${at}`, join(directory, side, `${at}.mts`)])));
  const breaks = findBreaks(parseListing(formatListing(list('released'))), list('current'));
  for (const [at, [title, [, ...expected]]] of cases.entries()) {
    const found = breaks.filter((it) => it.startsWith(`${at}:`));
    t.same(
      found,
      expected.map((it) => `${at}:${it}`),
      title,
    );
  }
});

t.test('what the user docs do not show is left out, at any depth', async (t) => {
  const all = parseListing(`
    rockpool:connect { (1)? Options => { say { => any } inner { => Hidden } } }
    rockpool:secret { => any }
    Options { data? string undocumented? Hidden }
    Hidden { data string }
    command:pools [ show --json --debug ]
    variable:ROCKPOOL_DATA string
    variable:ROCKPOOL_DATA_TEST string`);
  const docs = '`connect({ data })`, `say`, `rockpool pools show --json` and `ROCKPOOL_DATA`';
  t.same(formatListing(documented(all, docs)).trim().split('\n'), [
    'Options { data? string }',
    'command:pools [ show --json ]',
    'rockpool:connect { (1)? Options => { say { => any } } }',
    'variable:ROCKPOOL_DATA string',
  ]);
});

t.test('a command, word, flag or variable may come but not go', async (t) => {
  const few = listCommands([
    { name: 'pools', usage: 'rockpool pools show\nSee --json of others.' },
  ]);
  const many = listCommands([
    { name: 'pools', usage: 'rockpool pools show|leave\n  --json  prints JSON' },
    { name: 'say', usage: 'rockpool say' },
  ]).set('variable:ROCKPOOL_DATA', 'string');
  t.same(findBreaks(few, many), []);
  t.same(findBreaks(many, few), [
    'command:say is gone',
    'variable:ROCKPOOL_DATA is gone',
    'command:pools no longer has leave',
    'command:pools no longer has --json',
  ]);
});
