# Each site sets its own number in sites/SITE/blog.yaml.
replicas: 0
