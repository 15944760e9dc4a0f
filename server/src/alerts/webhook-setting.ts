// Reads ROCKPOOL_ALERT_WEBHOOK. The URL is a secret, so no message quotes it.

import type { Environment } from '@rockpool/cli';
import { normalise } from '../settings.ts';
import { isInCompose } from '../turn/compose-services.ts';

const URL_CHARS_MAX = 2_000;

export function webhookProblems(text = ''): readonly string[] {
  const isUrl =
    text.length <= URL_CHARS_MAX && /^https?:\/\/\S+$/i.test(text) && URL.canParse(text);
  return text === '' || isUrl
    ? []
    : ['ROCKPOOL_ALERT_WEBHOOK must be one URL that begins with https:// or http://'];
}

/** The compose file of 0.5.0 passes the webhook as ALERT_WEBHOOK, which must keep working. */
export function webhookOfCompose(env: Environment): string {
  return normalise((isInCompose(env) && env['ALERT_WEBHOOK']) || '');
}

/**
 * An invalid webhook from the compose file is ignored, because a mistake in .env must not stop the nodes. The
 * `settings` service reports the mistake.
 */
export function readWebhook(given: string | undefined, env: Environment, problems: string[]) {
  problems.push(...webhookProblems(given));
  const alertWebhook = given ?? webhookOfCompose(env);
  return alertWebhook !== '' && webhookProblems(alertWebhook).length === 0 && { alertWebhook };
}
