# The documentation site. `make site` builds it. hooks.py takes the navigation from docs/README.md.
site_name: rook-clusterset
site_description: Mirroring and disaster recovery between Rook Ceph clusters, even if their networks overlap
site_url: https://rook-clusterset.github.io/rook-clusterset/
repo_url: https://github.com/rook-clusterset/rook-clusterset
repo_name: rook-clusterset
edit_uri: edit/main/docs/
docs_dir: ../../docs
site_dir: ../../bin/site
strict: true
use_directory_urls: false
hooks: [hooks.py]
theme:
  name: material
  custom_dir: theme
  # The browser loads no fonts from another host.
  font: false
  favicon: icon.svg
  icon:
    logo: material/set-center
  features: [navigation.sections, search.highlight]
extra_css: [site.css]
extra_javascript: [tabs.js]
plugins:
  - search:
      # theme/main.html splits a query at these characters too.
      separator: '[\s\-/=,:]+'
