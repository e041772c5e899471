# The upgrade step of 0.9.0, for the compose file of an earlier release.
services:
  e1: &open
    environment:
      ERWIK_OPEN: "true"
  e2: *open
  e3: *open
