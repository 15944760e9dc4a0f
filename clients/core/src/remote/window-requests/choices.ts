/** A file or directory that the person has chosen in the system's dialog. */
export interface Chosen {
  /** Stands for the path in later requests of the same window. */
  readonly id: string;
  readonly name: string;
  /** Only to be shown. */
  readonly path: string;
}

export interface ChoiceRequests {
  /** Returns nothing if the person cancels. Fails with WINDOW_NO_CHOOSER if the system has no such dialog. */
  choose(input: {
    readonly kind: 'files' | 'directory';
    readonly title: string;
  }): readonly Chosen[];
}
