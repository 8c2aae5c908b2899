name: Set up
description: Installs Node.js and micromamba. The npm scripts install the rest.
inputs:
  node:
    description: The version of Node.js.
    default: "26"
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: ${{ inputs.node }}
    - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
      with:
        init-shell: none
        generate-run-shell: false
