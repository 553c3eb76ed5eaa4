# Runs the Lockproof that the project, or the machine, has installed. `--no` keeps npx from downloading a package.
- id: lockproof
  name: lockproof
  description: Finds wrong Redis locks.
  entry: npx --no lockproof check
  language: system
  files: '\.([cm]?[jt]s|[jt]sx|vue|svelte|astro|go|java|py|lua)$'
  require_serial: true
