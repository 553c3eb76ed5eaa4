export * from 'lockproof-engine/groups';
