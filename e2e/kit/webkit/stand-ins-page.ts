// The page's side of `stand-ins.ts`: passkeys and peer connections that leave all work to the test's process.

/** Bytes are base64 in both directions. */
export interface Request {
  readonly id: string;
  /** The connection or channel. */
  readonly target: string;
  readonly name: string;
  readonly args: readonly string[];
}

/** The answer to a request, or an event of a connection or channel. */
export interface Reply {
  readonly to: string;
  readonly event?: string;
  readonly value?: unknown;
  readonly error?: string;
  readonly signalingState?: string | undefined;
}

export type Exchange = (replies: readonly Reply[]) => Request[];

/** Runs in the page before its own scripts, so it can use nothing outside itself. */
export function installStandIns(): void {
  // Other browsers of the journey get the same build.
  if ('RTCPeerConnection' in window) return;
  const requests: Request[] = [];
  const receivers = new Map<string, (reply: Reply) => void>();
  const exchange: Exchange = (replies) => {
    for (const reply of replies) receivers.get(reply.to)?.(reply);
    return requests.splice(0);
  };
  const tell = (target: string, name: string, ...args: string[]) => {
    const id = crypto.randomUUID();
    requests.push({ id, target, name, args });
    return id;
  };
  const ask = (...request: Parameters<typeof tell>) =>
    new Promise<Reply>((resolve, reject) => {
      receivers.set(tell(...request), (it) =>
        it.error ? reject(new Error(it.error)) : resolve(it),
      );
    });
  const base64 = (bytes: Uint8Array) =>
    btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(''));
  const bytesOf = (text: string) => Uint8Array.from(atob(text), (it) => it.charCodeAt(0));
  const callHandler = (target: object, event: string, fields: object) =>
    (target as Record<string, (fields: object) => void>)[`on${event}`]?.(fields);

  class Channel extends EventTarget {
    readyState = 'connecting';
    readonly bufferedAmount = 0;
    readonly key: string;
    readonly label: string;

    constructor(key: string, label: string) {
      super();
      [this.key, this.label] = [key, label];
      receivers.set(key, ({ event = '', value }) => {
        if (event !== 'message') this.readyState = event === 'open' ? 'open' : 'closed';
        callHandler(this, event, { data: value && bytesOf(String(value)).buffer });
      });
    }

    readonly send = (frame: Uint8Array) => tell(this.key, 'send', base64(frame));
    readonly close = () => tell(this.key, 'close');
  }

  class Connection extends EventTarget {
    signalingState = 'stable';
    connectionState: unknown = 'new';
    localDescription: unknown;
    readonly key = crypto.randomUUID();

    constructor() {
      super();
      tell(this.key, 'connect');
      receivers.set(this.key, ({ event = '', value, signalingState = this.signalingState }) => {
        this.signalingState = signalingState;
        if (event === 'connectionstatechange') this.connectionState = value;
        const channel = event === 'datachannel' && new Channel(...(value as [string, string]));
        this.dispatchEvent(new Event(event));
        callHandler(this, event, { channel, candidate: value });
      });
    }

    readonly call = async (name: string, ...args: string[]) => {
      const { value, signalingState = 'closed' } = await ask(this.key, name, ...args);
      this.signalingState = signalingState;
      return value;
    };
    readonly setLocalDescription = async () => {
      this.localDescription = await this.call('describe');
    };
    readonly setRemoteDescription = ({ type, sdp }: RTCSessionDescription) =>
      this.call('described', type, sdp);
    readonly addIceCandidate = ({ candidate, sdpMid }: RTCIceCandidate) =>
      this.call('candidate', candidate, sdpMid ?? '');
    readonly createDataChannel = (label: string) => {
      const channel = new Channel(crypto.randomUUID(), label);
      tell(this.key, 'channel', channel.key, label);
      return channel;
    };
    // Loopback never changes.
    readonly setConfiguration = () => {};
    readonly restartIce = () => {};
    readonly getStats = async () => new Map();
    readonly close = () => tell(this.key, 'close');
  }

  type Options = { publicKey: { challenge: Uint8Array; user: { id: Uint8Array } } };
  const create = async ({ publicKey: { challenge, user } }: Options) =>
    (await ask('', 'register', base64(challenge), base64(user.id))).value;
  Object.defineProperty(navigator, 'credentials', { value: { create } });
  const PublicKeyCredential = { isUserVerifyingPlatformAuthenticatorAvailable: async () => true };
  Object.assign(window, { exchange, PublicKeyCredential, RTCPeerConnection: Connection });

  addEventListener('error', ({ message }) => tell('', 'complain', message));
  addEventListener('unhandledrejection', ({ reason }) => tell('', 'complain', String(reason)));
  addEventListener('securitypolicyviolation', (it) => tell('', 'complain', it.violatedDirective));
}

/** Runs in the page. WebDriver's windows are private ones, which have no file system, so this keeps files in memory. */
export function installFileStandIn(): void {
  if ('RTCPeerConnection' in window) return;
  type Asked = { id: number; op: string; name: string; offset: number; length: number };
  const files = new Map<string, Uint8Array<ArrayBuffer>>();
  const directory: object = {
    getDirectoryHandle: async () => directory,
    getFileHandle: async (name: string) => ({
      getFile: async () => new File([files.get(name) ?? ''], name),
    }),
    keys: () => files.keys(),
  };
  Object.assign(StorageManager.prototype, { getDirectory: async () => directory });
  const answer = ({ id, op, name, offset, length, data }: Asked & { data: Uint8Array }) => {
    const file = files.get(name) ?? new Uint8Array();
    if (op === 'remove') files.delete(name);
    if (op === 'read') return { id, ok: true, data: file.slice(offset, offset + length) };
    if (op !== 'write') return { id, ok: true, size: files.get(name)?.length };
    const grown = new Uint8Array(Math.max(file.length, offset + data.length));
    grown.set(file);
    grown.set(data, offset);
    files.set(name, grown);
    return { id, ok: true };
  };
  const blobWorker = {
    onmessage: (_: { data: object }) => {},
    postMessage: (asked: Parameters<typeof answer>[0]) =>
      blobWorker.onmessage({ data: answer(asked) }),
    terminate: () => {},
  };
  globalThis.Worker = new Proxy(Worker, {
    construct: (Real, [url, options]) =>
      String(url).includes('blob-worker') ? blobWorker : new Real(url, options),
  });
}
