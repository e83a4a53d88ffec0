services:
  app: {environment: [B=first, C=first], env_file: ci/ci.env, depends_on: [db]}
  tool: {image: tool, profiles: [tools], volumes_from: ["db:ro"]}
