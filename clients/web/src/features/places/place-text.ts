// Parses a location from a message. A location is sent as a plain text with a link, so that every release can open it.

import type { Message } from '../../shell/rights.ts';

export interface GeoPosition {
  readonly latitude: number;
  readonly longitude: number;
  readonly accuracyMetres: number;
}

const PLACE =
  /^📍 https:\/\/www\.openstreetmap\.org\/\?mlat=(-?\d+\.\d+)&mlon=(-?\d+\.\d+)&zoom=17 \(±(\d{1,8}) m\)$/u;

/** Returns undefined if the message is not a location. */
export function locationOf(entry: Message): GeoPosition | undefined {
  const found = entry.kind === 'text' ? PLACE.exec(entry.text) : null;
  if (found === null) return undefined;
  const [, latitude = 0, longitude = 0, accuracyMetres = 0] = found.map(Number);
  const isOnEarth = Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
  return isOnEarth ? { latitude, longitude, accuracyMetres } : undefined;
}
