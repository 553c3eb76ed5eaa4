export { replaceKeepingComments } from '../text/edits.js';
