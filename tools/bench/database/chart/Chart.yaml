apiVersion: v2
name: postgres
description: One PostgreSQL server with a claim.
version: 1.0.0
