// Chooses the page for a visitor without an account: a file link's page, or the page that takes a code from a nearby
// device.

import { createDeviceKeys, MemoryKeys, type Platform } from '@rockpool/client-core';
import { VisitorPage } from '../features/file-links/visitor-page.tsx';
import { TakeOverPage } from '../features/hand-over/take-over-page.tsx';
import { NEARBY_PAGE } from '../platform/place/place.ts';

export function visitorPage(
  platform: Omit<Platform, 'store' | 'blobs' | 'keys'>,
  fragment: string,
) {
  const linkPage = (link: string) => <VisitorPage platform={platform} fragment={link} />;
  if (!`#${fragment}`.startsWith(NEARBY_PAGE)) return linkPage(fragment);
  const keys = createDeviceKeys(crypto.subtle, new MemoryKeys());
  const [code = ''] = /\d{6}/.exec(fragment) ?? [];
  return <TakeOverPage platform={{ ...platform, keys }} code={code} linkPage={linkPage} />;
}
