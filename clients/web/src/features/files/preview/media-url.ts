// Creates a URL from which a media player streams a file. The service worker answers requests for the URL with byte
// ranges that this page reads. In a window of the desktop app, the agent answers them.

import type { FileSource } from '@rockpool/client-core';
import { WINDOW_FILES_PATH } from '@rockpool/client-core/window';
import { isAgentWindow } from '../../../platform/adapters/agent-window.ts';
import {
  MEDIA_PATH,
  type MediaPart,
  type MediaQuestion,
} from '../../../platform/service-worker/build.ts';
import type { AppServices } from '../../../platform/services.ts';

export interface MediaUrl {
  readonly url: string;
  release(): void;
}

/**
 * Returns false if no service worker controls the page: in some private windows, on a borrowed computer, and after a
 * forced reload.
 */
export function canStream(): boolean {
  return isAgentWindow || Boolean(navigator.serviceWorker?.controller);
}

/** `onUnavailable` is called when no device sends a requested range. Returns undefined if the file cannot be played here. */
export async function mediaUrl(
  file: FileSource,
  blobs: AppServices['blobs'],
  onUnavailable: () => void,
): Promise<MediaUrl | undefined> {
  const { blobName, size, mediaType } = file;
  if (isAgentWindow) return { url: WINDOW_FILES_PATH + blobName, release: () => {} };
  if (!canStream()) {
    const whole = blobName === undefined ? undefined : await blobs.asFile(blobName);
    const url = whole && URL.createObjectURL(whole.slice(0, size, mediaType));
    return url === undefined ? undefined : { url, release: () => URL.revokeObjectURL(url) };
  }
  const url = new URL(MEDIA_PATH + crypto.randomUUID(), location.href).href;
  const answer = async ({ data, ports: [port] }: MessageEvent<MediaQuestion>) => {
    if (data.type !== 'media' || data.url !== url) return;
    const content = await file.read(data.offset, data.length).catch(onUnavailable);
    const part = content && { data: content as MediaPart['data'], size, mediaType };
    port?.postMessage(part || undefined);
  };
  navigator.serviceWorker.addEventListener('message', answer);
  return { url, release: () => navigator.serviceWorker.removeEventListener('message', answer) };
}
