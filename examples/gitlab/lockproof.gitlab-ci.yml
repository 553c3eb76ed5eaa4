# Wrong Redis locks in the Code Quality report of a merge request.
lockproof:
  image: node:26
  # One of your stages. A pipeline whose only job is in .pre or .post does not run.
  stage: test
  needs: []
  # If your other jobs have rules for merge request pipelines, this one needs them too:
  # rules:
  #   - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  #   - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  inherit:
    # Your default scripts and services may be meant for another image.
    default: [tags, retry, timeout, interruptible]
  script:
    - npm ci
    - npx --no lockproof check --format gitlab --output-file gl-code-quality-report.json
  artifacts:
    # A finding ends the script with an error.
    when: always
    reports:
      codequality: gl-code-quality-report.json
