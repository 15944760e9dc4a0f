// Sends HTTP requests to the reverse proxy on this machine without a browser, so that tests control all headers.
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request as plain } from 'node:http';
import { request as secure } from 'node:https';

const ANSWER_TIMEOUT_MS = 10_000;
const BODY_BYTES_MAX = 1024 * 1024;

export interface ReverseProxyRequest {
  readonly path: string;
  readonly method?: 'POST';
  readonly scheme?: 'http' | 'https';
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ReverseProxyResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Sends a request for `host` to loopback. With HTTPS, `authority` must have signed the certificate. */
export async function askReverseProxy(
  host: string,
  authority: string,
  asked: ReverseProxyRequest,
): Promise<ReverseProxyResponse> {
  const { path, method = 'GET', scheme = 'https', headers = {} } = asked;
  const options = {
    host: '127.0.0.1',
    path,
    method,
    headers: { host, ...headers },
    agent: false,
    signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
  };
  const sent =
    scheme === 'http' ? plain(options) : secure({ ...options, servername: host, ca: authority });
  sent.end();
  const [message]: IncomingMessage[] = await once(sent, 'response');
  if (message === undefined) throw new Error('the front door did not answer');
  return {
    status: message.statusCode ?? 0,
    headers: message.headers,
    body: await readBody(message),
  };
}

async function readBody(message: IncomingMessage): Promise<string> {
  let body = '';
  for await (const chunk of message) {
    body += String(chunk);
    if (body.length > BODY_BYTES_MAX) throw new Error('the response of the front door is too long');
  }
  return body;
}
