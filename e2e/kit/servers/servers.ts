/** The servers of a journey: a cluster of the launcher, or containers. */
export interface Servers {
  /** See BrowserOptions.trustedKeys. */
  readonly trustedKeys: readonly string[];
  /** Arguments before the command of a browser, if the servers are in a network namespace. */
  readonly enter?: readonly string[];
  /** The last lines of the servers' output, for the report of a failure. */
  lastWords(): Promise<string>;
  /** Stops all processes and deletes temporary data. */
  discard(): Promise<void>;
}
