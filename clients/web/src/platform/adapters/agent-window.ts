// Supports the agent's window, the page that `rockpool open` shows. The local agent serves the page and runs the engine
// (ADR 0045).

/** `document` is undefined in tests that run without a page. */
const { document } = globalThis as { readonly document?: Document };

export const isAgentWindow = document?.documentElement.dataset['window'] !== undefined;

let agentsServer: string | undefined;

/**
 * Returns the origin at which people open this Rockpool. Links for other people must use this origin, because an
 * agent's window has a different one.
 */
export function publicOrigin(): string {
  return agentsServer ?? location.origin;
}

export function setPublicOrigin(origin: string): void {
  agentsServer = origin;
}
