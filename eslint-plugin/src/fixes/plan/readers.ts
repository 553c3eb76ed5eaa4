export { listsKeys } from '../../project/key-search/mentions.js';
