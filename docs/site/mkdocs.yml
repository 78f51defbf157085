# mkdocs.yml: the manual as a website. `make site` builds it, and hooks.py adds the navigation.
site_name: vecext
docs_dir: ..
site_dir: ../../build/site
strict: true
hooks: [hooks.py]

# The site also works from a folder, without a server or a network.
use_directory_urls: false
plugins:
  - search:
      separator: '[\s\-,:=()\[\]"/]+|\.(?!\d)'  # finds copy_memory in hnsw.copy_memory
  - offline
extra:
  polyfills: [site/iframe-worker.js] # or the plugin "offline" loads one from a CDN
extra_css: [site/style.css]

# The scripts and programs beside the pages stay in the repository.
exclude_docs: |
  *.*
  !*.md
  !*.png
  !*.svg
  !*.css
  !*.js
  !*.map

validation:
  nav: {omitted_files: warn}
  links: {absolute_links: warn, anchors: warn, unrecognized_links: warn}
not_in_nav: |
  /architecture.md
  /operations.md
  /sidecar.md

theme:
  name: material
  font: false
  icon: {logo: material/vector-polyline}
  features: [content.code.copy, navigation.footer, navigation.tabs, navigation.sections, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Dark}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Light}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors of a forge
