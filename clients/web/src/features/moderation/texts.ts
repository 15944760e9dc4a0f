import english from '../../../messages/en/reports.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('reports', english);
