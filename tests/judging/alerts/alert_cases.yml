# For `promtool test rules`: an hour in order, two hours with every fault, then maintenance.
rule_files: [../../../config/deploy/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="assize", instance="c"}', values: 1+0x60 0+0x150}
      - {series: 'assize_queue_length{job="assize", instance="a", pool="hall"}', values: 3+0x211}
      - {series: 'assize_pool_runners{job="assize", instance="a", pool="hall"}', values: 1+0x60 0+0x150}
      - {series: 'assize_queue_oldest_wait_seconds{job="assize", instance="a", pool="hall"}', values: 600+0x60 601+0x150}
      - {series: 'assize_time_to_verdict_seconds{job="assize", instance="a", statistic="p95"}', values: 120+0x60 121+0x150}
      - {series: 'assize_recent_failed_jobs{job="assize", instance="a"}', values: 0+0x60 1+0x150}
      - {series: 'assize_recent_expired_leases{job="assize", instance="a"}', values: 4+0x60 5+0x150}
      - {series: 'assize_recent_expired_leases{job="assize", instance="b"}', values: 4+0x60 5+0x150}
      - {series: 'assize_reaper_age_seconds{job="assize", instance="a"}', values: 120+0x60 121+0x150}
      - {series: 'assize_audit_diverged{job="assize", instance="a"}', values: 0+0x60 1+0x150}
      - {series: 'assize_audit_age_seconds{job="assize", instance="a"}', values: 7201+0x211}
      - {series: 'assize_audit_behind{job="assize", instance="a"}', values: 0+0x60 1+0x150}
      - {series: 'assize_task_workers{job="assize", instance="a"}', values: 1+0x60 0+0x150}
      - {series: 'assize_task_oldest_wait_seconds{job="assize", instance="a", queue="mail"}', values: 600+0x60 601+0x150}
      - {series: 'assize_recent_failed_tasks{job="assize", instance="a", queue="mail"}', values: 0+0x60 1+0x150}
      - {series: 'assize_fleet_demand{job="assize", instance="a", fleet="cloud"}', values: 0+0x60 3+0x150}
      - {series: 'assize_fleet_members{job="assize", instance="a", fleet="cloud"}', values: 0+0x211}
      - {series: 'assize_contest_stopped{job="assize", instance="a"}', values: 0+0x60 1+0x150}
      # While a fleet starts, a pool without runners is no fault.
      - {series: 'assize_queue_length{job="assize", instance="a", pool="cloud"}', values: 3+0x211}
      - {series: 'assize_pool_runners{job="assize", instance="a", pool="cloud"}', values: 0+0x211}
      - {series: 'assize_pool_starting_fleets{job="assize", instance="a", pool="cloud"}', values: 1+0x211}
      - {series: 'assize_maintenance{job="assize", instance="a"}', values: 0+0x180 1+0x30}
    promql_expr_test:
      - {eval_time: 1h, expr: ALERTS, exp_samples: []}
      - {eval_time: 3h, expr: 'count(ALERTS{alertstate="firing"})', exp_samples: [{labels: "{}", value: 14}]}
      - {eval_time: 3h, expr: 'count(ALERTS{pool="hall"})', exp_samples: [{labels: "{}", value: 2}]}
      - {eval_time: 200m, expr: 'ALERTS{pool="hall"}', exp_samples: []}
