// The links to a place. Nothing is fetched from them until somebody follows one. Pure.

import type { Spot } from './place-text.ts';

/** Five decimals are about a metre. */
export function degreesOf({ latitude, longitude }: Spot): readonly string[] {
  return [latitude.toFixed(5), longitude.toFixed(5)];
}

function webLink(spot: Spot): string {
  const [latitude, longitude] = degreesOf(spot);
  return `https://www.openstreetmap.org/?mlat=${latitude}&mlon=${longitude}&zoom=17`;
}

export function textOfSpot(spot: Spot): string {
  return `📍 ${webLink(spot)} (±${Math.ceil(spot.accuracyMetres)} m)`;
}

/** Apple's systems ignore `geo:`, and open their map for their own address. An iPad calls itself a Macintosh. */
export function mapLink(spot: Spot, userAgent: string): string {
  const point = degreesOf(spot).join(',');
  if (/Android/.test(userAgent)) return `geo:${point}?q=${point}`;
  if (/iPhone|iPad|Macintosh/.test(userAgent))
    return `https://maps.apple.com/?ll=${point}&q=${point}`;
  return webLink(spot);
}
