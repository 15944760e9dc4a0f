// The actions with a name that a person typed.

import {
  DISPLAY_NAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  POOL_NAME_BYTES_MAX,
  toCleanLine,
  utf8,
} from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import type { Engine } from '../../engine/engine.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { ActionResult } from '../../view/client.ts';
import { createPool } from '../pools/create.ts';

const HUE_DEGREES = 360;

function nameError(name: string, bytesMax: number): ReturnType<typeof failed> | undefined {
  if (name === '') return failed('NAME_EMPTY');
  return utf8(name).length > bytesMax ? failed('NAME_TOO_LONG') : undefined;
}

/** An empty name gives the pool a generated one. */
export async function createNamedPool(engine: Engine, name: string): ReturnType<typeof createPool> {
  const text = toCleanLine(name);
  const wrong = text === '' ? undefined : nameError(text, POOL_NAME_BYTES_MAX);
  return wrong ?? createPool(engine, text);
}

export async function renamePool(room: PoolRoom, name: string): Promise<ActionResult> {
  const text = toCleanLine(name);
  const wrong = nameError(text, POOL_NAME_BYTES_MAX);
  if (wrong !== undefined) return wrong;
  await room.write('pool', { v: 1, name: text });
  return succeeded();
}

export async function renameMe(engine: Engine, name: string, hue: number): Promise<ActionResult> {
  const text = toCleanLine(name);
  const wrong = nameError(text, DISPLAY_NAME_BYTES_MAX);
  if (wrong !== undefined) return wrong;
  if (engine.account() === undefined) return failed('AUTH_REQUIRED');
  await engine.names.renamePerson({
    name: text,
    hue: ((Math.round(hue) % HUE_DEGREES) + HUE_DEGREES) % HUE_DEGREES,
  });
  return succeeded();
}

export async function renameDevice(engine: Engine, name: string): Promise<ActionResult> {
  const text = toCleanLine(name);
  const wrong = nameError(text, FULL_NAME_BYTES_MAX);
  if (wrong !== undefined) return wrong;
  if (engine.account() === undefined) return failed('AUTH_REQUIRED');
  await engine.names.renameDevice(text);
  return succeeded();
}
