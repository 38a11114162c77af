# usage: sh node.sh 1|2|3 [VERSION]
exec goaktd -c goaktd.toml --dev "$1" --cluster --database "host=$PWD/db dbname=postgres" \
  --api.listen "127.0.0.1:808$1" --data.dir "data/n$1" --cluster.app-version "${2:-1.0}" >"n$1.log" 2>&1
