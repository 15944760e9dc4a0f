/** A TURN server with all its URLs. */
export interface TurnServer {
  readonly urls: readonly string[];
  readonly username: string;
  readonly credential: string;
}

/** The STUN and TURN servers that a connection may use. */
export interface IcePaths {
  readonly stun: readonly string[];
  readonly turn: TurnServer | undefined;
  /** Relay candidates only, so that the other device does not learn this device's address. */
  readonly relayOnly: boolean;
}
