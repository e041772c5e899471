apiVersion: v2
name: erwik
description: A wiki that runs as a mesh
version: 0.9.0
appVersion: "0.9.0"
kubeVersion: ">=1.30.0-0"
