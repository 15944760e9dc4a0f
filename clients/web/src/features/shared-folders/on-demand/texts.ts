// The translated texts of shared folders in a browser, which fetches their files on demand.

import english from '../../../../messages/en/shared-folders-on-demand.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('shared-folders-on-demand', english);
