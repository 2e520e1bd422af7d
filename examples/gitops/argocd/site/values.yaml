# The entry point sets the site.
site: ""
repository: https://git.example/clusters.git
