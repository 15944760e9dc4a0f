// Erases the location from XMP (ISO 16684-1), an XML format in which a property is an attribute or an element. Location
// properties are overwritten with spaces, so the text keeps its length and stays well-formed.

import { bytesOf, Doubt, type Region, textOf } from '../region.ts';

/** This prefix precedes the XMP text in a JPEG segment. */
export const XMP_PREFIX = 'http://ns.adobe.com/xap/1.0/\0';

/** These property names indicate a location in any namespace. DJI drones write the misspelling "Longtitude". */
const LOCATION_PROPERTY =
  /^(?:(?:gps(?:dest)?|decimal|verbatim)?(?:latitude|longt?itude)|(?:gps|absolute)altitude|gps(?:areainformation|coordinates|position)|location(?:created|shown)|shotlocation)$/i;
/** These property names indicate a location only in the given namespace. */
const PLACE_BY_NAMESPACE = new Map([
  ['http://ns.adobe.com/photoshop/1.0/', ['City', 'State', 'Country']],
  ['http://iptc.org/std/Iptc4xmpCore/1.0/xmlns/', ['Location', 'CountryCode']],
  ['http://ns.google.com/photos/dd/1.0/earthpose/', ['Altitude']],
]);
/**
 * Other GPS properties, such as direction and speed, are erased together with a location, but do not count as a
 * location by themselves.
 */
const OTHER_GPS_PROPERTY = /^gps/i;

const TAG_NAME = /<(\/?)([^\s<>/="']+)/y;
const ATTRIBUTE = /\s*([^\s<>/="']+)\s*=\s*(?:"([^"]*)"|'([^']*)')/y;
const TAG_END = /\s*(\/?)>/y;
const SKIPPED = [
  ['<!--', '-->'],
  ['<![CDATA[', ']]>'],
  ['<?', '?>'],
] as const;
const DEPTH_MAX = 256;
const ATTRIBUTES_MAX = 10_000;
/** Matches the start of a base64-encoded JPEG, as found in Google's portraits and Adobe's thumbnails. */
const BASE64_JPEG = /^\s*\/9j\//;
const LINE_BREAK = /&#\w{1,4};|\s/g;

interface Property {
  readonly name: string;
  readonly start: number;
  readonly end: number;
  /** For an element with child elements, the value includes the children's tags. */
  readonly value: string;
  readonly valueStart: number;
  readonly isEmpty: boolean;
}

export async function eraseInXmp(xmp: Region): Promise<void> {
  const text = textOf(await xmp.read());
  if (/\0[^\0]*<|<\0/.test(text.slice(0, 8))) throw new Doubt('XMP is not in UTF-8');
  const namespaces = new Map<string, string>();
  const found: Property[] = [];
  const pictures: Property[] = [];
  let hasPlace = false;
  for (const property of propertiesOf(text, namespaces)) {
    const [prefix = '', name = prefix] = property.name.split(':');
    const isPlace =
      LOCATION_PROPERTY.test(name) ||
      PLACE_BY_NAMESPACE.get(namespaces.get(prefix) ?? '')?.includes(name);
    if (prefix === 'xmlns') continue;
    if (isPlace && !property.isEmpty) hasPlace = true;
    const isFound = isPlace || OTHER_GPS_PROPERTY.test(name);
    if (!isFound && !BASE64_JPEG.test(property.value)) continue;
    xmp.check.list();
    (isFound ? found : pictures).push(property);
  }
  if (hasPlace) {
    for (const { start, end } of found) xmp.write(start, new Uint8Array(end - start).fill(0x20));
  }
  for (const { valueStart, value } of pictures) {
    await xmp.part(valueStart, value.length).attempt((it) => eraseInBase64(it, value));
  }
}

/**
 * Yields each attribute and each element. A tag's namespace prefixes are added to `namespaces` before its attributes
 * are yielded.
 */
function* propertiesOf(text: string, namespaces: Map<string, string>): Generator<Property> {
  const open: { name: string; start: number; valueStart: number; hasAttributes: boolean }[] = [];
  for (let at = text.indexOf('<'); at >= 0; at = text.indexOf('<', at)) {
    const start = at;
    const skipped = SKIPPED.find(([opening]) => text.startsWith(opening, start));
    if (skipped !== undefined) {
      at = text.indexOf(skipped[1], at);
      if (at < 0) throw new Doubt('XMP is cut off');
      // The data after the end of the XMP packet is not XML.
      if (open.length === 0 && text.startsWith('<?xpacket end', start)) return;
      continue;
    }
    const { name, isClosing, isAlone, attributes, end } = tagAt(text, start);
    at = end;
    for (const it of attributes)
      if (it.name.startsWith('xmlns:')) namespaces.set(it.name.slice(6), it.value);
    if (namespaces.size > ATTRIBUTES_MAX) throw new Doubt('XMP has too many namespaces');
    yield* attributes;
    if (!isClosing)
      open.push({ name, start, valueStart: end, hasAttributes: attributes.length > 0 });
    if (open.length > DEPTH_MAX) throw new Doubt('XMP is nested too deeply');
    if (!isClosing && !isAlone) continue;
    const element = open.pop();
    if (element?.name !== name) throw new Doubt('XMP is not well-formed');
    const value = text.slice(element.valueStart, isAlone ? end : start);
    yield { ...element, end, value, isEmpty: !element.hasAttributes && value.trim() === '' };
  }
  if (open.length > 0) throw new Doubt('XMP is cut off');
}

function tagAt(text: string, start: number) {
  let end = start;
  const take = (pattern: RegExp) => {
    pattern.lastIndex = end;
    const match = pattern.exec(text);
    if (match !== null) end = pattern.lastIndex;
    return match;
  };
  const [, slash, name] = take(TAG_NAME) ?? [];
  const attributes: Property[] = [];
  for (let match = take(ATTRIBUTE); match !== null; match = take(ATTRIBUTE)) {
    const [, key = '', quoted, value = quoted ?? ''] = match;
    const [valueStart, isEmpty] = [end - 1 - value.length, value.trim() === ''];
    if (attributes.length === ATTRIBUTES_MAX) throw new Doubt('a tag has too many attributes');
    attributes.push({ name: key, start: match.index, end, value, valueStart, isEmpty });
  }
  const closing = take(TAG_END);
  if (name === undefined || closing === null) throw new Doubt('XMP is not well-formed');
  return { name, isClosing: slash === '/', isAlone: closing[1] === '/', attributes, end };
}

async function eraseInBase64(value: Region, text: string): Promise<void> {
  value.check.spend(text.length);
  for (const _ of text.matchAll(LINE_BREAK)) value.check.list();
  const digits = text.replace(LINE_BREAK, '');
  if (digits.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(digits))
    throw new Doubt('a picture in XMP is damaged');
  const erased = await value.erasedCopy(bytesOf(atob(digits)), (it) => it.eraseEmbedded());
  if (erased !== undefined) value.write(0, bytesOf(btoa(textOf(erased)).padEnd(text.length)));
}
