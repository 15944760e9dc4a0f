version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # A harmful release is usually withdrawn within days.
    cooldown: { default-days: 7 }
    versioning-strategy: increase
    groups:
      compatible: { update-types: [minor, patch] }
    ignore:
      # The major version of Node is named in several places, so it is raised by hand.
      - dependency-name: "node-linux-*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: docker-compose
    directory: /deploy
    schedule: { interval: weekly }
    ignore:
      - dependency-name: "rockpool*"
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
