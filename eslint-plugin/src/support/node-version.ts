/** The oldest major version of Node.js that Lockproof supports: in `engines`, in a project whose fix imports the runtime, and in a CI job. */
export const MIN_NODE_MAJOR = 26;

/** The major version in `22.1.0` or in a name such as `jod`. The long-term lines are named by the alphabet, from Argon, which is 4. */
export const majorOfNode = (version: string): number =>
  /^\d/.test(version) ? Number.parseInt(version) : 4 + 2 * (Number.parseInt(version.charAt(0), 36) - 10);
