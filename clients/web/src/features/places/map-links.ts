// Builds the map links for a location. Nothing is fetched from a map service until somebody follows a link.

import type { GeoPosition } from './place-text.ts';

/** Five decimal places are accurate to about a metre. */
export function degreesOf({ latitude, longitude }: GeoPosition): readonly string[] {
  return [latitude.toFixed(5), longitude.toFixed(5)];
}

function webLink(spot: GeoPosition): string {
  const [latitude, longitude] = degreesOf(spot);
  return `https://www.openstreetmap.org/?mlat=${latitude}&mlon=${longitude}&zoom=17`;
}

export function locationText(spot: GeoPosition): string {
  return `📍 ${webLink(spot)} (±${Math.ceil(spot.accuracyMetres)} m)`;
}

/** Apple's systems ignore `geo:` links, but open their map app for maps.apple.com. An iPad reports itself as a Macintosh. */
export function mapLink(spot: GeoPosition, userAgent: string): string {
  const point = degreesOf(spot).join(',');
  if (/Android/.test(userAgent)) return `geo:${point}?q=${point}`;
  if (/iPhone|iPad|Macintosh/.test(userAgent))
    return `https://maps.apple.com/?ll=${point}&q=${point}`;
  return webLink(spot);
}
