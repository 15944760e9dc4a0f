import type { Platform } from '@rockpool/client-core';
import { VisitorPage } from '../features/visitor/visitor-page.tsx';

export function visitorPage(
  platform: Omit<Platform, 'store' | 'blobs' | 'keys'>,
  fragment: string,
) {
  return <VisitorPage platform={platform} fragment={fragment} />;
}
