// Finds the other machines of a cluster by the public host name, which has one address for each machine.

import { lookup } from 'node:dns/promises';
import { Agent, get, type RequestOptions } from 'node:http';
import { get as getByTls, Agent as TlsAgent } from 'node:https';

/** By default a machine's nodes have these names. Its reverse proxy serves each under /n/NAME/. */
const DEFAULT_NODE_NAMES = ['1', '2', '3'];
export const CHALLENGE = /^\/\.well-known\/acme-challenge\/[\w-]{1,200}$/;
/** The result of a search for a ready node is reused this long, because a page and its files are requested together. */
const REUSE_MS = 5_000;
const PROBE_TIMEOUT_MS = 1_500;
const ANSWER_BYTES_MAX = 1_024;
/** This header marks a request from another machine, which must not be forwarded again. */
export const FORWARDED_CHALLENGE_HEADER = 'rockpool-asked';
/**
 * This header carries the address of a client that one machine forwards to another, because the reverse proxies drop
 * X-Forwarded-For.
 */
export const CLIENT_ADDRESS_HEADER = 'rockpool-visitor';

export interface MachinesOptions {
  /** This is the cluster's public host name. */
  readonly host: string;
  /** The certificates of these former host names are renewed too. */
  readonly formerHosts?: readonly string[];
  /** Each machine's reverse proxy serves its own nodes under these names. */
  readonly nodes?: readonly string[];
  /** The ports default to those of HTTP and HTTPS. Tests use other ports. */
  readonly plainPort?: number;
  readonly port?: number;
  readonly scheme?: 'https' | 'http';
  readonly addressesOf?: (host: string) => Promise<readonly string[]>;
}

/** Describes a node on another machine, behind that machine's reverse proxy. */
export interface RemoteNode {
  readonly origin: string;
  /** The machine's reverse proxy expects this prefix at the start of each path. */
  readonly prefix: string;
  readonly agent: Agent | TlsAgent;
}

export class OtherMachines {
  readonly #options: MachinesOptions;
  #found: { readonly node: Promise<RemoteNode>; readonly untilMs: number } | undefined;

  constructor(options: MachinesOptions) {
    this.#options = options;
  }

  /** Works like findReadyNode, but reuses the outcome for a few seconds, or until `forget` is called. */
  readyNode(): Promise<RemoteNode> {
    if (this.#found === undefined || performance.now() > this.#found.untilMs) {
      this.#found = { node: this.findReadyNode(), untilMs: performance.now() + REUSE_MS };
    }
    return this.#found.node;
  }

  forget(): void {
    this.#found = undefined;
  }

  /** Resolves with the first node that reports being ready. Rejects if no node does. */
  async findReadyNode(): Promise<RemoteNode> {
    const { host, scheme = 'https', port = scheme === 'https' ? 443 : 80 } = this.#options;
    const agents = (await this.#addresses(host)).map((address) => {
      // `servername` decides which certificate is requested and accepted.
      const to = { host: address, port };
      return scheme === 'https' ? new TlsAgent({ ...to, servername: host }) : new Agent(to);
    });
    const nodes = agents.flatMap((agent) => {
      const origin = `${scheme}://${host}`;
      return (this.#options.nodes ?? DEFAULT_NODE_NAMES).map(
        (name): RemoteNode => ({ origin, prefix: `/n/${name}`, agent }),
      );
    });
    return Promise.any(
      nodes.map(async (node) => {
        await this.#read(`${node.origin}${node.prefix}/readyz`, { agent: node.agent });
        return node;
      }),
    );
  }

  /** Asks all machines for the answer to the ACME challenge at `path`. Rejects if no machine knows the challenge. */
  async answerToChallenge(path: string, askedHost: string | undefined): Promise<string> {
    const { formerHosts = [], plainPort = 80 } = this.#options;
    const host = formerHosts.find((former) => former === askedHost) ?? this.#options.host;
    const headers = { [FORWARDED_CHALLENGE_HEADER]: 'yes' };
    return Promise.any(
      (await this.#addresses(host)).map((address) => {
        const agent = new Agent({ host: address, port: plainPort });
        return this.#read(`http://${host}${path}`, { agent, headers });
      }),
    );
  }

  async #addresses(host: string): Promise<readonly string[]> {
    const { addressesOf = addressesByDns } = this.#options;
    return addressesOf(host);
  }

  /** Resolves with the content at a URL. Rejects unless the status is 200. */
  #read(url: string, options: RequestOptions): Promise<string> {
    const asked = { ...options, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) };
    return new Promise((resolve, reject) => {
      const request = (url.startsWith('https:') ? getByTls : get)(url, asked, (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('error', reject);
        response.on('data', (chunk: string) => {
          text += chunk;
          if (text.length <= ANSWER_BYTES_MAX) return;
          reject(new Error('the answer is too long'));
          request.destroy();
        });
        response.on('end', () => {
          if (response.statusCode === 200) resolve(text);
          else reject(new Error(`status ${response.statusCode}`));
        });
      });
      request.on('error', reject);
    });
  }
}

export async function addressesByDns(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true });
  return found.map(({ address }) => address);
}
