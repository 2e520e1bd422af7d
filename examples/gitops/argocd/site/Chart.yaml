apiVersion: v2
name: site
description: The Applications of one site
version: 0.1.0
