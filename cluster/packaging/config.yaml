# vecextd's configuration. All keys: vecextd(8) and docs/reference/configuration.md. Variables
# such as QDRANT__SERVICE__API_KEY, in /etc/default/vecextd, go before this file.

log_level: INFO

storage:
  # Data of the PostgreSQL server that vecextd runs. Another place must be writable
  # for user vecextd, also by the unit: systemctl edit vecextd, ReadWritePaths=.
  storage_path: /var/lib/vecextd/storage
  # Inside the storage, so that a container keeps them in its volume.
  snapshots_path: /var/lib/vecextd/storage/snapshots

service:
  # Only this machine, until there are keys: 0.0.0.0 serves all.
  host: 127.0.0.1
  http_port: 6333
  grpc_port: 6334
  # api_key: a long random text
  # read_only_api_key: another one

# postgres:
#   url: postgresql://vecextd@db.example.org/vectors   # instead of its own server
#   shared_buffers_mb: 0           # 0: by the data, up to a quarter of the memory
#   settings:
#     huge_pages: try
