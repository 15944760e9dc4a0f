// Posts a text to the operator's webhook. Slack and Mattermost show the field `text`, and Discord shows `content`. ntfy shows
// what the template in the headers selects (https://docs.ntfy.sh/publish/).

import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';

const TIMEOUT_MS = 10_000;
const HEADERS = {
  'content-type': 'application/json',
  'user-agent': 'Rockpool',
  'x-template': 'yes',
  'x-message': '{{.text}}',
};

interface Settings {
  readonly alertWebhook?: string;
  readonly publicOrigin: string;
}

/** Resolves to undefined on success, or to the reason for the failure. The reason contains no part of the secret URL. */
export async function postAlert(
  { alertWebhook, publicOrigin }: Settings,
  lines: string,
): Promise<string | undefined> {
  if (alertWebhook === undefined) return 'this node was started without ROCKPOOL_ALERT_WEBHOOK';
  const text = `Rockpool at ${new URL(publicOrigin).host}\n${lines}`;
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const url = new URL(alertWebhook);
    const open = url.protocol === 'https:' ? httpsRequest : httpRequest;
    const request = open(url, { method: 'POST', headers: HEADERS, signal, agent: false });
    // The empty listener ignores errors after the response, which do not matter. `once` reports errors before the
    // response.
    request.on('error', () => {}).end(JSON.stringify({ text, content: text }));
    const [{ statusCode = 0 }] = (await once(request, 'response')) as [IncomingMessage];
    request.destroy();
    return statusCode >= 200 && statusCode < 300
      ? undefined
      : `the webhook answers with status ${statusCode}`;
  } catch (error) {
    const { code, name } = error as NodeJS.ErrnoException;
    return `the webhook cannot be reached (${signal.aborted ? 'ETIMEDOUT' : (code ?? name)})`;
  }
}

export function sendTestAlert(settings: Settings, node: string): Promise<string | undefined> {
  return postAlert(settings, `This is a test from node ${node}.`);
}
