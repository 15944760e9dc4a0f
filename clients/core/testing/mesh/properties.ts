// What must hold in the simulation. Each check says what is wrong, or returns undefined.

import { equalBytes } from '@rockpool/protocol';
import { fileId } from '../../src/blocks/files/shared-file.ts';
import {
  CONNECTIONS_MAX,
  DIRECT_NEIGHBOURS_MIN,
  FULL_MESH_DEVICES_MAX,
} from '../../src/net/limits.ts';
import { PARALLEL_CONNECTIONS_TOTAL_MAX } from '../../src/net/mesh/extra/limits.ts';
import { Ring } from '../../src/net/mesh/neighbours.ts';
import type { OfferedFile } from './device.ts';
import type { Machine } from './network.ts';
import type { Program } from './program.ts';
import { canServe, type Group } from './reach.ts';
import type { World } from './world.ts';

export class Violation extends Error {
  readonly property: 'reach' | 'records' | 'downloads' | 'connections' | 'duplicates' | 'scores';

  constructor(property: Violation['property'], problem: string) {
    super(`${property}: ${problem}`);
    this.property = property;
  }
}

export function assertHolds(property: Violation['property'], problem: string | undefined): void {
  if (problem !== undefined) throw new Violation(property, problem);
}

/** Every record that one device of the group has, all have. */
export function missingRecord(world: World, group: Group): string | undefined {
  for (const position of world.records) {
    const holder = group.find((program) => program.holds(position));
    const other = holder && group.find((program) => !program.holds(position));
    if (other) return `${other.owner} lacks a record that ${holder.owner} has`;
  }
  return undefined;
}

function copyOn({ swarm }: Program, { root, content }: OfferedFile) {
  const file = swarm.file(fileId(root, content.length));
  return file?.complete ? file : undefined;
}

/** If one device of the group has all of a file, so have all others, or those who have asked and whom it can serve. */
export function missingFile(world: World, group: Group): string | undefined {
  for (const file of world.files) {
    const { wantedBy } = file;
    const holders = group.filter((program) => copyOn(program, file));
    for (const other of group) {
      if (wantedBy?.has(other.owner) === false || copyOn(other, file)) continue;
      const serves = wantedBy && canServe(world, group);
      const holder = holders.find((program) => serves?.(program, other) ?? true);
      const how = wantedBy ? 'has asked for' : 'fetches by itself';
      if (holder) return `${other.owner} lacks a file that it ${how}, and that ${holder.owner} has`;
    }
  }
  return undefined;
}

export async function wrongFile(world: World): Promise<string | undefined> {
  for (const program of world.honest()) {
    for (const file of world.files) {
      const copy = copyOn(program, file);
      const content = copy && (await program.owner.blobs.read(copy.blob, 0, copy.size));
      if (content && Buffer.compare(content, file.content) !== 0) {
        return `${program.owner} has a file with wrong bytes`;
      }
    }
  }
  return undefined;
}

/** The newest record of each log is the one that its author has signed. */
export function wrongRecord(world: World): string | undefined {
  for (const { logs, owner } of world.honest()) {
    for (const { key, length, newest } of logs.logs()) {
      const signed = world.signedRecords.get(`${key}/${length - 1}`);
      if (newest && !(signed && equalBytes(signed, newest.wire.record))) {
        return `${owner} has a record that nobody has written`;
      }
    }
  }
  return undefined;
}

/** Holds at all times. Each connection may have an attempt beside it that is to replace it. */
export function tooManyConnections({ network }: World): string | undefined {
  const counts = new Map<Machine, number>();
  for (const { machine } of network.connections.values()) {
    const count = (counts.get(machine) ?? 0) + 1;
    counts.set(machine, count);
    if (count > 2 * CONNECTIONS_MAX + PARALLEL_CONNECTIONS_TOTAL_MAX) {
      return `${machine.number} has ${count} connections and attempts`;
    }
  }
  return undefined;
}

/** A skip graph has about two neighbours for each doubling of the pool. */
export function neighboursMax(devices: number): number {
  return devices <= FULL_MESH_DEVICES_MAX ? devices - 1 : 2 * Math.log2(devices) + 2;
}

/** Holds once the pool has come to rest. */
export function tooManyNeighbours(world: World): string | undefined {
  const counts = world.honest().map(({ peers }) => peers.size);
  const mean = counts.reduce((sum, count) => sum + count, 0) / counts.length;
  const most = Math.max(...counts);
  if (most > CONNECTIONS_MAX) return `a device has ${most} neighbours`;
  return mean > neighboursMax(world.devices.size)
    ? `a device has ${mean.toFixed(1)} neighbours on average`
    : undefined;
}

/** Holds at rest: a connection outside the skip graph stands in for missing ones, carries a circuit, or may bring a file. */
export function needlessConnection(world: World): string | undefined {
  const programs = new Map(world.honest().map((program) => [program.owner.id, program]));
  const waits = (program: Program) =>
    world.files.some((file) => file.wantedBy?.has(program.owner) && !copyOn(program, file));
  if ([...world.programs.values()].some(waits)) return undefined;
  const ring = new Ring();
  for (const { id } of world.programs.keys()) ring.add(id);
  const isDirect = ({ peers }: Program, id: string) => peers.has(id) && !peers.get(id)?.through;
  const needs = (program: Program, other: string) => {
    const named = ring.neighbours(program.owner.id);
    const reached = named.filter((id) => programs.has(id) && isDirect(program, id));
    const isRelay = [...program.peers.values()].some(({ through }) => through === other);
    const next = ring.ids[(ring.ids.indexOf(program.owner.id) + 1) % ring.ids.length] ?? '';
    const lacksSome =
      reached.length < DIRECT_NEIGHBOURS_MIN || !(programs.has(next) && program.peers.has(next));
    return named.includes(other) || lacksSome || isRelay;
  };
  for (const [id, a] of programs) {
    for (const b of [...a.peers.keys()].flatMap((other) => programs.get(other) ?? [])) {
      if (!needs(a, b.owner.id) && !needs(b, id)) return `${a.owner} and ${b.owner} stay connected`;
    }
  }
  return undefined;
}

/** Holds at all times: slow, busy and vanishing devices are not taken for ones that keep records back. */
export function unjustStrike(world: World): string | undefined {
  for (const { peers, owner } of world.honest()) {
    for (const [id, { score }] of peers) {
      const other = world.devices.get(id);
      if (other?.vice === undefined && (score?.penalty('neighbour') ?? 0) > 0) {
        return `${owner} has a strike against its honest neighbour ${other}`;
      }
    }
  }
  return undefined;
}
