hosts: [chat]
auth_method: sql
default_db: sql
sql_type: pgsql
sql_server: db
sql_database: postgres
sql_username: postgres
sql_pool_size: 2
sql_start_interval: 2
acme:
  auto: false
listen:
  - port: 5280
    ip: 0.0.0.0
    module: ejabberd_http
    request_handlers:
      /api: mod_http_api
api_permissions:
  tests:
    who: all
    what: [status, register, check_account, send_message, get_offline_count]
modules:
  mod_admin_extra: {}
  mod_http_api: {}
  mod_offline: {}
