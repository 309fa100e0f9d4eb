packages:
  - packages/*
  - apps/*
  - proto

# Scripts such as `pnpm test` and `pnpm cluster` first install any missing or outdated dependencies.
verifyDepsBeforeRun: install

# Keep registry URLs out of the lockfile, so that it works with any registry.
lockfileIncludeTarballUrl: false

# Workspace packages are linked, never fetched.
linkWorkspacePackages: true
saveWorkspaceProtocol: rolling
savePrefix: ''

# tests/, examples/ and bench/ import the packages. The root cannot depend on them, because npm reads its package.json
# during an install from Git, and rejects `workspace:` versions.
publicHoistPattern:
  - '@raft/*'

# Skip these install scripts, because the packages ship prebuilt files.
allowBuilds:
  classic-level: false
  esbuild: false
  protobufjs: false

# Run scripts without an intermediate shell, so that they receive Ctrl-C and SIGTERM and their exit codes are preserved.
shellEmulator: true

# Keyv's test suite declares this native module, but never imports it.
overrides:
  '@keyv/test-suite>sqlite3': '-'
permissions:
  arktype:
    skills: false
