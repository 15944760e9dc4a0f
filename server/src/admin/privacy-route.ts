// Serves the operator's privacy notice as a separate page, so that the notice has a URL and needs neither an account
// nor scripts.

import type { FastifyInstance } from 'fastify';
import type { DirectoryView } from '../commands/directory-view.ts';

const HEAD =
  '<!doctype html><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark"><title>Rockpool</title>' +
  '<style>p{font:1rem/1.5 system-ui;margin:2rem auto;max-width:40rem;overflow-wrap:anywhere;padding:0 .5rem;white-space:pre-wrap}</style>';

export function addPrivacyRoute(app: FastifyInstance, view: DirectoryView): void {
  app.get('/privacy.html', async (_request, reply) => {
    const { notice = '', contact = '' } = await view.accountSettings();
    const paragraphs = [notice || 'These servers have no privacy notice.', contact].map(
      (text) => `<p dir="auto">${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</p>`,
    );
    return reply
      .code(notice === '' ? 404 : 200)
      .type('text/html; charset=utf-8')
      .header('cache-control', 'no-cache')
      .header('content-security-policy', "default-src 'none'; style-src 'unsafe-inline'")
      .send(HEAD + paragraphs.join(''));
  });
}
