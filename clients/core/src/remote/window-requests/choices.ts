import type { FileOffer } from '../../features/files/api.ts';

/** A file or directory that the person has chosen in the system's dialog, or that the agent has saved. */
export interface Chosen {
  /** Stands for the path in later requests of the same window. */
  readonly id: string;
  readonly name: string;
  /** Only to be shown. */
  readonly path: string;
}

export interface ChosenFile extends Chosen {
  readonly size: number;
  readonly mediaType: string;
  readonly modifiedMs: number;
  /** Where the page can read the content, also in ranges. */
  readonly url: string;
}

/** Tells the page how far long work has come. If the page throws, the work ends. */
export type OnProgress = (bytes: number, size: number) => unknown;

export interface ChoiceRequests {
  /** Returns nothing if the person cancels. Fails with WINDOW_NO_CHOOSER if the system has no such dialog. */
  choose(input: {
    readonly kind: 'files' | 'directory';
    readonly title: string;
  }): readonly Chosen[];
  /** The same, for files to be sent. */
  chooseFiles(input: { readonly title: string }): readonly ChosenFile[];
  /** What a chosen directory holds. `offeredSize` includes the names and times of its files. */
  measureFolder(input: { readonly id: string }): {
    readonly files: number;
    readonly size: number;
    readonly offeredSize: number;
  };
  /** Offers a file or a folder without a copy. `options` are those of `offerFile`. */
  offerChosen(input: {
    readonly poolId: string;
    readonly id: string;
    readonly options: object;
    readonly onProgress: OnProgress;
  }): FileOffer;
  showInFolder(input: { readonly id: string }): void;
}
