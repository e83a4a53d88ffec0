# GitLab jobs for an application with a bruit.toml. They replay the committed findings, and search for new ones.
# Add them to .gitlab-ci.yml, and replace OWNER/IMAGE with an image that has bruit and your programs.
#
# A job cannot grant itself capabilities, so its runner must: see docs/workbench/continuous-integration.md.
.bruit:
  image:
    name: OWNER/IMAGE
    entrypoint: [""]
  # Install your dependencies and build in a before_script, because a test has no network.
  artifacts:
    when: on_failure
    paths: [store]
    reports:
      junit: junit.xml

bruit-replay:
  extends: .bruit
  script:
    - set -- findings/*.txt
    - if [ -e "$1" ]; then bruit replay "$@" --junit junit.xml; fi

bruit-hunt:
  extends: .bruit
  script:
    - bruit hunt --seed "$CI_PIPELINE_IID" --junit junit.xml
