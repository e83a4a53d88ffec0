# The manual as a site: `mkdocs build --strict` writes it to build/site, and `mkdocs serve` previews it.
site_name: bruit
site_description: A fault-tolerant broadcast, and a workbench for fault injection
site_dir: build/site
# The pages then also open from a disk, where only the search needs a server.
use_directory_urls: false
hooks: [scripts/manual/site_hooks.py]

theme:
  name: material
  font: false  # The theme would load its fonts from another host.
  features: [navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
      toggle: { icon: material/weather-night, name: Use dark colours }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
      toggle: { icon: material/weather-sunny, name: Use light colours }
extra_css: [site.css]

markdown_extensions:
  - tables
  - pymdownx.superfences
  - toc:
      permalink: true

# scripts/manual/site_hooks.py adds the pages that lie outside docs/.
nav:
  - Overview: index.md
  - The broadcast:
      - Start here: broadcast/README.md
      - broadcast/classic.md
      - The protocol rounds: broadcast/rounds.md
      - Sources and programs: challenges.md
      - The protocol in detail: internals/protocol.md
      - workbench/simulator.md
  - Installation: install.md
  - choosing.md
  - The workbench:
      - Start here: workbench/README.md
      - Applications and servers:
          - workbench/applications.md
          - workbench/test-suites.md
          - workbench/lost-data.md
          - workbench/races.md
          - workbench/images.md
          - workbench/writing-a-check.md
          - workbench/browser-tests.md
          - workbench/crash-safety.md
          - workbench/servers.md
      - Searches and findings:
          - workbench/hunt.md
          - workbench/inspect.md
          - workbench/continuous-integration.md
          - workbench/virtual-time.md
          - workbench/mac-and-windows.md
          - workbench/serve.md
      - Maelstrom and the challenges:
          - workbench/first-node.md
          - workbench/from-maelstrom.md
          - workbench/raft.md
          - workbench/cpp/challenges.md
          - workbench/cpp/node-library.md
          - workbench/cpp/from-go.md
          - workbench/cpp/testing-nodes.md
      - Reference:
          - workbench/protocol.md
          - workbench/commands.md
          - workbench/flags.md
          - workbench/faults.md
          - workbench/checkers.md
          - workbench/results.md
          - hunt reference: workbench/hunt-reference.md
          - replay reference: workbench/replay.md
          - bruit.toml reference: workbench/applications-reference.md
          - workbench/histories.md
          - workbench/transactions.md
          - workbench/compatibility.md
      - workbench/real-bugs.md
      - workbench/virtual-time-model.md
  - The agent:
      - Start here: agent/README.md
      - Guides:
          - agent/topics.md
          - agent/keys.md
          - agent/recipes.md
          - agent/operations.md
          - agent/deployment.md
          - agent/alerts.md
          - agent/backup.md
          - agent/upgrading.md
      - Reference:
          - agent/commands.md
          - agent/redis.md
          - agent/metrics.md
      - agent/guarantees.md
  - The libraries:
      - Start here: library/README.md
      - The mesh: library/mesh.md
      - library/embedding.md
      - library/journal.md
  - troubleshooting.md
  - Internals:
      - Start here: internals/README.md
      - internals/tour.md
      - internals/building.md
      - internals/cluster-faults.md
      - internals/explorer.md
      - internals/glossary.md
  - Benchmarks:
      - Results: benchmarks.md
      - experiments.md
  - glossary.md
  - The project:
      - changelog.md
      - contributing.md
      - security.md
