# Wrong Redis locks in the Code Quality report of a merge request.
lockproof:
  image: node:22
  script:
    - npm ci
    - npx --no lockproof check --gitlab gl-code-quality-report.json
  artifacts:
    # A finding ends the script with an error.
    when: always
    reports:
      codequality: gl-code-quality-report.json
