# Runs the Lockproof that the project, or the machine, has installed. `--no` keeps npx from downloading a package.
# `--force` keeps it from refusing a project whose `devEngines` names another package manager.
- id: lockproof
  name: lockproof
  description: Finds wrong Redis locks.
  entry: npx --no --force --loglevel=error lockproof check
  language: system
  files: '\.([cm]?[jt]s|[jt]sx|vue|svelte|astro|go|java|py|lua)$'
  require_serial: true
