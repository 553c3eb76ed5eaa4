/**
 * The VS Code versions that the end-to-end flow can run in: the oldest that the extension supports, and the newest. The npm
 * package `code-server` carries a complete VS Code server, which is all that is used of it. Its dependencies are pinned by its
 * shrinkwrap or, where it has none, to the versions that were published `before` a date.
 */
export const DEFAULT_LINE = 'newest';

export const LINES = {
  oldest: {
    codeServer: '4.133.0',
    integrity:
      'sha512-8ktBn0rgEbmomRiGlo3LfHD+CV9WDg11sL9IHYBAj8Hz48WDkn53jUZFKcSuCXwqkr7mKNr28nE0xQPO/cttQg==',
    node: '24.22.3',
  },
  newest: {
    codeServer: '4.151.0',
    integrity:
      'sha512-6S6R+P0dlMpjEBOIdbTzG3n0mC9LDwDBfwHszZcY8G9ztsLWEPzgScHXfocUqPesNjGo0p66tRpDtgKSnx6Hbg==',
    node: '24.22.3',
    before: '2026-12-18',
  },
};
