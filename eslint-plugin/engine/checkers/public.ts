export type { DefectDetails } from '../knowledge/defects.js';
