version: "2"

linters:
  default: none
  enable: [errcheck, govet, ineffassign]
  settings:
    govet:
      # These analyze the source code of all dependencies of Helm, which takes a minute of CPU time.
      disable: [inline, lostcancel, printf]
