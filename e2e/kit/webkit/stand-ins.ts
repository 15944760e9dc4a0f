// Gives WebKitGTK the passkeys and data channels that it lacks: a fake authenticator, and the connections of an agent. The
// page's policy forbids a socket to the test, so requests are fetched by WebDriver.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Channel, ChannelEvents, PeerConnection } from '@rockpool/client-core';
import { FakeAuthenticator } from '@rockpool/client-core/testing';
import { nativePeers } from '@rockpool/desktop/testing';
import type { Plugin } from 'vite';
import {
  type Exchange,
  installFileStandIn,
  installStandIns,
  type Reply,
  type Request,
} from './stand-ins-page.ts';
import type { WebKit } from './webkit.ts';

const EXCHANGE_MS = 20;
const SCRIPT = 'stand-ins.js';

/** Adds the page's side to a build. */
export function withStandIns(): Plugin {
  return {
    name: 'stand-ins',
    buildStart() {
      const source = `(${installFileStandIn})(); (${installStandIns})();`;
      this.emitFile({ type: 'asset', fileName: SCRIPT, source });
    },
    transformIndexHtml: () => [{ tag: 'script', attrs: { src: `/${SCRIPT}` } }],
  };
}

export class StandIns {
  readonly #webkit: WebKit;
  readonly #origin: string;
  readonly #peers = nativePeers();
  readonly #connections = new Map<string, PeerConnection>();
  readonly #channels = new Map<string, Channel>();
  readonly #replies: Reply[] = [];
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(webkit: WebKit, origin: string) {
    this.#webkit = webkit;
    this.#origin = origin;
    this.#running = this.#run().catch((error) => void webkit.complaints.push(String(error)));
  }

  /** A browser closes the connections of a page that it leaves. */
  closeConnections(): void {
    this.#peers.close();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.closeConnections();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const requests = await this.#webkit.evaluate(
        (replies) => (Reflect.get(window, 'exchange') as Exchange | undefined)?.(replies) ?? [],
        this.#replies.splice(0),
      );
      for (const request of requests) void this.#answer(request);
      await sleep(EXCHANGE_MS);
    }
  }

  async #answer(request: Request): Promise<void> {
    const outcome = await this.#carryOut(request).then(
      (value) => ({ value }),
      (error) => ({ error: String(error) }),
    );
    this.#reply(request.target, { to: request.id, ...outcome });
  }

  #reply(connection: string, reply: Reply): void {
    const signalingState = this.#connections.get(connection)?.signalingState;
    this.#replies.push({ ...reply, signalingState });
  }

  async #carryOut({ target, name, args: [a = '', b = ''] }: Request): Promise<unknown> {
    const [connection, channel] = [this.#connections.get(target), this.#channels.get(target)];
    switch (name) {
      case 'complain':
        return this.#webkit.complaints.push(a);
      case 'register':
        return this.#register(a, b);
      case 'connect':
        return this.#connect(target);
      case 'describe':
        return connection?.setLocalDescription();
      case 'described':
        return connection?.setRemoteDescription(a === 'offer' ? a : 'answer', b);
      case 'candidate':
        return connection?.addCandidate(a, b);
      case 'channel': {
        const created = connection?.createChannel(b, this.#channelEvents(a));
        return created && void this.#channels.set(a, created);
      }
      case 'send':
        return channel?.send(bytesOf(a));
      default:
        return (connection ?? channel)?.close();
    }
  }

  async #register(challenge: string, user: string) {
    const made = await new FakeAuthenticator().port(this.#origin).register({
      ...{ rpId: new URL(this.#origin).hostname, userName: '' },
      ...{ challenge: bytesOf(challenge), userHandle: bytesOf(user) },
    });
    if (typeof made === 'string') throw new Error(made);
    const [id, attestationObject, clientDataJSON] = [
      made.credential,
      made.attestation,
      made.clientData,
    ].map((bytes) => Buffer.from(bytes).toString('base64url'));
    return { id, response: { attestationObject, clientDataJSON } };
  }

  #connect(to: string): void {
    const tell = (event: string, value?: unknown) => this.#reply(to, { to, event, value });
    const connection = this.#peers.create(
      { stun: [], turn: undefined, relayOnly: false },
      {
        onNegotiationNeeded: () => tell('negotiationneeded'),
        onCandidate: (candidate, sdpMid) => tell('icecandidate', { candidate, sdpMid }),
        onState: (state) => tell('connectionstatechange', state),
        onChannel: (channel, listen) => {
          const key = randomUUID();
          this.#channels.set(key, channel);
          tell('datachannel', [key, channel.label]);
          listen(this.#channelEvents(key));
        },
      },
    );
    this.#connections.set(to, connection);
  }

  #channelEvents(to: string): ChannelEvents {
    const tell = (event: string, value?: string) => void this.#replies.push({ to, event, value });
    return {
      onOpen: () => tell('open'),
      onClose: () => tell('close'),
      onMessage: (frame) => tell('message', Buffer.from(frame).toString('base64')),
      // The page's channels never say that they are full.
      onDrained: () => {},
    };
  }
}

function bytesOf(base64: string): Uint8Array {
  return new Uint8Array(Buffer.from(base64, 'base64'));
}
