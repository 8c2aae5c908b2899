apiVersion: v2
name: xerv
description: XERV, a workflow orchestration platform
type: application
# From src/base/bundled-chart.ts, by `npm run generate`; 0.1.0 is the chart that XERV itself has.
version: 0.25.0
# Version of the XERV server: the image tag where image.tag is empty.
appVersion: "0.1.0"
kubeVersion: ">=1.25.0-0"
home: https://github.com/ml-rust/xerv
sources:
  - https://github.com/ml-rust/xerv
keywords:
  - xerv
  - workflow
  - orchestration
maintainers:
  - name: create-xerv-deploy maintainers
# icon.svg; `npm run generate` writes this line and artifacthub.io/changes below (CHANGELOG.md).
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA2NCA2NCI+PHJlY3Qgd2lkdGg9IjY0IiBoZWlnaHQ9IjY0IiByeD0iMTIiIGZpbGw9IiMxNTIzM2IiLz48cGF0aCBkPSJNMTggMTggNDYgNDZNNDYgMTggMTggNDYiIHN0cm9rZT0iIzRmYzNjOCIgc3Ryb2tlLXdpZHRoPSI1Ii8+PGcgZmlsbD0iI2ZmZiI+PGNpcmNsZSBjeD0iMTgiIGN5PSIxOCIgcj0iNiIvPjxjaXJjbGUgY3g9IjQ2IiBjeT0iMTgiIHI9IjYiLz48Y2lyY2xlIGN4PSIxOCIgY3k9IjQ2IiByPSI2Ii8+PGNpcmNsZSBjeD0iNDYiIGN5PSI0NiIgcj0iNiIvPjwvZz48Y2lyY2xlIGN4PSIzMiIgY3k9IjMyIiByPSI3IiBmaWxsPSIjZjRiOTQyIi8+PC9zdmc+
annotations:
  artifacthub.io/category: integration-delivery
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "false"
  artifacthub.io/images: |
    - name: xerv
      image: ghcr.io/ml-rust/xerv:0.1.0
  artifacthub.io/links: |
    - name: XERV
      url: https://github.com/ml-rust/xerv
    - name: Installer
      url: https://www.npmjs.com/package/create-xerv-deploy
  artifacthub.io/changes: |
    - kind: changed
      description: "The chart's proxy drops slow callers only above 2,000 connections, instead of 1,000. It waits 5 minutes for an upload, and passes WebSockets on a busy pod."
    - kind: changed
      description: "The chart's proxy accepts a body on the health and metrics paths if the caller has the key. Without the key, such a request gets 401 instead of 400."
