global:
  scrape_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: dlock
    static_configs:
      - targets: ["host.docker.internal:9464"]
