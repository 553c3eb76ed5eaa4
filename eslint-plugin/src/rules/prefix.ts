/** What stands in front of a rule's name in configurations, comments and findings. */
export const RULE_PREFIX = 'lockproof/';
