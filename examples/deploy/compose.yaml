# One service per instance, because replicas would share a volume. See docs/operations/platforms.md.
x-app: &app
  build: .
  restart: unless-stopped
  stop_grace_period: 30s
  environment: { DISCOVER: 'app1:7001,app2:7001,app3:7001', CLUSTER_TOKEN: '${CLUSTER_TOKEN:?}', DATA_DIR: /data }
services:
  app1: { <<: *app, volumes: ['data1:/data'] }
  app2: { <<: *app, volumes: ['data2:/data'] }
  app3: { <<: *app, volumes: ['data3:/data'] }
volumes: { data1: {}, data2: {}, data3: {} }
