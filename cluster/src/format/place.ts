// Where a node runs, [PEER-13]. It travels in the address field of a hello, as the text "place 1 MACHINE ZONE ".
// Because of its last space, this text is never host:port. A node of 0.5.0 reads no other form.

/** Where a node runs, as far as it was told. Each name is printable ASCII without spaces, of up to 120 characters. */
export interface Place {
  /** Without it, the host in the node's address counts as its machine. */
  readonly machine?: string;
  readonly zone?: string;
}

const PREFIX = 'place ';
const PLACE_VERSION = 1;
/** Two names of this length fit into the 255 bytes of the field. */
export const PLACE_NAME_LENGTH_MAX = 120;

export type DecodedPlace = Place | 'newer' | 'damaged';

/** Printable ASCII without spaces. */
export function isPlaceName(name: string): boolean {
  return name.length <= PLACE_NAME_LENGTH_MAX && /^[!-~]+$/.test(name);
}

export function encodePlace({ machine = '', zone = '' }: Place): string {
  return `${PREFIX}${PLACE_VERSION} ${machine} ${zone} `;
}

/** undefined if the text is no place, but an address. */
export function decodePlace(text: string): DecodedPlace | undefined {
  if (!text.startsWith(PREFIX)) return undefined;
  const [, version, machine = '', zone = ''] = text.split(' ');
  if (Number(version) > PLACE_VERSION) return 'newer';
  const place = { ...(isPlaceName(machine) && { machine }), ...(isPlaceName(zone) && { zone }) };
  return encodePlace(place) === text ? place : 'damaged';
}
