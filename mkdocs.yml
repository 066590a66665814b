# Configuration of the manual. Build it with `./dev docs`; CONTRIBUTING.md describes how to add a page.
site_name: AerolithDB
site_dir: build/manual
strict: true
hooks:
  - docs/tools/hooks.py

theme:
  name: material
  font: false # The default fonts are loaded from the network.
  icon:
    logo: material/database
  features: [navigation.indexes, navigation.top]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: indigo, accent: blue}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: indigo, accent: blue}
extra:
  generator: false
extra_css:
  - tools/manual.css

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        # With the class "mermaid", the theme would load Mermaid from the network; see docs/tools/diagrams.js.
        - {name: mermaid, class: diagram, format: !!python/name:pymdownx.superfences.fence_code_format ''}
  - toc:
      permalink: true
      # Produces the same anchors as GitHub, so that one link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

# A pattern adds the matching pages that are not listed by name, in alphabetical order (docs/tools/hooks.py).
nav:
  - Overview: index.md
  - Getting started:
      - start/getting-started.md
      - start/command-line.md
      - start/install.md
      - start/containers.md
      - start/*.md
  - Migrating from PostgreSQL:
      - start/migrating.md
      - start/live-migration.md
      - feature-status.md
  - Guides:
      - guides/*.md
  - HTTP API:
      - api/index.md
      - api/access.md
      - api/collections.md
      - api/pipelines.md
      - api/doc-command.md
      - api/rest.md
      - api/graphql.md
      - api/watches.md
      - api/grpc.md
      - api/*.md
  - Logical replication and changefeeds:
      - guides/logical-replication.md
      - guides/subscriptions.md
      - guides/active-active.md
      - guides/changefeeds.md
  - Operations:
      - operations/production-checklist.md
      - operations/sizing.md
      - operations/cluster.md
      - operations/joining.md
      - operations/kubernetes.md
      - operations/governance.md
      - operations/health.md
      - operations/failover.md
      - operations/load-balancing.md
      - operations/shards.md
      - operations/upgrades.md
      - operations/backup.md
      - operations/point-in-time-recovery.md
      - operations/console.md
      - operations/monitoring.md
      - operations/history.md
      - operations/slow-queries.md
      - operations/runbook.md
      - operations/repair.md
      - operations/destructive-commands.md
      - operations/access.md
      - operations/single-sign-on.md
      - operations/resource-groups.md
      - operations/quotas.md
      - operations/organizations.md
      - operations/endorsed-tables.md
      - operations/overload.md
      - operations/memory.md
      - operations/security.md
      - operations/encryption.md
      - operations/*.md
      - operations/fast-paths.md
  - Reference:
      - reference/index.md
      - Statements:
          - reference/statements/*.md
      - reference/*.md
  - Internals:
      - architecture.md
      - internals/*.md
