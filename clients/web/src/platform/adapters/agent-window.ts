// The page that `rockpool open` shows. The agent on this computer serves it and runs the engine (ADR 0045).

/** Undefined in tests without a page. */
const { document } = globalThis as { readonly document?: Document };

export const isAgentWindow = document?.documentElement.dataset['window'] !== undefined;

let agentsServer: string | undefined;

/** The address at which people open this Rockpool. Links for others must name it, because a window has another one. */
export function publicOrigin(): string {
  return agentsServer ?? location.origin;
}

export function setPublicOrigin(origin: string): void {
  agentsServer = origin;
}
